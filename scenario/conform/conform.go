// Package conform tests whether your own implementation makes the same steps as the agents of a
// model. It runs one real node at a time, under plain go test, and needs no cluster.
//
// You write an adapter, which is a [Node]. [Check] makes random runs of the model, gives one
// agent's part of a run to a new node, and compares the messages and the state after each event.
// That is a sample, and proves nothing. The guide is docs/algorithms/conform.md.
package conform

import (
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/model"
)

// Node is the adapter of one real node. S and M are the types of its agent's state and messages.
type Node[S, M any] interface {
	// Do gives one event to the node, waits until the node is idle, usually with synctest.Wait,
	// and returns all that it has sent meanwhile, also to itself. Only To and Body of these
	// messages are compared, and their order only as far as the network keeps it.
	//
	// The move has one of these kinds, as far as the system allows them:
	//
	//   - Beginning, first and only once: start. Body is the string of System.Starts, or nil.
	//   - Deliver: receive Body from From, which is 0 if the body is Anonymous.
	//   - Act: take the input, or fire the timer or countdown, that Action names.
	//   - Notice: the connection to From has broken. Body is a model.Break.
	//   - Restart: crash, and start again from the disk. A slow restart is one event, too.
	//   - PowerFailure: the same, but the disk can lose what was not synced.
	//   - Wipe: crash, and start again with an empty disk.
	//
	// Where the model has alternatives, any of them is right. Choice, and the Action of a power
	// failure, say which one the run takes. If the node takes another, the sequence ends.
	//
	// If the adapter cannot give the event, it calls [Decline].
	Do(move model.Move) []model.Message[M]

	// Read assigns those fields of a state that it can read from the node, also if they are zero.
	// It must not rely on what the state contains. A field that it leaves alone is not compared.
	// The parts of a nested struct or array count as fields; a slice, map or pointer is one field.
	Read(state *S)
}

// Decline ends the present sequence without a failure, because the adapter cannot give its event:
// for example, it cannot fire the younger of two real timers first. A pass counts such events, and
// shows the reason.
//
// Call it in Do or Interrupt, in their own goroutine. It does not return: deferred calls run, and
// then the node's Cleanup.
func Decline(reason string) { panic(declineError{reason}) }

type declineError struct{ reason string }

func (declineError) Error() string {
	return "conform.Decline must be called in the goroutine of Do or Interrupt"
}

// Interrupter is a Node that can also crash between two writes to its disk.
type Interrupter[M any] interface {
	// Interrupt is Do for a delivery, an action or a notice, but the node crashes in place of the
	// write that follows so many writes, from 0, and restarts. It returns what the node has sent
	// before the crash and in the restart. If there is no such write, it returns false, and the
	// node gets no further event.
	//
	// The node must restart as its agent does from the disk before the step, after the step, or
	// after one of the agent's Writes. Only after the step may it have sent the step's messages,
	// or some of them: on an ordered network, the first ones to each receiver. Further events follow
	// only a crash that leaves one of these Writes.
	Interrupt(move model.Move, writes int) (sent []model.Message[M], hasCrashed bool)
}

// Options adjusts a Check. The zero value tests all agents whose states have the adapter's type.
type Options struct {
	// Role selects only the agents to which model.Named has given this role.
	Role string

	// Effort multiplies the work; 0 means 1. The flag -caulk.effort takes its place, and
	// -caulk.seed chooses other runs.
	Effort int

	// WantDifference makes the test pass only if the first line or the diff of its first difference
	// contains this text, with any spacing. It is for a known bug; nothing is compared after that.
	WantDifference string
}

// Check fails the test if a real node differs from its agent, if the model itself turns out to be
// violated, or if nothing was compared. Otherwise it logs what it has compared, and what not.
//
// It calls create thousands of times, each in a new bubble of testing/synctest, and never
// concurrently. Stop the node's goroutines in a Cleanup of that t. An event may take 10 s of real
// time. Check adds tracebacklabels=1 to GODEBUG, so that a panic in any goroutine of the node
// prints the command for its sequence.
//
// Only the log of a failing node is shown. A node that fails its t is reported like a difference,
// which WantDifference never matches. If a node skips its t, Check skips the test. It stops before
// the timeout of go test; its last phase, the longer runs, takes about a tenth of the time that is
// left, at most. Between two nodes, it empties every sync.Pool, for which it sets GOMAXPROCS to 1
// for a moment. Tests whose nodes share a pool of timers must not be parallel.
func Check[S, M any](t *testing.T, sys model.System, create func(t *testing.T, id model.ID) Node[S, M], o Options) {
	t.Helper()
	test{testcall.Next(t), &sys, subjectOf(create), o}.check()
}

// subject is an implementation, without type parameters.
type subject struct {
	state, body reflect.Type
	create      func(*testing.T, model.ID) adapter
}

type message = model.Message[any]

// adapter is a Node without type parameters.
type adapter struct {
	do        func(model.Move) []message
	read      func(pointer any)
	interrupt func(model.Move, int) ([]message, bool) // nil unless it is an Interrupter
}

func subjectOf[S, M any](create func(*testing.T, model.ID) Node[S, M]) subject {
	return subject{reflect.TypeFor[S](), reflect.TypeFor[M](), func(t *testing.T, id model.ID) adapter {
		return adapterOf(create(t, id))
	}}
}

func adapterOf[S, M any](n Node[S, M]) adapter {
	a := adapter{
		do:   func(m model.Move) []message { return untyped(n.Do(m)) },
		read: func(pointer any) { n.Read(pointer.(*S)) },
	}
	if i, canCrash := n.(Interrupter[M]); canCrash {
		a.interrupt = func(m model.Move, writes int) ([]message, bool) {
			sent, hasCrashed := i.Interrupt(m, writes)
			return untyped(sent), hasCrashed
		}
	}
	return a
}

func untyped[M any](sent []model.Message[M]) (all []message) {
	for _, m := range sent {
		all = append(all, message{To: m.To, Body: m.Body})
	}
	return all
}
