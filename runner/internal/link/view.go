package link

import (
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/breaks"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// View is the network as one incarnation of the agent sees it: which restarts and breaks have
// happened before its next step, and of which it has been told. Only the node's loop uses it.
type View struct {
	n    *Net
	runs *Runs
	told []breaks.Number // by agent: the connection of the last notice; nil without the method
}

// View follows Begin.
func (n *Net) View() *View {
	v := &View{n: n, runs: n.Runs()}
	if n.listens {
		for _, e := range v.runs.ends {
			v.told = append(v.told, e.Number)
		}
	}
	return v
}

// Refresh takes what the node has learned since the last call.
func (v *View) Refresh() { v.runs = v.n.Runs() }

// TakeNotice returns a peer whose connection has broken. The next step must tell the agent.
func (v *View) TakeNotice() (peer model.ID, ok bool) {
	for i, told := range v.told {
		if present := v.runs.ends[i].Number; present != told {
			v.told[i] = present
			return model.ID(i + 1), true
		}
	}
	return 0, false
}

// connectionTo returns the connection that the agent uses. Without the method, that is the latest.
func (v *View) connectionTo(peer model.ID) breaks.Number {
	switch {
	case v.runs == nil || int(peer) > len(v.runs.ends):
		return breaks.Number{}
	case v.told != nil:
		return v.told[peer-1]
	}
	return v.runs.ends[peer-1].Number
}

// Address sets the run and the connection of a message that the agent sends now.
func (v *View) Address(m *wire.Message) {
	m.Addressee = v.runs.Addressee(m.To)
	m.Position.Connection = v.connectionTo(m.To)
}

// FateOf says what restarts and breaks do to an event.
func (v *View) FateOf(e *Event) breaks.Fate {
	switch {
	case v.runs.HasLost(e):
		return breaks.Lost
	case e.connection == nil:
		return breaks.Delivered
	}
	from := e.Step.Message.From
	return breaks.FateOf(*e.connection, v.connectionTo(from), v.runs.ends[from-1].Number)
}

// Discard ends an event that is lost. If clocks disagree about the order of two restarts, one of
// them can lose a message of the present connection, which must then break.
func (v *View) Discard(e *Event) {
	if e.connection != nil && v.n.NoticesLosses(e.Step.Message.From) {
		v.n.connections.lose(e.Step.Message.From, *e.connection)
	}
	if e.Done != nil {
		e.Done(nil)
	}
}
