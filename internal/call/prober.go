package call

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Prober finds out whether properties and conditions can tell the values in a view from their originals. It is not safe
// for concurrent use.
type Prober struct {
	ids    *canonical.Identities
	codecs Codecs
	asked  map[string]int // by name, the number of calls of IsDue
}

// NewProber returns a prober for the values that have been decoded with codecs that keep ids.
func NewProber(codecs Codecs, ids *canonical.Identities) *Prober {
	return &Prober{ids: ids, codecs: codecs.With(ids), asked: map[string]int{}}
}

// A probe decodes all that a property reads, which takes some dozen times as long as the property.
const probedOneIn = 1024

// IsDue reports whether the next evaluation of a property or condition must be probed. A violation always is, so that it is real. Of the others, the
// first ones are, and then a sample, as in the check of purity. None is if the system has only values that copies keep.
func (p *Prober) IsDue(name string, isViolation bool) bool {
	if !p.ids.HasCopies() {
		return false
	}
	n := p.asked[name] + 1
	p.asked[name] = n
	return isViolation || n <= alwaysChecked || n%probedOneIn == 0
}

// CanTell reports whether user code that has read some parts of a state can have seen a copy. agents has an element for each agent. Otherwise,
// a probe would give it the same values again.
func (p *Prober) CanTell(agents []bool, observer, network bool) bool {
	if !p.ids.HasCopies() {
		return false
	}
	for a, isRead := range agents {
		if isRead && p.CanTellAgent(model.ID(a+1)) {
			return true
		}
	}
	return observer && p.codecs.Memory != nil && p.codecs.Memory.HasIdentities() || network && p.codecs.Body.HasIdentities()
}

// CanTellAgent is CanTell for the state of one agent.
func (p *Prober) CanTellAgent(id model.ID) bool {
	return p.ids.HasCopies() && p.codecs.States[id-1].HasIdentities()
}

// Check returns a *MisuseError if user code can tell copies from their originals. isSame must call it again, with
// values from View or State, and report whether it returns what it did before. first is the error of that call.
func (p *Prober) Check(where func() Site, first error, isSame func() (bool, error)) error {
	var abandoned error
	difference := canonical.Differs(p.ids, func() canonical.Agreement {
		same, err := isSame()
		a := agreement(first, err, func() bool { return same })
		if a == canonical.Abandoned {
			abandoned = err
		}
		return a
	})
	if difference != nil {
		return &MisuseError{where(), difference.String()}
	}
	return abandoned
}

// Evaluate returns the results of a function that evaluates a property or a condition, and probes it if that is due.
func (p *Prober) Evaluate(what string, before, after model.View, f func(before, after model.View) (applies bool, failure, err error)) (applies bool, failure, err error) {
	applies, failure, err = f(before, after)
	_, isPanic := err.(*PanicError)
	if err != nil && !isPanic || !p.IsDue(what, failure != nil || isPanic) {
		return applies, failure, err
	}
	refusal := p.Check(Site{What: what}.itself, err, func() (bool, error) {
		appliesAgain, failureAgain, err := f(p.View(before), p.View(after))
		return appliesAgain == applies && (failureAgain == nil) == (failure == nil), err
	})
	return applies, failure, cmp.Or(refusal, err)
}

// State returns a state for Check. It must have been decoded.
func (p *Prober) State(id model.ID, state any) any { return recode(p.codecs.States[id-1], state) }

func recode(c *canonical.Codec, v any) any {
	b, err := c.Append(nil, v)
	if err != nil { // a property has modified it, which the search reports
		return v
	}
	return c.MustDecode(string(b))
}

// View returns a view that copies each value, as Check needs it.
func (p *Prober) View(v model.View) model.View { return probedView{v, p} }

type probedView struct {
	model.View
	p *Prober
}

func (v probedView) State(id model.ID) any { return v.p.State(id, v.View.State(id)) }

func (v probedView) Observer() any {
	memory := v.View.Observer() // it panics if there is none
	return recode(v.p.codecs.Memory, memory)
}

func (v probedView) InFlight() []model.Message[any]     { return v.messages(v.View.InFlight()) }
func (v probedView) InFlightOnce() []model.Message[any] { return v.messages(InFlightOnce(v.View)) }
func (v probedView) ActiveCuts() []model.Cut            { return model.CutsOf(v.View) }

func (v probedView) messages(all []model.Message[any]) []model.Message[any] {
	all = slices.Clone(all)
	for i := range all {
		all[i].Body = recode(v.p.codecs.Body, all[i].Body)
	}
	return all
}
