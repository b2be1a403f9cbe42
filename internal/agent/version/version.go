// Package version has the values by which the engine tells the two versions of a rolling upgrade
// apart. Package rolling makes them.
//
// The state of an upgraded agent is an ordinary value, and that of any other is an Old. So is a
// message of an old agent, unless a value of the newer type says all about it. Properties,
// observers and fairness classes are written for the newer types, so whatever passes a value to
// them calls Seen first.
package version

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Old is a state or a message body of the older version.
type Old struct {
	Value any // what the older handlers get
	Shown any // the same in the newer type; no migration has a part in it

	// Lacks names the fields for which nothing has supplied a value. If there are any, Shown is nil.
	Lacks string
}

// Wrapped is for package canonical. A replay needs the remark to tell equal messages apart.
func (o Old) Wrapped() canonical.Wrapped { return canonical.Wrapped{Value: o.Value, Remark: oldRemark} }

// Twofold is the body of a stand-in's message, if an old node gets something else than its
// conversion. All others get and see Newer.
type Twofold struct {
	Newer, Older any
	IsNew        bool // no older form is known, so an old node gets nothing
}

// Wrapped is for package canonical. A replay needs the remark to tell equal messages apart.
func (t Twofold) Wrapped() canonical.Wrapped {
	if t.IsNew {
		return canonical.Wrapped{Value: t.Newer, Remark: " (not for the older version)"}
	}
	return canonical.Wrapped{Value: t.Newer, Remark: " (for the older version: " + canonical.Format(t.Older) + ")"}
}

// IsWrapped reports whether a value is an Old or a Twofold.
func IsWrapped(v any) bool {
	_, isTwofold := v.(Twofold)
	return isTwofold || IsOld(v)
}

// IsOld reports whether a value is of the older version.
func IsOld(v any) bool {
	_, isOld := v.(Old)
	return isOld
}

// Own returns a value in the type of its own version.
func Own(v any) any {
	switch wrapped := v.(type) {
	case Old:
		return wrapped.Value
	case Twofold:
		return wrapped.Newer
	}
	return v
}

// Seen returns a value in the newer type. If that would lack a field, Seen panics with a Refusal:
// Go cannot tell which fields a function reads, and a zero could hide a violation.
func Seen(v any) any {
	o, isOld := v.(Old)
	if !isOld {
		return Own(v)
	}
	if o.Lacks != "" {
		panic(Refusal(fmt.Sprintf("it gets a %T of the older version, which does not supply %s: "+
			"add a view to Rollout.Views, or list a new field in Rollout.Added if it is zero before the upgrade", o.Value, o.Lacks)))
	}
	return o.Shown
}

// IsHidden reports whether no property can read a value, because Seen panics.
func IsHidden(v any) bool {
	o, isOld := v.(Old)
	return isOld && o.Lacks != ""
}

// SeenIfWhole is Seen, but returns the value itself in place of a panic.
func SeenIfWhole(v any) any {
	if o, isOld := v.(Old); isOld && o.Lacks == "" {
		return o.Shown
	}
	return v
}

// With is canonical.With for states of either version.
func With(v, from any, field string) any {
	o, isOld := v.(Old)
	if !isOld {
		return canonical.With(v, SeenIfWhole(from), field)
	}
	o.Value = canonical.With(o.Value, Own(from), field)
	o.Shown = canonical.With(o.Shown, SeenIfWhole(from), field)
	return o
}

// oldRemark follows the text of an older value.
const oldRemark = " (older version)"

// OldSuffix follows the name of an older action if the newer version has another one of that name.
// Observers get each action without it, so it must be no text that a user would put into a name.
const OldSuffix = " (Rolling: older version)"

// SeenAction returns the name of an action without OldSuffix, which merged actions can have twice.
func SeenAction(name string) string { return strings.ReplaceAll(name, OldSuffix, "") }

// Conflict is the value of a panic which says that the versions do not work together. Like any
// panic of a handler, it is a violation that no choice of properties can turn off. It is a whole
// sentence.
type Conflict string

// Refusal is the value of a panic that ends a search with an error.
type Refusal string

// Misuse is for package call.
func (r Refusal) Misuse() string { return string(r) }
