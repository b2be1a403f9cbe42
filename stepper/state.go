package stepper

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// State is a system state: the local states, the messages in flight, the remaining budgets, the partitions,
// the breaks that are not noticed yet, the times of countdowns, and the state of the observer. It is immutable, and belongs to the Stepper that created it. The zero
// State is not a state.
type State struct {
	locals  []string             // encoded model.Locals; index i is agent i+1
	network []posted             // with copies, sorted by receiver, sender and encoding; on fifo and tcp by queue, each in order
	left    map[model.Budget]int // the rest of the limited budgets
	memory  string               // the encoded state of the observer, or ""
	cuts    []int                // the indexes of the active cuts, ascending
	elapsed map[countdown]int    // the ticks since each running countdown was started
	behind  map[end]int          // the breaks that each end has not noticed, if there are any

	originals originals // not a part of the state
}

// posted is a message in flight. Equal messages are in the order of sending.
type posted struct {
	call.Envelope
	marks  int      // on tcp, how many breaks its receiver must notice before it can take the message
	sender model.ID // also if the envelope does not contain it; it is not a part of the state
	order  int      // higher if it was sent later; not a part of the state either

	original any   // of its body; see originals
	merged   []any // on a set, the originals of the equal messages that were also sent; no two are alike
}

func equalPosted(a, b posted) bool { return a.Envelope == b.Envelope && a.marks == b.marks }

// IsZero reports whether this is the zero State.
func (st State) IsZero() bool { return len(st.locals) == 0 }

// Equal reports whether two states of the same Stepper are equal.
func (st State) Equal(other State) bool {
	return slices.Equal(st.locals, other.locals) && slices.EqualFunc(st.network, other.network, equalPosted) &&
		maps.Equal(st.left, other.left) && st.memory == other.memory && slices.Equal(st.cuts, other.cuts) &&
		maps.Equal(st.elapsed, other.elapsed) && maps.Equal(st.behind, other.behind)
}

// Local returns the encoded state of an agent. The encodings of two agents of the same type are
// equal if and only if their states are.
func (st State) Local(id model.ID) string { return st.locals[id-1] }

// Envelopes returns a copy of the messages in flight, sorted by receiver, sender and, except on
// fifo and tcp, encoding.
func (st State) Envelopes() []call.Envelope {
	envelopes := make([]call.Envelope, len(st.network))
	for i, m := range st.network {
		envelopes[i] = m.Envelope
	}
	return envelopes
}

// indexOf returns the index of a message in flight, or -1.
func (st State) indexOf(e call.Envelope) int {
	return slices.IndexFunc(st.network, func(m posted) bool { return m.Envelope == e })
}

// Sender returns the agent that sent a message in flight. Of several agents that sent equal messages,
// it is the first one.
func (st State) Sender(e call.Envelope) model.ID {
	if i := st.indexOf(e); i >= 0 {
		return st.network[i].sender
	}
	return e.From
}

// bodyText returns the complete text of a message in flight. Messages that differ only in their constants, such as two
// sentinel errors with the same text, look alike. Paths find a message by its text, so all but the first get their numbers.
func (s *Stepper) bodyText(st State, e call.Envelope) string {
	if s.call.IsSignal(e.Body) { // the label says all
		return ""
	}
	text := canonical.Format(s.call.Body(e.Body))
	if !s.call.HasConstants() || s.sys.Network.Ordered() {
		return text
	}
	content, order := s.call.UnmarkedBody(e.Body), st.network[st.indexOf(e)].order
	earlier := map[string]bool{}
	for _, m := range st.network {
		if m.order < order && compareEnds(m.Envelope, e) == 0 && s.call.UnmarkedBody(m.Body) == content {
			earlier[m.Body] = true
		}
	}
	if len(earlier) == 0 {
		return text
	}
	return fmt.Sprintf("%s (number %d with this text)", text, len(earlier)+1)
}

// Local returns a copy of an agent's state. It is private, apart from constants such as sentinel errors.
func (s *Stepper) Local(st State, id model.ID) model.Local {
	return s.call.Local(id, st.Local(id))
}

// Present returns an agent's state in the form that is shown to users.
func (s *Stepper) Present(st State, id model.ID) any { return s.call.Present(id, st.Local(id)) }

// Label returns the label of a system state: the labels of its agents in order of ID, separated by
// spaces if an agent has no Label method. Different states can have the same label.
func (s *Stepper) Label(st State) string {
	var labels []string
	between := ""
	for _, id := range s.sys.Population() {
		label, own := s.call.Label(id, st.Local(id))
		if !own {
			between = " "
		}
		labels = append(labels, label)
	}
	return strings.Join(labels, between)
}

// AgentLabel returns the label of an agent's state, or the beginning of its text if it has none.
func (s *Stepper) AgentLabel(st State, id model.ID) string {
	label, _ := s.call.Label(id, st.Local(id))
	return label
}

// Network returns private copies of the messages in flight with their senders, in the order of Messages.
// On a bag, copies are repeated.
func (s *Stepper) Network(st State) []model.Message[any] {
	network := st.Envelopes()
	for i, m := range st.network {
		network[i].From = m.sender
	}
	return s.Messages(network)
}

// Messages returns private copies of messages, sorted by receiver, sender and, except on fifo and
// tcp, the text that canonical.Format returns.
func (s *Stepper) Messages(envelopes []call.Envelope) []model.Message[any] {
	texts := make(map[call.Envelope]string, len(envelopes))
	for _, e := range envelopes {
		if !s.sys.Network.Ordered() {
			texts[e] = canonical.Format(s.call.Body(e.Body)) + e.Body
		}
	}
	sorted := slices.Clone(envelopes)
	slices.SortStableFunc(sorted, func(a, b call.Envelope) int { return cmp.Or(compareEnds(a, b), strings.Compare(texts[a], texts[b])) })
	return decode(s.call, sorted)
}

