package walk

import (
	"math"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// usage knows which fields each kind of message uses.
//
// All kinds often share one struct, of which each sets a few fields. The other zeros mean nothing. A
// field counts as used if it is not zero in some message of its kind, on a path or in a sample of runs.
type usage struct {
	sys   *model.System // has the properties, which that of the stepper can lack
	path  trace.Outcome
	depth int // the most moves of a sampled run, counted from the start of the path

	used      map[fieldOfKind]bool
	known     map[string]bool // the encoded bodies that have been read
	isSampled bool
}

type fieldOfKind struct{ kind, field string }

func newUsage(sys *model.System, o trace.Outcome) *usage {
	u := &usage{sys: sys, path: o, depth: math.MaxInt, used: map[fieldOfKind]bool{}, known: map[string]bool{}}
	u.read(o.Start.Envelopes())
	for _, choice := range o.Made {
		u.read(choice.Sent)
	}
	return u
}

// has reports whether a kind uses a field. It takes the sample only if the path cannot tell.
func (u *usage) has(kind, field string) bool {
	key := fieldOfKind{kind, field}
	if !u.used[key] && !u.isSampled {
		u.isSampled = true
		sample(u.sys, u.path, u.depth, u.read)
	}
	return u.used[key]
}

func (u *usage) read(envelopes []call.Envelope) {
	for i, e := range envelopes {
		if !u.known[e.Body] {
			u.known[e.Body] = true
			u.learn(u.path.Stepper.Messages(envelopes[i : i+1])[0].Body)
		}
	}
}

func (u *usage) learn(body any) {
	body = version.Own(body)
	kind := kindOf(body)
	for _, f := range canonical.Brief(body) {
		if !isZero(body, f) {
			u.used[fieldOfKind{kind, f.Name}] = true
		}
	}
}

// isZero reports whether a field of a body is zero or empty. A constant with a name is not: an answer
// that is Abort in every run can be the bug.
func isZero(body any, f canonical.Field) bool {
	if f.Kind == canonical.Constant {
		return slices.Contains([]string{"0", `""`, "[]", "{}", ""}, f.Text)
	}
	if f.Zero || f.Kind != canonical.Collection {
		return f.Zero
	}
	v := canonical.BriefField(body, f.Name)
	return v.IsValid() && isZeroCopy(v)
}

// isZeroCopy is reflect.Value.IsZero for a copy, in which an empty map is not nil.
func isZeroCopy(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Map, reflect.Slice:
		return v.Len() == 0
	case reflect.Array:
		for _, element := range v.Seq2() {
			if !isZeroCopy(element) {
				return false
			}
		}
		return true
	case reflect.Struct:
		for _, field := range v.Fields() {
			if !isZeroCopy(field) {
				return false
			}
		}
		return true
	}
	return v.IsZero()
}
