package story

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// No move ends an outage. The rules can end one after a number of calls, or after a long time, but
// a service only notices that when a call gets through. So a story tells the end before that call.

// outage is an outage that a story has shown.
type outage struct {
	rules.Outage     // without Calls
	first        int // the number of the step in which its first call has failed
}

// noteOutage records the outage that an Error begins, if any. The story must have told the move.
func (t *Teller) noteOutage(s *rules.State, m rules.Move) {
	c := s.Call(m).Call
	begun := outage{rules.Outage{Fake: c.Fake, Choice: m.Choice}, len(t.Story.Steps)}
	isAlike := func(o outage) bool { return o.Outage == begun.Outage }
	isKnown := s.IsInOutage(m) && slices.ContainsFunc(t.outages, isAlike)
	if isKnown || !t.rules.Table.Host.Fakes[c.Fake].Failure(m.Choice).Lasts {
		return
	}
	if s.Processes[m.Process].Mark(c).Answer != nil { // the step of the effect also tells the failure
		begun.first = t.effects[openCall{m.Process, c}] + 1
	}
	t.outages = append(slices.DeleteFunc(t.outages, isAlike), begun)
}

// addOutageEnds adds a step for each outage that is over if a call takes effect in a state.
func (t *Teller) addOutageEnds(s *rules.State, c *process.Call) {
	text := func(number int) string { return fmt.Sprintf("the outage of step %d is over", number) }
	var lasting []outage
	for _, o := range t.outages {
		if !o.Reaches(c) {
			lasting = append(lasting, o)
			continue
		}
		step := steps.Step{Who: t.rules.Table.Host.Fakes[o.Fake].Name, Lane: o.Fake}
		t.addAs(role{cited: o.first, text: text}, step)
		t.Story.Steps[len(t.Story.Steps)-1].Data = t.data(s) // the change belongs to the next step
	}
	t.outages = lasting
}
