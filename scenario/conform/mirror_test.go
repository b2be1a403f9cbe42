package conform

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/normal"
	"github.com/caulk-go/caulk/model"
)

// mirror is a node that runs an agent.
type mirror struct {
	sys    model.System
	id     model.ID
	local  model.Local
	copier *normal.Copier
}

func mirrorOf(sys model.System, state reflect.Type) subject {
	copier := &normal.Copier{}
	return subject{state, sys.Agents[0].BodyType(), func(_ *testing.T, id model.ID) adapter {
		m := &mirror{sys: sys, id: id, copier: copier}
		return adapter{m.do, m.read, m.interrupt}
	}}
}

func (n *mirror) outcome(m model.Move) model.Outcome {
	if m.Kind == model.Beginning {
		n.sys.Starts = nil
		if m.Body != nil {
			n.sys.Starts = map[model.ID]string{n.id: m.Body.(string)}
		}
		return model.Begin(&n.sys, n.id)
	}
	if m.Body == any(model.Break{Peer: m.From}) {
		m.Body = connection.Notice
	}
	site := model.Site{Node: n.sys.Node(n.id), Self: n.id, Agents: len(n.sys.Agents)}
	for _, o := range m.Kind.Outcomes(site, n.local, message{From: m.From, To: m.To, Body: m.Body}) {
		isChosen := m.Choice == "" || o.Move.Choice == m.Choice
		if o.Move.Action == m.Action && isChosen {
			return o
		}
	}
	return model.Outcome{Next: n.local}
}

func (n *mirror) do(m model.Move) []message {
	o := n.outcome(m)
	n.local = o.Next
	n.local.State, _ = n.copier.Copy(o.Next.State, nil)
	return o.Sent
}

func (n *mirror) read(pointer any) {
	reflect.ValueOf(pointer).Elem().Set(reflect.ValueOf(n.local.State))
}

func (n *mirror) interrupt(m model.Move, writes int) ([]message, bool) {
	agent := n.sys.Node(n.id)
	disks := []any{agent.Persist(n.local.State)}
	if agent.CanInterrupt() {
		disks = append(disks, agent.Writes(n.local.State, n.outcome(m).Next.State)...)
	}
	if writes >= len(disks) {
		return nil, false
	}
	n.local.State, _ = n.copier.Copy(disks[writes], nil)
	n.local.Down = true
	if agent.Incarnated() {
		n.local.Incarnation++
	}
	return n.do(model.Move{Kind: model.Recover}), true
}

func stateTypes(sys model.System) (types []reflect.Type) {
	for _, agent := range sys.Agents {
		if !slices.Contains(types, agent.StateType()) {
			types = append(types, agent.StateType())
		}
	}
	return types
}

// resultOf makes a check with a part of the usual work, and returns its text. It fails the test
// only if a sequence is in no real run.
func resultOf(t *testing.T, sys model.System, s subject, effort float64) string {
	c, err := newChecker(test{Call: testcall.Next(t), sys: &sys, subject: s})
	if err != nil {
		return err.Error()
	}
	c.effort = effort
	checked := 0
	c.command = func(s sequence) string {
		isEarly := c.coverage.nodes < 300 && c.coverage.nodes%5 == 0 // the stepper is slow
		isLonger := c.coverage.longer > checked && checked < 5
		if isEarly || isLonger {
			checked = c.coverage.longer
			p, err := c.replayer.repeat(s.run)
			if err != nil || !slices.EqualFunc(p.moves, s.moves, func(a, b model.Move) bool { return digestOf(a) == digestOf(b) }) {
				t.Errorf("the stepper does not repeat the run %v: %v", s.moves, err)
			}
		}
		return "a command"
	}
	f, err := c.search(t.Context(), 0)
	if err != nil {
		return err.Error()
	}
	if f != nil {
		return f.headline + "\n" + f.details
	}
	lines, err := c.verdict()
	if err != nil {
		return err.Error()
	}
	return strings.Join(lines, "\n")
}

func wantIn(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(printable.Squeeze(text), part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}
