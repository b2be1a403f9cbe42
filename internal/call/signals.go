package call

import (
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// HasNotices reports whether an agent of a system is told of broken connections.
func HasNotices(sys *model.System) bool { return len(Listeners(sys)) > 0 }

// HasEnds reports whether the states of a system must say which ends have not noticed a break.
func HasEnds(sys *model.System) bool { return HasNotices(sys) || HasLateEnds(sys) }

// HasLateEnds reports whether an agent can still use a connection that has broken.
func HasLateEnds(sys *model.System) bool { return model.Reconnect.Concerns(sys, 1) }

// CanNotice reports whether a system also allows a move that breaks a connection.
func CanNotice(sys *model.System) bool { return HasNotices(sys) && CanBreak(sys) }

// CanBreak reports whether a system allows a move that breaks a connection. On tcp, every fault
// does, and so does the recovery of an agent that is down in a snapshot.
func CanBreak(sys *model.System) bool {
	hasFaults := slices.ContainsFunc(model.Faults(), func(f model.Fault) bool { return f.Allowed(sys) })
	canRecover := sys.Snapshot != nil && slices.ContainsFunc(sys.Snapshot.Locals, func(l model.Local) bool { return l.Down })
	return sys.Network == model.TCP && (hasFaults || canRecover)
}

// Listeners returns the agents of a system that are told of broken connections.
func Listeners(sys *model.System) []model.ID {
	return slices.DeleteFunc(sys.Population(), func(id model.ID) bool { return !model.Notice.Concerns(sys, id) })
}

// HasDisconnected reports whether an agent would be told of broken connections on tcp.
func HasDisconnected(agent model.Node) bool {
	return HasNotices(&model.System{Agents: []model.Node{agent}, Network: model.TCP})
}

// signalPrefix returns what the encodings of all signals begin with: a whole body, and one more byte.
// No encoding of a value continues another, so no message can look like a signal.
func signalPrefix(body *canonical.Codec) (string, error) {
	zero, err := body.Append(nil, reflect.Zero(body.Type()).Interface())
	return string(zero) + "!", err
}

// Signal returns the envelope of a signal to an agent, in a system that HasEnds.
func (c *values) Signal(peer, agent model.ID, s connection.Signal) Envelope {
	return Envelope{From: peer, To: agent, Body: c.signals + string(rune(s))}
}

// Signals returns the envelopes of all signals that the system can have.
func (c *Caller) Signals() (all []Envelope) {
	for _, agent := range c.sys.Population() {
		for _, peer := range c.sys.Population() {
			if peer == agent || c.signals == "" {
				continue
			}
			for s := range connection.Signal(connection.Signals) {
				all = append(all, c.Signal(peer, agent, s))
			}
		}
	}
	return all
}

// IsSignal reports whether the body of an envelope is a connection.Signal.
func (c *values) IsSignal(body string) bool {
	return c.signals != "" && strings.HasPrefix(body, c.signals)
}

// Runs reports whether an agent in a local state has neither crashed nor gone down.
func Runs(local string) bool {
	l, _ := splitLocal(local)
	return !l.Crashed && !l.Down
}

// Listens reports whether an agent in a local state runs, and is told of broken connections.
func (c *Caller) Listens(id model.ID, local string) bool {
	if c.signals == "" || !Runs(local) {
		return false
	}
	if a, hasVersions := c.sys.Node(id).Versions().(version.Agent); hasVersions {
		return a.Listens(c.IsOld(id, local))
	}
	return model.Notice.Concerns(c.sys, id)
}
