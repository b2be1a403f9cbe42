package live

import (
	"cmp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
)

// envelope is a message that an object sent.
type envelope struct {
	to   model.ID
	body string
}

// step passes an input to an object with the history of a state. It is called at least twice for
// each input, and must always lead to the same identity.
func (n *Nodes[N, M]) step(s State[N], in input) (State[N], []model.Message[M]) {
	n.running.Lock()
	defer n.running.Unlock()
	n.panicIfFailed()
	var e *entry[N] // nil for a new object
	if in.cause != begins {
		e = n.find(s)
	} else {
		n.testSeeding(in)
	}
	r := n.settledStep(e, in)
	next := r.next
	if n.adapter.Writes != nil && in.writes == 0 {
		n.steps[[2]State[N]{s, next}] = written{in, n.writes}
	}
	t := transition[N]{s, in}
	before, known := n.outcomes[t]
	switch {
	case !known:
		n.outcomes[t] = next
		n.remember(r, e, in)
	case before != next:
		n.failNondeterministic(n.read(n.table[before]), r.object)
	}
	return next, n.messages(r.sent)
}

// result is the result of a step.
type result[N any] struct {
	next     State[N]
	object   *N
	sent     []envelope
	position position
}

// settledStep is tryStep, but discovers the sentinel errors that the step sends.
func (n *Nodes[N, M]) settledStep(e *entry[N], in input) result[N] {
	try := func() result[N] { return n.tryStep(e, in) }
	r, _ := canonical.Settle(n.sentinels, try, func(_, _ result[N]) canonical.Agreement { return canonical.Same }) // step compares the results
	return r
}

// tryStep makes a step with a new object.
func (n *Nodes[N, M]) tryStep(e *entry[N], in input) result[N] {
	var object *N
	var sent []envelope
	if e != nil {
		object = n.replay(e)
	}
	// A body is encoded immediately, because it can be a part of the object, which changes later.
	send := func(to model.ID, body M) { sent = append(sent, envelope{to, n.encode(body)}) }
	n.checks.goroutines(func() { object = n.apply(object, in, send) })
	at := n.positionAfter(e)
	next := State[N]{ID: n.generator.toggle(n.identify(object), at)}
	switch in.cause {
	case loops:
		next.Step = (in.index + 1) % len(n.adapter.Loop.Steps)
	case receives, acts:
		next.Step = e.state.Step
	}
	if n.adapter.Unordered {
		slices.SortFunc(sent, func(a, b envelope) int { return cmp.Or(cmp.Compare(a.to, b.to), strings.Compare(a.body, b.body)) })
	} else {
		slices.SortStableFunc(sent, func(a, b envelope) int { return cmp.Compare(a.to, b.to) })
	}
	return result[N]{next, object, sent, at}
}

// dispatch calls the adapter's function for an input, and returns the resulting object.
func (n *Nodes[N, M]) dispatch(object *N, in input, send Send[M]) *N {
	a := &n.adapter
	switch in.cause {
	case begins:
		object = a.New(in.self, population(in.count))
	case losesPower:
		a.PowerFailure(object)
		return object
	case restarts:
		object = a.Restart(in.self, population(in.count), object)
	case receives:
		a.Receive(object, model.Message[M]{From: in.from, To: in.self, Body: n.decode(in.body)}, send)
	case acts:
		a.Actions[in.index].Do(object, send)
	case loops:
		a.Loop.Steps[in.index].Do(object, send)
		return object
	}
	for a.Loop.When != nil && !a.Loop.Split && a.Loop.When(object) {
		for _, s := range a.Loop.Steps {
			s.Do(object, send)
		}
	}
	return object
}

func population(count int) (ids []model.ID) {
	for id := range count {
		ids = append(ids, model.ID(id+1))
	}
	return ids
}

func (n *Nodes[N, M]) encode(body M) string {
	b, err := n.bodies.Append(nil, body)
	if err != nil {
		panic("live: cannot encode a message: " + err.Error())
	}
	return string(b)
}

func (n *Nodes[N, M]) messages(sent []envelope) (messages []model.Message[M]) {
	for _, e := range sent {
		messages = append(messages, model.Message[M]{To: e.to, Body: n.decode(e.body)})
	}
	return messages
}

func (n *Nodes[N, M]) decode(b string) M {
	body, _ := n.bodies.MustDecode(b).(M) // nil if M is an interface
	return body
}

// remember adds the result of a step to the table. If another history has led to the same identity,
// it compares their next steps.
func (n *Nodes[N, M]) remember(step result[N], parent *entry[N], in input) {
	if parent != nil {
		parent.inputs = append(parent.inputs, in)
		for _, r := range parent.alternatives {
			n.compare(parent, r, in)
		}
	}
	e := &entry[N]{state: step.next, parent: parent, input: in, position: step.position}
	first, known := n.table[e.state]
	if !known {
		n.table[e.state] = e
		n.keep(e, step.object)
		return
	}
	if len(first.alternatives) < maxAlternatives && n.checks.canCompare() {
		first.alternatives = append(first.alternatives, e)
		for _, in := range first.inputs {
			n.compare(first, e, in)
		}
	}
}

// maxAlternatives is the number of other histories with which each identity is compared.
const maxAlternatives = 2

// compare makes one step with two objects that have the same identity, but different histories. The
// results must be equal, except for which slices share an array: this depends on their capacities,
// which are not part of the identity.
func (n *Nodes[N, M]) compare(e, other *entry[N], in input) {
	if !n.checks.canCompare() {
		return
	}
	n.checks.comparisons++
	a, b := n.tryStep(e, in), n.tryStep(other, in)
	if slices.Equal(a.sent, b.sent) && (a.next == b.next || n.walker.SameValues(a.object, b.object)) {
		return
	}
	n.requireRepeatable(e, in, a)
	n.requireRepeatable(other, in, b)
	hidden := diff.Lines(n.unfiltered.Diff(n.replay(e), n.replay(other)), "    ")
	advice := "Something that Ignore excludes makes a difference. Before the step, these fields differed:\n" + strings.TrimSuffix(hidden, "\n")
	switch {
	case e.position != other.position:
		advice = strings.TrimSuffix(differentDrawsAdvice+"\n"+hidden, "\n")
	case hidden == "": // the cause is outside of the objects
		advice = nondeterminismAdvice
	}
	n.fail(&call.ImpureError{
		Why:     "two objects with the same identity behave differently: their next states or messages differ",
		Changes: n.differences(a, b),
		Advice:  advice,
	})
}

// requireRepeatable ends the search if a step, with the same history, has another result than before. A random step can have the
// same result by chance, so it is made several times.
func (n *Nodes[N, M]) requireRepeatable(e *entry[N], in input, before result[N]) {
	const repetitions = 8
	for range repetitions {
		again := n.tryStep(e, in)
		if again.next != before.next {
			n.failNondeterministic(before.object, again.object)
		}
		if !slices.Equal(again.sent, before.sent) {
			n.fail(&call.ImpureError{Why: "the same inputs lead to different messages", Changes: n.differences(before, again), Advice: nondeterminismAdvice})
		}
	}
}

// differences compares the objects of two results, or else their messages.
func (n *Nodes[N, M]) differences(a, b result[N]) []diff.Change {
	if changes := n.walker.Diff(a.object, b.object); len(changes) > 0 {
		return changes
	}
	return diff.Fields(n.messages(a.sent), n.messages(b.sent))
}
