package model

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/version"
)

// Break tells an agent that its connection to a peer has broken. On TCP, it is the argument of this
// optional method, which is a handler like Receive:
//
//	Disconnected(s S, b Break) (S, []Message[M])
//
// Every other agent is a peer, even one that has never sent anything. A connection breaks by a
// disconnect or a drop, when the peer restarts, is wiped, crashes or changes its version, and at
// both the start and the end of a cut or of a slow restart. The next connection then begins.
//
// Each end notices a break by itself, at any later time, and in every fair run. Until then, it can
// still receive what is left on the broken connection, in order, and what it sends is lost. The
// notice loses the rest, and comes before any message of a later connection. Several breaks can
// become one notice. An agent without the method goes through the same stages, but is not told.
//
// A new process begins on the latest connection. It is told only of the peers that it cannot reach,
// because they do not run or a cut is in the way. What the agent sends to such a peer is lost. All
// else, including what Disconnected sends, travels on the connection that the agent then uses.
//
// To observers, a Break is the Body of a Notice, and of each fault that concerns a connection in
// place of one message. A Disconnect can be such a fault even if no agent has the method.
type Break struct {
	Peer ID
}

const disconnectedName = "Disconnected"

// disconnected returns the type of the method Disconnected.
func (t agentTypes) disconnected() reflect.Type {
	return takes(t.state, reflect.TypeFor[Break]()).returns(t.state, reflect.SliceOf(t.message))
}

func (n *node) listens() bool { return n.disconnected != nil }

// getsNotices reports whether any version of an agent is told of broken connections.
func getsNotices(s *System, id ID) bool {
	if s.Network != TCP {
		return false
	}
	if a, hasVersions := s.Node(id).Versions().(version.Agent); hasVersions {
		return a.Listens(true) || a.Listens(false)
	}
	return s.Node(id).listens()
}

// IgnoredNotices implements audit.Agent. Unlike with the other optional methods, a wrong signature
// is no error, because agents that are older than Break can have a method of this name.
func (n *node) IgnoredNotices() string { return n.ignoredNotices }

func (n *node) whyNoNotices() string {
	wanted := []optional{{name: disconnectedName, wanted: n.types.disconnected()}}
	if err := checkMethods("has", reflect.TypeOf(n.agent), wanted); err != nil {
		return strings.Replace(err.Error(), "would be ignored", "is never called", 1)
	}
	t := reflect.TypeOf(n.agent)
	if t.Kind() != reflect.Pointer {
		t = reflect.PointerTo(t) // it has the methods of both
	}
	for i := 0; i < t.NumMethod() && !n.listens(); i++ {
		if reflect.Zero(t).Method(i).Type() == n.types.disconnected() {
			return fmt.Sprintf("has a method %s that takes a model.Break, but only one with the name %s is called", t.Method(i).Name, disconnectedName)
		}
	}
	return ""
}

// takes reports whether moves of a kind can have a body.
func (k MoveKind) takes(body any) bool {
	signal, isSignal := body.(connection.Signal)
	switch {
	case !isSignal:
		return k != Notice && k != Reconnect
	case signal == connection.Notice:
		return k == Notice || k == Interrupt || k == PowerInterrupt
	case signal == connection.Held:
		return k == Disconnect || k == Drop
	case signal == connection.Idle:
		return k == Disconnect
	}
	return k == Reconnect
}

func notify(at Site, l Local, m Message[any]) []Outcome {
	outcomes := deliver(at, l, m)
	for i := range outcomes {
		outcomes[i].Move.Kind = Notice
	}
	return outcomes
}

func noticeLabel(m Move) string { return fmt.Sprintf("Notice %d->%d", m.From, m.To) }