// decode returns private copies of messages, in the same order.
func decode(c *call.Caller, envelopes []call.Envelope) []model.Message[any] {
	messages := make([]model.Message[any], len(envelopes))
	for i, e := range envelopes {
		messages[i] = model.Message[any]{From: e.From, To: e.To, Body: c.Body(e.Body)}
	}
	return messages
}

// send returns the network with the messages that an agent sends.
func send(kind model.Network, network []posted, sender model.ID, step call.Outcome) []posted {
	return inOrder(kind, slices.Concat(network, post(network, sender, step)))
}

// post returns the messages of a step, as later ones than those of a network.
func post(network []posted, sender model.ID, step call.Outcome) (sent []posted) {
	last := 0
	for _, m := range network {
		last = max(last, m.order)
	}
	for i, e := range step.Sent {
		m := posted{Envelope: e, sender: sender, order: last + 1 + i}
		if step.Originals != nil {
			m.original = step.Originals.Bodies[i]
		}
		sent = append(sent, m)
	}
	return sent
}

// inOrder sorts messages in place, as a State has them.
func inOrder(kind model.Network, all []posted) []posted {
	slices.SortStableFunc(all, func(a, b posted) int {
		order := compareEnds(a.Envelope, b.Envelope)
		if !kind.Ordered() {
			order = cmp.Or(order, strings.Compare(a.Body, b.Body))
		}
		return order
	})
	if kind == model.Set {
		all = mergeEqual(all)
	}
	return all
}

// deliverable returns the distinct messages that can have moves: on fifo and tcp, the first of each
// queue.
func (st State) deliverable(kind model.Network) []call.Envelope {
	if kind.Ordered() {
		return slices.CompactFunc(st.Envelopes(), func(a, b call.Envelope) bool { return compareEnds(a, b) == 0 })
	}
	return slices.Compact(st.Envelopes())
}

// WithoutUndeliverable returns a state without its messages to agents that have crashed for good. Apart from
// faults with these messages, it has the same moves.
func (s *Stepper) WithoutUndeliverable(st State) State {
	st.network = slices.DeleteFunc(slices.Clone(st.network), func(m posted) bool { return s.Local(st, m.To).Crashed })
	return st
}

// leftOf is Left for engine.Affords.
func (st State) leftOf(b model.Budget) int {
	if left, isLimited := st.left[b]; isLimited {
		return left
	}
	return -1
}

// Left returns the rest of a budget; ok is false if the system does not limit it.
func (s *Stepper) Left(st State, b model.Budget) (left int, ok bool) {
	left, ok = st.left[b]
	return left, ok
}

// Memory returns a private copy of the observer's state, or nil.
func (s *Stepper) Memory(st State) any {
	if st.memory == "" {
		return nil
	}
	return s.call.Memory(st.memory)
}

// compareEnds sorts by receiver and sender.
func compareEnds(a, b call.Envelope) int {
	return cmp.Or(cmp.Compare(a.To, b.To), cmp.Compare(a.From, b.From))
}

// compareSenders sorts by sender and receiver.
func compareSenders(a, b posted) int {
	return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
}

// View implements model.View by functions that return the parts of a system state.
type View struct {
	Sys     *model.System
	Local   func(id model.ID) model.Local
	Memory  func() any // the state of the observer; not called if there is none
	Network func() []model.Message[any]
	Cuts    func() []model.Cut // nil: there are none
}

// View returns a state in the form that properties read. The values that it returns are private
// copies or, as plain Go, originals that must not be modified.
func (s *Stepper) View(st State) model.View {
	if s.plain != nil {
		return s.plainView(st)
	}
	return s.viewOfCopies(st)
}

func (s *Stepper) viewOfCopies(st State) View {
	read := make([]*model.Local, len(st.locals))
	local := func(id model.ID) model.Local {
		if read[id-1] == nil {
			read[id-1] = new(s.Local(st, id))
		}
		return *read[id-1]
	}
	network := func() []model.Message[any] {
		sorted := State{network: slices.SortedStableFunc(slices.Values(st.network), compareSenders)}
		return decode(s.call, sorted.Envelopes())
	}
	return View{s.sys, local, func() any { return s.Memory(st) }, network, func() []model.Cut { return s.Cuts(st) }}
}

// Population implements model.View.
func (v View) Population() []model.ID { return v.Sys.Population() }

// StateType implements model.View.
func (v View) StateType(id model.ID) reflect.Type { return v.Sys.Node(v.checked(id)).StateType() }

// State implements model.View.
func (v View) State(id model.ID) any { return version.Seen(v.Local(v.checked(id)).State) }

// Crashed implements model.View.
func (v View) Crashed(id model.ID) bool { return v.Local(v.checked(id)).Crashed }

// Observer implements model.View.
func (v View) Observer() any {
	if v.Sys.Observer == nil {
		panic("it reads the observer, but the system has none")
	}
	return v.Memory()
}

// InFlight implements model.View.
func (v View) InFlight() []model.Message[any] {
	messages := v.Network()
	for i, m := range messages {
		messages[i].Body = version.Seen(m.Body)
		messages[i].From = model.VisibleSender(m.From, messages[i].Body)
	}
	return messages
}

// ActiveCuts is for model.CutsOf.
func (v View) ActiveCuts() []model.Cut {
	if v.Cuts == nil {
		return nil
	}
	return v.Cuts()
}

// checked returns its argument. If there is no such agent, it panics, and the property fails.
func (v View) checked(id model.ID) model.ID {
	if err := v.Sys.Has(id); err != nil {
		panic(fmt.Sprintf("it reads agent %d: %s", id, err))
	}
	return id
}
