package walk

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// FindFix makes the moves of a path in two twins, from a start as for Along. It returns the index of
// the first move that has another result in the fixed twin, and what that twin does there; see
// story.Step.Fix. The text is empty if there is no such move, or if the twins cannot be compared.
func FindFix(broken, fixed *model.System, from map[model.ID]string, path []trace.Step) (index int, text string) {
	o, _ := trace.Replay(startingAt(broken, from), trace.Path{Steps: path})
	if o.Start.IsZero() || len(broken.Agents) != len(fixed.Agents) {
		return 0, ""
	}
	fixed = startingAt(fixed, from)
	fixed.MaxBehind = o.Stepper.System().MaxBehind
	s, err := stepper.New(fixed, 0)
	if err != nil {
		return 0, ""
	}
	if o.Stepper.IsPlainGo() {
		s = s.AsPlainGo()
	}
	start, err := s.Start()
	if err != nil {
		return 0, ""
	}
	t := twins{broken: twin{Stepper: o.Stepper, at: o.Start}, fixed: twin{Stepper: s, at: start}, words: WordsOfPath(broken, o)}
	for i, made := range o.Made {
		t.broken.made = made
		possible, err := s.Moves(t.fixed.at)
		if err != nil {
			return 0, ""
		}
		same := sameMoves(made, possible)
		if len(same) == 0 {
			return i, t.refusal(possible)
		}
		t.fixed.made = same[0]
		isAmbiguous := slices.ContainsFunc(same, func(c stepper.Choice) bool { return c.Body != same[0].Body })
		if isAmbiguous || t.fixed.made.Next.IsZero() {
			return 0, ""
		}
		if differences := t.differences(); len(differences) > 0 {
			return i, strings.Join(differences, "; ")
		}
		t.broken.at, t.fixed.at = made.Next, t.fixed.made.Next
	}
	return 0, ""
}

// twins are two systems that have made the same moves.
type twins struct {
	broken, fixed twin
	words         Words
}

// twin is a system in a state, with the move that it makes there.
type twin struct {
	*stepper.Stepper
	at   stepper.State
	made stepper.Choice
}

// sameMoves returns the possible moves that can stand for a move of the other twin. A method String
// can hide the difference of two messages, so an equal message is the only candidate.
func sameMoves(made stepper.Choice, possible []stepper.Choice) (same []stepper.Choice) {
	for _, c := range possible {
		if !isSameMove(made.Move, c.Move) {
			continue
		}
		if c.Body == made.Body {
			return []stepper.Choice{c}
		}
		same = append(same, c)
	}
	return same
}

func isSameMove(a, b model.Move) bool {
	return a.Kind == b.Kind && a.Action == b.Action && a.Choice == b.Choice && isSameMessage(messageOf(a), messageOf(b))
}

func messageOf(m model.Move) model.Message[any] {
	return model.Message[any]{From: m.From, To: m.To, Body: m.Body}
}

func isSameMessage(a, b model.Message[any]) bool {
	return a.From == b.From && a.To == b.To && kindOf(a.Body) == kindOf(b.Body) && len(diff.Common(a.Body, b.Body)) == 0
}

// refusal describes why the fixed twin cannot make a move. It returns "" unless that twin has the
// action, or refuses the message: another name, network or budget of faults is no decision of an agent.
func (t twins) refusal(possible []stepper.Choice) string {
	m := t.broken.made.Move
	choosesOtherwise := slices.ContainsFunc(possible, func(c stepper.Choice) bool {
		c.Move.Choice = m.Choice
		return isSameMove(m, c.Move)
	})
	isItsAction := func(a model.NodeAction) bool { return a.Name == m.Action }
	isRefused := func(other model.Message[any]) bool {
		return isSameMessage(messageOf(m), other) && t.fixed.refuses(other)
	}
	switch {
	case choosesOtherwise && m.Choice != "":
		return "cannot choose " + choiceText(m.Choice)
	case choosesOtherwise:
		return ""
	case m.Kind == model.Act && slices.ContainsFunc(t.fixed.System().Node(m.To).Actions(), isItsAction):
		return "cannot take this action in this state"
	case m.Kind == model.Deliver && slices.ContainsFunc(t.fixed.Network(t.fixed.at), isRefused):
		return "does not accept this message yet"
	}
	return ""
}

// refuses reports whether the receiver of a message in flight does not accept it now.
func (t twin) refuses(m model.Message[any]) bool {
	refuses, _ := call.Guard(call.Site{Agent: m.To, What: "Accepts"}, call.DefaultLimit, func() (bool, error) {
		return !t.System().Node(m.To).Accepts(t.Local(t.at, m.To).State, m), nil
	})
	return refuses
}

// differences describes what the fixed twin does otherwise in its move.
func (t twins) differences() []string {
	if t.broken.made.Next.IsZero() {
		return []string{"does not panic"}
	}
	return slices.Concat(t.otherFields(), t.otherMessages(), t.otherCountdowns(), t.otherNotices())
}

