package model

import (
	"fmt"
	"reflect"
)

// Node is an Agent without type parameters, so that a system can contain agents with different
// types of states. Of creates one. Algorithms only pass it to System.Agents.
//
// All states and message bodies must have the types StateType and BodyType.
type Node interface {
	StateType() reflect.Type
	BodyType() reflect.Type
	// Role returns the role that Named has set, or "".
	Role() string

	Fresh(self ID, population []ID, incarnation int) Result
	Receive(state any, m Message[any]) Result
	// Accepts reports whether the agent can receive the message now, and CanRefuse whether it
	// has a method Accepts. Without one, it accepts all messages.
	Accepts(state any, m Message[any]) bool
	CanRefuse() bool
	// Start starts the agent with a value, if CanStart.
	Start(state any, value string) Result
	CanStart() bool
	Incarnated() bool
	// Persists reports whether the agent is a Persister. Otherwise, Persist, Resume and Writes must
	// not be called.
	Persists() bool
	// Persist returns the persistent part of a state, and Resume restarts the agent with it.
	Persist(state any) any
	Resume(self ID, population []ID, incarnation int, kept any) Result
	// Writes returns the possible contents of the disk after a crash during a step, if
	// CanInterrupt.
	Writes(before, after any) []any
	CanInterrupt() bool
	// SkipsRewrites reports whether the agent is a Writer but no Rewriter, so that Writes returns
	// nothing for steps that leave the disk as it was.
	SkipsRewrites() bool
	// WritesInRestart reports whether a crash during the Resume that has just led from kept to after
	// could have left a disk that is partly written, if CanInterrupt.
	WritesInRestart(kept, after any) bool
	// PowerFailure returns the other contents that a disk can have after a power failure, if Buffers.
	PowerFailure(disk any) []any
	Buffers() bool
	Actions() []NodeAction
	Halted(state any) bool
	// CanHalt reports whether the agent has a method Halted.
	CanHalt() bool
	// Label returns the short name of a state. ok is CanLabel: whether the agent has a method Label.
	Label(state any) (label string, ok bool)
	CanLabel() bool
	// Present returns the value to show for a state: the state itself, unless CanPresent.
	Present(state any) any
	CanPresent() bool
	// Serves reports whether the agent is a Server. Otherwise, Ask and Answer must not be called.
	Serves() bool
	Ask(r Request) any
	Answer(body any) (a Answer, ok bool)

	// Deprecated: Use Persist and Resume.
	Restart(self ID, population []ID, incarnation int, state any) Result

	// check returns an error of one line if the agent is invalid. Being unexported, it ensures
	// that every Node comes from Of.
	check(id ID) error
	// entries returns the program counters of a method of the agent: see MoveKind.Entries.
	entries(method string) []uintptr
	// startSignature returns the signature of the method Start.
	startSignature() string
	// upgrade implements UpgradeOf.
	upgrade() (Upgrade, error)
}

// Result is the result of a handler: the next state and the messages to send.
type Result struct {
	State  any
	Sent   []Message[any]
	Timing Timing
}

// NodeAction is an Action without type parameters.
type NodeAction struct {
	Name  string
	Kind  ActionKind
	Fair  bool
	Do    func(state any) (r Result, enabled bool)
	Ticks int // the duration of an Expiry; 0 for other actions

	entry uintptr // of Action.Do
	due   Budget  // of an Expiry; see Due
}

// Of returns a Node for an agent, with all optional interfaces that the agent implements.
// System.Check reports methods whose signature is wrong for an optional interface.
func Of[S, M any](agent Agent[S, M]) Node {
	n := &node[S, M]{agent: agent}
	n.starter, _ = agent.(Starter[S, M])
	n.accepter, _ = agent.(Accepter[S, M])
	n.halter, _ = agent.(Halter[S])
	n.labeler, _ = agent.(Labeler[S])
	n.presenter, _ = agent.(Presenter[S])
	n.persister, _ = agent.(Persister[S, M])
	n.writer, _ = agent.(Writer[S])
	n.buffered, _ = agent.(Buffered[S])
	n.server, _ = agent.(Server[M])
	_, n.incarnated = agent.(Incarnated)
	_, n.rewriter = agent.(Rewriter)
	if actor, ok := agent.(Actor[S, M]); ok {
		for _, a := range actor.Actions() {
			n.actions = append(n.actions, n.untypedAction(a))
		}
	}
	n.unexpiring = withoutExpiry(n.countdowns)
	return n
}

// Named returns the agent with a role, such as "client", which reports show: see System.NameOf.
func Named(role string, n Node) Node { return named{n, role} }

type named struct {
	Node
	role string
}

func (n named) Role() string { return n.role }

type node[S, M any] struct {
	agent      Agent[S, M]
	starter    Starter[S, M]
	accepter   Accepter[S, M]
	halter     Halter[S]
	labeler    Labeler[S]
	presenter  Presenter[S]
	persister  Persister[S, M]
	writer     Writer[S]
	buffered   Buffered[S]
	server     Server[M]
	incarnated bool
	rewriter   bool
	actions    []NodeAction
	countdowns []*expiry[S]
	unexpiring []reflect.StructField // countdowns of the state that have no Expiry
}

