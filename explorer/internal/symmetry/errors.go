package symmetry

import (
	"errors"
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// Cure ends the text of an error about agents that are not interchangeable.
const Cure = "correct System.Symmetric, or search without symmetry"

func (g *tables) refusal(e int, format string, args ...any) error {
	if g.unsorted != nil {
		return fmt.Errorf(`a field with the tag caulk:"sorted" is not in ascending order of IDs: %s; sort it, or remove the tag`, g.format(*g.unsorted))
	}
	p := g.exchanges[e]
	return fmt.Errorf("agents %d and %d are not interchangeable: %s; %s", p.a+1, p.b+1, fmt.Sprintf(format, args...), Cure)
}

func (g *tables) startError(it item, e int) error {
	return g.refusal(e, "a start state has %s, but none has that with the two exchanged", g.format(it))
}

func (g *tables) haltError(halted item, e int) error {
	return g.refusal(e, "%s is halted, but %s is not", g.format(halted), g.format(g.mustImage(halted, e)))
}

func (g *tables) observerError(e int, from, to item, s situation, tr *local.Transition) error {
	return g.refusal(e, "%s goes to %s when %s, but does otherwise with the two exchanged", g.format(from), g.value(to), g.formatMove(s, tr))
}

// callError returns the error for user code that works in one situation, and fails in its image. A panic is no
// violation there: if the agents differ, the image can be unreachable.
func (g *tables) callError(e int, works, fails situation, err error) error {
	if _, panicked := errors.AsType[*call.PanicError](err); !panicked {
		return err
	}
	text, _, _ := strings.Cut(err.Error(), "\n")
	return g.refusal(e, "nothing panics for %s, but for %s: %s", g.formatSituation(works), g.formatSituation(fails), text)
}

// moveError returns the error for a move without an image. It shows the most similar one.
func (g *tables) moveError(e int, s, other situation, tr *local.Transition, images []local.Transition) error {
	instead := g.formatSituation(other) + " has no such move"
	for i := range images {
		if images[i].Kind == tr.Kind && images[i].Action == tr.Action && images[i].Choice == tr.Choice {
			instead = g.formatMove(other, &images[i])
		}
	}
	return g.refusal(e, "%s, but %s", g.formatMove(s, tr), instead)
}

func (g *tables) formatSituation(s situation) string {
	if s.message < 0 {
		return g.format(s.state)
	}
	return g.format(s.state) + " with " + g.sys.Caller.FormatMessage(g.sys.Messages[s.message].Envelope)
}

func (g *tables) formatMove(s situation, tr *local.Transition) string {
	text := g.formatSituation(s)
	if tr.Kind != model.Deliver {
		text += " (" + model.Move{Kind: tr.Kind, Action: tr.Action}.Name() + ")"
	}
	if tr.Chooses() {
		text += ", choosing " + tr.Choice + ","
	}
	if tr.Fails {
		return text + " fails"
	}
	text += " goes to " + g.value(item{s.state.domain, tr.Next})
	for _, m := range tr.Sent {
		text += fmt.Sprintf(" and sends %s to %d", g.value(g.message(m)), g.sys.Messages[m].To)
	}
	if tr.Timing.Started != 0 {
		text += " and starts a countdown"
	}
	return text
}

// format describes an item.
func (g *tables) format(it item) string {
	switch {
	case it.domain < g.messages():
		return fmt.Sprintf("agent %d in %s", it.domain+1, g.value(it))
	case it.domain == g.messages():
		m := g.sys.Messages[it.number].Envelope
		return fmt.Sprintf("the message %s to %d", g.sys.Caller.FormatMessage(m), m.To)
	case it.domain == g.observer():
		return "the observer in " + g.value(it)
	}
	q := &g.sys.Queues[it.domain-g.queues()]
	return fmt.Sprintf("a certain order of messages from %d to %d", q.From, q.To)
}

// value formats a state, or the body of a message.
func (g *tables) value(it item) string {
	switch it.domain {
	case g.messages():
		return canonical.Format(g.sys.Caller.Body(g.sys.Messages[it.number].Body))
	case g.observer():
		return canonical.Format(g.sys.Caller.Memory(g.sys.Observer.States[it.number]))
	}
	return canonical.Format(g.sys.Caller.Present(model.ID(it.domain+1), g.sys.Agents[it.domain].States[it.number].Bytes))
}
