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
func HasNotices(sys *model.System) bool {
	return slices.ContainsFunc(sys.Population(), func(id model.ID) bool { return model.Notice.Concerns(sys, id) })
}

// signalPrefix returns what the encodings of all signals begin with: a whole body, and one more byte.
// No encoding of a value continues another, so no message can look like a signal.
func signalPrefix(body *canonical.Codec) (string, error) {
	zero, err := body.Append(nil, reflect.Zero(body.Type()).Interface())
	return string(zero) + "!", err
}

// Signal returns the envelope of a signal to an agent, in a system that HasNotices.
func (c *values) Signal(peer, agent model.ID, s connection.Signal) Envelope {
	return Envelope{From: peer, To: agent, Body: c.signals + string(rune(s))}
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