func (n *node[S, M]) StateType() reflect.Type { return reflect.TypeFor[S]() }
func (n *node[S, M]) BodyType() reflect.Type  { return reflect.TypeFor[M]() }
func (n *node[S, M]) Role() string            { return "" }
func (n *node[S, M]) CanRefuse() bool         { return n.accepter != nil }
func (n *node[S, M]) CanStart() bool          { return n.starter != nil }
func (n *node[S, M]) Incarnated() bool        { return n.incarnated }
func (n *node[S, M]) Persists() bool          { return n.persister != nil }
func (n *node[S, M]) Serves() bool            { return n.server != nil }
func (n *node[S, M]) Actions() []NodeAction   { return n.actions }

func (n *node[S, M]) Fresh(self ID, population []ID, incarnation int) Result {
	return n.begun(untyped(n.agent.Fresh(self, population, incarnation)))
}

func (n *node[S, M]) Receive(state any, m Message[any]) Result {
	return n.stepped(state, untyped(n.agent.Receive(as[S](state), received[M](m))))
}

func (n *node[S, M]) Accepts(state any, m Message[any]) bool {
	return n.accepter == nil || n.accepter.Accepts(as[S](state), received[M](m))
}

// received returns a message as a handler gets it.
func received[M any](m Message[any]) Message[M] {
	return Message[M]{VisibleSender(m.From, m.Body), m.To, as[M](m.Body)}
}

func (n *node[S, M]) Start(state any, value string) Result {
	return n.stepped(state, untyped(n.starter.Start(as[S](state), value)))
}

func (n *node[S, M]) Halted(state any) bool {
	return n.halter != nil && n.halter.Halted(as[S](state))
}

func (n *node[S, M]) CanHalt() bool    { return n.halter != nil }
func (n *node[S, M]) CanPresent() bool { return n.presenter != nil }
func (n *node[S, M]) CanLabel() bool   { return n.labeler != nil }

func (n *node[S, M]) Label(state any) (string, bool) {
	if n.labeler == nil {
		return "", false
	}
	return n.labeler.Label(as[S](state)), true
}

func (n *node[S, M]) Present(state any) any {
	if n.presenter == nil {
		return state
	}
	return n.presenter.Present(as[S](state))
}

func (n *node[S, M]) Ask(r Request) any { return n.server.Ask(r) }

func (n *node[S, M]) Answer(body any) (Answer, bool) { return n.server.Answer(as[M](body)) }

func (n *node[S, M]) check(id ID) error {
	if n.agent == nil {
		return fmt.Errorf("agent %d is nil: give model.Of a value", id)
	}
	owner := fmt.Sprintf("agent %d has", id)
	if err := checkMethods(owner, reflect.TypeOf(n.agent), agentMethods[S, M]()); err != nil {
		return err
	}
	if err := checkMethods("the message type has", n.BodyType(), bodyMethods()); err != nil {
		return err
	}
	if err := checkActions(owner, n.actions); err != nil {
		return err
	}
	return n.checkCountdowns(owner)
}

func (n *node[S, M]) entries(method string) []uintptr {
	return methodEntries(reflect.TypeOf(n.agent), method)
}

// methodEntries returns the entries of a type's method, followed by those of the type that it
// points to, and of the types that it embeds.
func methodEntries(t reflect.Type, method string) []uintptr {
	m, ok := t.MethodByName(method)
	if !ok || t.Kind() == reflect.Interface {
		return nil
	}
	entries := []uintptr{m.Func.Pointer()}
	if t.Kind() == reflect.Pointer {
		return append(entries, methodEntries(t.Elem(), method)...)
	}
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			if f.Anonymous {
				entries = append(entries, methodEntries(f.Type, method)...)
			}
		}
	}
	return entries
}

func (n *node[S, M]) startSignature() string {
	return signature("Start", reflect.TypeFor[func(S, string) (S, []Message[M])]())
}

func untyped[S, M any](s S, sent []Message[M]) Result {
	r := Result{State: s}
	for _, m := range sent {
		r.Sent = append(r.Sent, Message[any]{m.From, m.To, m.Body})
	}
	return r
}

// untypedAction converts an action and, if it is an Expiry, adds its countdown to the node.
func (n *node[S, M]) untypedAction(a Action[S, M]) NodeAction {
	action := NodeAction{Name: a.Name, Kind: a.Kind, Fair: a.Fair}
	if a.expiry != nil {
		action.Ticks, action.due = a.expiry.ticks, Due(len(n.countdowns))
		n.countdowns = append(n.countdowns, a.expiry)
	}
	if a.Do == nil {
		return action // System.Check refuses it
	}
	action.entry = reflect.ValueOf(a.Do).Pointer()
	action.Do = func(state any) (Result, bool) {
		s, sent, enabled := a.Do(as[S](state))
		if !enabled {
			if a.expiry != nil {
				a.expiry.mustBeStopped(a.Name, as[S](state))
			}
			return Result{}, false
		}
		return n.stepped(state, untyped(s, sent)), true
	}
	return action
}

// as returns v.(T), or the zero T if v is nil: a nil value of an interface type T becomes a nil any.
func as[T any](v any) T {
	t, ok := v.(T)
	if !ok && v != nil {
		panic(fmt.Sprintf("model: a value has type %T instead of %s", v, reflect.TypeFor[T]()))
	}
	return t
}
