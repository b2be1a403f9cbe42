package plain

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// pair contains the same moves from the same state, made in both ways.
type pair struct {
	plain, copies []stepper.Choice
	isDifferent   bool
}

// compare makes some moves in both ways, and records the first difference of the sample.
func (r *run) compare(movesOf func(*stepper.Stepper) ([]stepper.Choice, error)) (p pair, err error) {
	if p.copies, err = movesOf(r.copies); err != nil { // first, because it discovers the constants
		return pair{}, err
	}
	if r.plain == r.copies {
		return pair{plain: p.copies, copies: p.copies}, nil
	}
	p.plain, err = movesOf(r.plain)
	if invalid, ok := errors.AsType[*call.ValueError](err); ok {
		r.sampler.difference = cmp.Or(r.sampler.difference, invalid.Error())
	}
	areEqual := err == nil && includes(p.plain, p.copies) && includes(p.copies, p.plain)
	if err != nil || areEqual {
		return p, err
	}
	p.isDifferent = true
	if r.sampler.difference != "" && !r.isConfirming {
		return p, nil
	}
	if err := r.checkRepeats(p, movesOf); err != nil {
		return pair{}, err
	}
	r.sampler.difference = cmp.Or(r.sampler.difference, r.firstDifferenceIn(p))
	return p, nil
}

func isSame(a, b stepper.Choice) bool {
	return a.Label == b.Label && a.Envelope == b.Envelope && (a.Panic == nil) == (b.Panic == nil) && a.Next.Equal(b.Next)
}

// includes reports whether some moves include others. As plain Go, a message has its moves once for each of its variants.
func includes(moves, others []stepper.Choice) bool {
	return !slices.ContainsFunc(others, func(c stepper.Choice) bool {
		return !slices.ContainsFunc(moves, func(m stepper.Choice) bool { return isSame(m, c) })
	})
}

// checkRepeats returns an *ImpureError if the moves of a pair differ only by chance. One of its two results is then at most as likely
// as the other, and each repetition calls the handler again for it.
func (r *run) checkRepeats(p pair, movesOf func(*stepper.Stepper) ([]stepper.Choice, error)) error {
	const repetitions = 24
	for range repetitions {
		copies, err := movesOf(r.copies)
		if err != nil {
			return err
		}
		plain, err := movesOf(r.plain)
		if err != nil {
			return err
		}
		if !slices.EqualFunc(copies, p.copies, isSame) || !slices.EqualFunc(plain, p.plain, isSame) {
			return r.impurity(slices.Concat(p.plain, p.copies), slices.Concat(plain, copies))
		}
	}
	return nil
}

// impurity returns the error for moves whose repetition has had other results.
func (r *run) impurity(first, again []stepper.Choice) error {
	if slices.EqualFunc(first, again, r.isSameForAgents) {
		return &call.ImpureError{
			Site: call.Site{What: "the observer"},
			Why:  "it records different things for the same move, as it does if it depends on the order of Event.Sent, and a handler sends in the order of a map",
			Advice: "Let the observer sort the messages by receiver, or let the handler send in a fixed order, as model.ToAll does. " +
				"Keep clocks, random numbers and package variables out of the observer.",
		}
	}
	move := first[0].Move
	site := call.Site{Agent: move.To, What: cmp.Or(move.Kind.Handler(), "the observer")}
	if r.at.IsZero() {
		site.What = model.Beginning.Handler()
	}
	return &call.ImpureError{Site: site, Why: "a later call returns a different result"}
}

// isSameForAgents is like isSame, but compares only the agents and the messages of the results.
func (r *run) isSameForAgents(a, b stepper.Choice) bool {
	if a.Panic != nil || b.Panic != nil {
		return isSame(a, b)
	}
	differs := func(id model.ID) bool { return a.Next.Local(id) != b.Next.Local(id) }
	hasSameMessages := slices.Equal(a.Next.Envelopes(), b.Next.Envelopes())
	return a.Label == b.Label && a.Timing == b.Timing && hasSameMessages && !slices.ContainsFunc(r.sys.Population(), differs)
}

// firstDifferenceIn describes how the moves of a pair differ, or returns "".
func (r *run) firstDifferenceIn(p pair) string {
	for _, c := range slices.Concat(p.plain, p.copies) {
		if text := r.differenceIn(p, c); text != "" {
			return text
		}
	}
	return ""
}

// differenceIn describes how one of the moves of a pair differs, or returns "".
func (r *run) differenceIn(p pair, c stepper.Choice) string {
	if !p.isDifferent {
		return ""
	}
	isIt := func(other stepper.Choice) bool { return other.Label == c.Label && other.Envelope == c.Envelope }
	isItsVariant := func(other stepper.Choice) bool { return isIt(other) && other.Body == c.Body }
	i, j := slices.IndexFunc(p.plain, isItsVariant), slices.IndexFunc(p.copies, isIt)
	move := fmt.Sprintf("move %d, %s,", len(r.path)+1, trace.Step{Label: c.Label, From: c.Move.From}.Text())
	if r.at.IsZero() {
		move = "the start"
	}
	switch {
	case j < 0:
		return move + " is not possible with copies"
	case i < 0:
		return move + " is possible only with copies"
	case isSame(p.plain[i], p.copies[j]):
		return ""
	case p.plain[i].Panic != nil:
		return move + " does not panic with copies"
	case p.copies[j].Panic != nil:
		return move + " panics only with copies"
	}
	return move + " " + r.describe(p.plain[i].Next, p.copies[j].Next)
}

// describe says how the results of a move differ.
func (r *run) describe(plain, copies stepper.State) string {
	st := r.copies
	for _, id := range r.sys.Population() {
		if changes := diff.Fields(st.Local(copies, id).State, st.Local(plain, id).State); len(changes) > 0 {
			return describeChange(r.sys.NameOf(id), changes[0])
		}
	}
	if !slices.Equal(plain.Envelopes(), copies.Envelopes()) {
		return fmt.Sprintf("sends %s, but with copies %s", r.messagesOnlyIn(plain, copies), r.messagesOnlyIn(copies, plain))
	}
	if changes := diff.Fields(st.Memory(copies), st.Memory(plain)); len(changes) > 0 {
		return describeChange("the observer", changes[0])
	}
	return "has another result with copies"
}

func describeChange(owner string, c diff.Change) string {
	return fmt.Sprintf("sets %s of %s to %s, but with copies to %s", cmp.Or(c.Field, "the state"), owner, c.New, c.Old)
}

// messagesOnlyIn lists the messages in flight that another state lacks.
func (r *run) messagesOnlyIn(st, other stepper.State) string {
	var texts []string
	rest := other.Envelopes()
	for _, e := range st.Envelopes() {
		if i := slices.Index(rest, e); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
			continue
		}
		texts = append(texts, fmt.Sprintf("%s to %s", canonical.Format(r.caller.Body(e.Body)), r.sys.NameOf(e.To)))
	}
	return cmp.Or(strings.Join(texts, " and "), "no other message")
}