// otherFields passes over the fields that differed before the move, such as the switch of the fix.
func (t twins) otherFields() (texts []string) {
	broken, fixed, id := t.broken, t.fixed, t.broken.made.Move.To
	known := diff.Common(broken.Present(broken.at, id), fixed.Present(fixed.at, id))
	after := fixed.Present(fixed.made.Next, id)
	changes := changedFields(fixed.Stepper, fixed.at, fixed.at, fixed.made)
	for _, name := range diff.Common(broken.Present(broken.made.Next, id), after) {
		if slices.Contains(known, name) {
			continue
		}
		if i := slices.IndexFunc(changes, func(c change) bool { return c.name == name }); i >= 0 {
			texts = append(texts, changes[i].text)
			continue
		}
		texts = append(texts, t.unchanged(name)...)
	}
	return texts
}

// unchanged describes the parts of a field that only the broken twin changes.
func (t twins) unchanged(name string) (texts []string) {
	id := t.broken.made.Move.To
	after := t.fixed.Present(t.fixed.made.Next, id)
	for _, c := range differingParts(t.broken.Present(t.broken.made.Next, id), after, name, t.words.namer) {
		if c.IsRemoval() {
			texts = append(texts, c.Field+" is not added")
			continue
		}
		texts = append(texts, c.Field+" stays "+c.New)
	}
	if texts != nil {
		return texts
	}
	value, _ := textOf(t.words.namer.Brief(after), name)
	return []string{strings.TrimSpace(name + " stays " + value)}
}

func (t twins) otherMessages() (texts []string) {
	var omitted []model.Message[any]
	before, added := t.broken.sent(), t.fixed.sent()
	for _, m := range before {
		i := slices.IndexFunc(added, func(other model.Message[any]) bool { return isSameMessage(m, other) })
		if i < 0 {
			omitted = append(omitted, m)
		} else {
			added = slices.Delete(added, i, i+1)
		}
	}
	for _, m := range added {
		t.words.usage.learn(m.Body)
	}
	texts = slices.Concat(t.sendings("sends ", added), t.sendings("does not send ", omitted))
	isReordered := t.fixed.System().Network.Ordered() && !slices.EqualFunc(before, t.fixed.sent(), isSameMessage)
	if len(texts) == 0 && isReordered {
		return t.sendings("sends ", t.fixed.sent())
	}
	return texts
}

// sent returns the messages of the move by receiver, and on fifo and tcp in the order of sending.
func (t twin) sent() []model.Message[any] { return t.Messages(t.made.Sent) }

// sendings describes messages. Equal ones to several receivers share a text.
func (t twins) sendings(verb string, messages []model.Message[any]) (texts []string) {
	indexes := map[string]int{}
	for _, m := range messages {
		text, receiver := t.words.textOf(m), nameOf(t.broken.System(), m.To)
		if i, isKnown := indexes[text]; isKnown {
			texts[i] += ", " + receiver
			continue
		}
		indexes[text] = len(texts)
		texts = append(texts, verb+text+" to "+receiver)
	}
	return texts
}

func (t twins) otherCountdowns() (texts []string) {
	id := t.broken.made.Move.To
	ofBroken := model.Countdowns(t.broken.System().Node(id))
	for i, countdown := range model.Countdowns(t.fixed.System().Node(id)) {
		same := slices.IndexFunc(ofBroken, func(a model.NodeAction) bool { return a.Name == countdown.Name })
		starts := t.fixed.starts(i)
		switch {
		case same < 0 || starts == t.broken.starts(same):
		case starts:
			texts = append(texts, restartText(countdown.Name))
		default:
			texts = append(texts, `does not restart the countdown for "`+countdown.Name+`"`)
		}
	}
	return texts
}

func (t twin) starts(countdown int) bool { return t.made.Timing.Started>>countdown&1 != 0 }

// otherNotices describes a break of which only one twin tells an agent.
func (t twins) otherNotices() (texts []string) {
	sys := t.broken.System()
	ofBroken, ofFixed := t.broken.toBeTold(), t.fixed.toBeTold()
	for _, id := range sys.Population() {
		switch {
		case ofFixed[id] && !ofBroken[id]:
			texts = append(texts, nameOf(sys, id)+" will notice the break")
		case ofBroken[id] && !ofFixed[id]:
			texts = append(texts, nameOf(sys, id)+" will not notice the break")
		}
	}
	return texts
}

// toBeTold returns the agents for which a notice waits after the move.
func (t twin) toBeTold() map[model.ID]bool {
	if !call.HasNotices(t.System()) {
		return nil
	}
	agents := map[model.ID]bool{}
	possible, _ := t.Moves(t.made.Next)
	for _, c := range possible {
		if c.Move.Kind == model.Notice {
			agents[c.Move.To] = true
		}
	}
	return agents
}
