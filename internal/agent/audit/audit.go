// Package audit lets a property tell a search that it has found nothing to check.
//
// A property can be true only because its loop finds no agent, or because what it compares never changes. The functions that
// make such loops and comparisons say so to their View, and the report then has a caveat, or calls the property untested. See Evidence in
// explorer/internal/property.
package audit

import "reflect"

// NoPanic is the name of the property that a panicking handler violates.
const NoPanic = "no panic"

// Auditor is the model.View of a search.
type Auditor interface {
	// ReadsSoFar returns how often the current evaluation has read the system.
	ReadsSoFar() int

	// FoundNothing records that the reads since an earlier result of ReadsSoFar have only shown that there is nothing to
	// check. The cause is comparable, and has this method:
	//
	//	Explain(v model.View) (text string, isLasting, isMistake bool)
	//
	// The text is a clause. isLasting reports that the cause is the same in all states, and isMistake that the property
	// cannot be what its author has meant.
	FoundNothing(cause any, since int)

	// LoopsOver records a loop over the agents with states of a type.
	LoopsOver(t reflect.Type)
}

// Of returns a view as an Auditor. If it is none, the result records nothing.
func Of(view any) Auditor {
	if a, ok := view.(Auditor); ok {
		return a
	}
	return none{}
}

type none struct{}

func (none) ReadsSoFar() int        { return 0 }
func (none) FoundNothing(any, int)  {}
func (none) LoopsOver(reflect.Type) {}

// OptionalMethods are those that model.Of looks for.
var OptionalMethods = []string{
	"Start", "Accepts", "Halted", "Label", "Present", "AsksIncarnation", "Persist", "Restart", "Writes", "DescribesRewrites", "PowerFailure",
	"Actions", "Ask", "Answer", "Disconnected",
}

// Agent is what a model.Node knows of the value that was given to model.Of.
type Agent interface {
	AgentType() reflect.Type

	// Misspelt returns an exported method with the signature of an optional one that would add moves, and that the agent lacks. It can be zero.
	Misspelt() Misspelling

	// IgnoredNotices says why the agent's method Disconnected is not that of model.Break, in a clause
	// that follows the agent's name. It returns "" if the method is right, or if there is none.
	IgnoredNotices() string

	// Values returns the values themselves. An agent of a rolling upgrade has one for each version.
	Values() []any

	// WithValues returns a model.Node that differs from this one only in its Values, which next
	// returns in the same order. An agent with choices creates its own values, and stays as it is.
	WithValues(next func() any) any
}

// AgentType returns Agent.AgentType of a model.Node, or nil if that is unknown.
func AgentType(node any) reflect.Type {
	if a, ok := node.(Agent); ok {
		return a.AgentType()
	}
	return nil
}

// Misspelling contains the name of an optional method, and that of the agent's method with its signature.
type Misspelling struct{ Wanted, Found string }

// Misspelt returns Agent.Misspelt of a model.Node, which is zero if that is unknown.
func Misspelt(node any) Misspelling {
	if a, ok := node.(Agent); ok {
		return a.Misspelt()
	}
	return Misspelling{}
}

// IgnoredNotices returns Agent.IgnoredNotices of a model.Node, or "" if that is unknown.
func IgnoredNotices(node any) string {
	if a, ok := node.(Agent); ok {
		return a.IgnoredNotices()
	}
	return ""
}

// Values returns Agent.Values of a model.Node, or nil if they are unknown.
func Values(node any) []any {
	if a, ok := node.(Agent); ok {
		return a.Values()
	}
	return nil
}

// WithValues returns Agent.WithValues of a model.Node, or the node if its values are unknown.
func WithValues[N any](node N, next func() any) N {
	if a, ok := any(node).(Agent); ok {
		return a.WithValues(next).(N)
	}
	return node
}
