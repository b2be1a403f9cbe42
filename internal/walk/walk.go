// Package walk repeats the moves of a path, and writes down its story. Nothing else calls user code to show a path.
package walk

import (
	"cmp"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// Along returns the story of a path from one of the start states. If there is only one, from can be nil. The reason is why the
// path violates its property, if it has one. Moves that cannot be repeated are told as by Unrepeated.
func Along(sys *model.System, from map[model.ID]string, p trace.Path, reason string) *story.Story {
	o, _ := trace.Replay(startingAt(sys, from), trace.Path{Steps: p.Steps}) // after an error, the walk ends early
	s := tell(WordsOfPath(sys, o), o, stepper.Failure{Property: p.Property, Reason: reason}, p.LoopFrom)
	for i, step := range p.Steps {
		if i == len(s.Steps) {
			s.Steps = append(s.Steps, unrepeated(sys, step))
		}
		s.Steps[i].State = step.State // the search can have other labels than the stepper
	}
	return s.Clean()
}

// startingAt returns the system in which a path from a start is repeated; see Along.
func startingAt(sys *model.System, from map[model.ID]string) *model.System {
	one := *sys
	one.Properties = nil // the path may go on after a violation
	if from != nil {
		one.Starts, one.OtherStarts = from, nil
	}
	return &one
}

// OfReplay returns the story of the moves of a replay, which ends with its first failure. If loopFrom is not nil, the moves from this index
// repeat for ever.
func OfReplay(sys *model.System, o trace.Outcome, loopFrom *int) *story.Story {
	return WordsOfPath(sys, o).OfReplay(o, loopFrom)
}

// OfReplay is the function OfReplay in words that several stories share.
func (w Words) OfReplay(o trace.Outcome, loopFrom *int) *story.Story {
	var failure stepper.Failure
	switch {
	case len(o.Failures) > 0:
		failure = o.Failures[0]
	case o.Panic != nil:
		failure = stepper.Failure{Property: audit.NoPanic, Reason: o.Panic.Error()}
	}
	if loopFrom != nil && *loopFrom >= len(o.Made) { // the replay has ended before the loop
		loopFrom = nil
	}
	return tell(w, o, failure, loopFrom).Clean()
}

// Unrepeated returns the story of a path without calling a handler. So it has only the moves, and not their effects. A system without agents
// stands for one that is unknown.
func Unrepeated(sys *model.System, path []trace.Step) *story.Story {
	s := &story.Story{Agents: agentsOf(sys), Steps: []story.Step{}}
	lanes := addLanes(s, sys, path)
	for i, from := range path {
		step := unrepeated(sys, from)
		step.Agent = max(lanes[step.Agent], 1)                                  // a path that was written by hand can lack it
		if step.Kind == model.Deliver.String() && min(from.From, from.To) > 0 { // it is unknown when the message was sent
			s.Messages = append(s.Messages, story.Message{From: lanes[from.From], To: lanes[from.To], Text: step.What, Sent: i + 1, Arrives: i + 1})
		}
		s.Steps = append(s.Steps, step)
	}
	return s.Clean()
}

// MostAgents is the highest ID that a path without a system can give to an agent.
const MostAgents = 10_000

// addLanes adds the agents and clients of a path that its system lacks, and returns the number that
// each ID has in the story. That of a real client has 62 bits, so it is no index.
func addLanes(s *story.Story, sys *model.System, path []trace.Step) map[model.ID]model.ID {
	lanes := map[model.ID]model.ID{}
	for _, step := range path {
		for _, id := range []model.ID{step.From, step.To, 1} {
			lanes[id] = id
		}
	}
	for _, id := range slices.Sorted(maps.Keys(lanes)) {
		isClient := id > MostAgents && sys.Has(id) != nil
		if isClient {
			s.Agents = append(s.Agents, story.Agent{Name: nameOf(sys, id)})
			lanes[id] = model.ID(len(s.Agents))
			continue
		}
		for len(s.Agents) < int(id) {
			s.Agents = append(s.Agents, story.Agent{Name: nameOf(sys, model.ID(len(s.Agents)+1))})
		}
	}
	return lanes
}

// SettingOf returns story.Story.Setting. It is "" if no flags make the system.
func SettingOf(sys *model.System) string { return trace.CommandLine(smaller.ExactFlags(sys)...) }

// RoleOf returns story.Agent.Role.
func RoleOf(n model.Node) string { return cmp.Or(n.Role(), engine.StateName(n.StateType())) }

func agentsOf(sys *model.System) (agents []story.Agent) {
	for _, id := range sys.Population() {
		n := sys.Node(id)
		agents = append(agents, story.Agent{Name: nameOf(sys, id), Role: RoleOf(n), Type: n.StateType().String(), HasLabel: n.CanLabel()})
	}
	return agents
}

// walker contains the states of a path, while its story is written.
type walker struct {
	Words   // its system has the properties, which that of the stepper can lack
	stepper *stepper.Stepper
	effects []effect      // of all moves whose handlers return
	end     stepper.State // zero if the last handler panics

	followsEnds bool // see call.HasEnds
}

// effect is the effect of a move.
type effect struct {
	move      model.Move
	agent     model.ID
	before    stepper.State
	fields    fields
	envelopes []call.Envelope // all that the move sends
	observed  []diff.Change   // in the observer's state
}

// tell returns the story of the moves that a stepper has made.
func tell(words Words, o trace.Outcome, failure stepper.Failure, loopFrom *int) *story.Story {
	sys := words.sys
	s := &story.Story{Setting: SettingOf(sys), Agents: agentsOf(sys), Steps: []story.Step{}, LoopFrom: loopFrom}
	s.End = story.End{Property: failure.Property, Reason: printable.FirstLine(failure.Reason)}
	if o.Start.IsZero() {
		return s
	}
	w := &walker{Words: words, stepper: o.Stepper, end: o.Start, followsEnds: call.HasEnds(o.Stepper.System())}
	s.Start = &story.Step{State: o.Stepper.Label(o.Start), Updates: w.updates(stepper.State{}, o.Start)}
	messages := newNetwork(sys.Network)
	var first []Sent
	for _, m := range o.Stepper.Network(o.Start) {
		first = append(first, w.wordsAfter(0).SentOf(m))
	}
	messages.send(first, w.inOrderOfStart(first), 0)
	for _, choice := range o.Made {
		s.Steps = append(s.Steps, w.step(choice, messages))
	}
	s.Messages = messages.end()
	w.addUnaware(s)
	w.nameOnlyLosses(s)
	w.addLabelled(s)
	w.explain(s)
	return s
}

// step makes the next move.
func (w *walker) step(choice stepper.Choice, messages *network) story.Step {
	s, m, at, number := w.stepper, choice.Move, w.end, len(w.effects)+1
	step, labels := w.StepOf(m), trace.StepOf(s, choice)
	step.Label, step.State = labels.Text(), labels.State
	if m.Kind.OfMessage() && !connection.IsSignal(m.Body) {
		messages.apply(m.Kind, w.SentOf(messageOf(m)), &step, number)
		ofSender := w.wordsAfter(step.Sent)
		received := ofSender.SentOf(messageOf(m))
		step.Receives = received.Kind
		step.What = ofSender.StepOf(m).What + w.skipped(m, at)
		if received.SaysMore {
			step.Details = []string{"message: " + received.Text}
		}
	}
	messages.lose(number, func(from, to model.ID) bool {
		return !w.hasEnds(from, to) && m.Kind.Fate(w.sys.Network).Loses(m.From, m.To, from, to)
	})
	w.end = choice.Next
	if choice.Next.IsZero() {
		does := "panics"
		if choice.Panic != nil && choice.Panic.IsConflict {
			does = "fails"
		}
		step.Panics, step.Changes, step.Details = true, []string{does}, append(step.Details, does)
		return step
	}
	start := at
	if len(w.effects) > 0 {
		start = w.effects[0].before
	}
	e := effect{move: m, agent: m.To, before: at, envelopes: choice.Sent}
	e.fields, e.observed = changedFields(s, start, at, choice), diff.Named(s.Memory(at), s.Memory(choice.Next), w.namer)
	w.effects = append(w.effects, e)

	words := w.wordsAfter(number)
	added, inOrder := words.SentIn(s, at, choice), words.sentInOrder(s, choice)
	sends, restarts := added, restarted(w.sys, at, choice)
	if len(added) == 0 && len(e.fields) == 0 { // on a set, a move can send only what is already there
		sends = inOrder
	}
	e.fields.describe(&step, func(string) bool { return false })
	if len(step.Changes) == 0 {
		step.Changes = describeUnchanged(w.sys, m, sends, restarts, at.Local(m.To) != choice.Next.Local(m.To))
	}
	step.Details = append(step.Details, w.details(e, sends, restarts)...)
	step.Updates = w.updates(at, choice.Next)
	for _, sent := range inOrder {
		step.Sends = append(step.Sends, sent.Kind)
	}
	slices.Sort(step.Sends)
	step.Sends = slices.Compact(step.Sends)
	messages.send(added, inOrder, number)
	messages.cut(s.Cuts(choice.Next), number, w.hasEnds)
	w.settleConnections(messages)
	return step
}

// addLabelled sets the fields that the labels of the agents show.
func (w *walker) addLabelled(s *story.Story) {
	found := map[field]bool{}
	for _, e := range w.effects {
		for _, c := range e.fields {
			if c.isInLabel {
				found[field{w.sys.Node(e.agent).StateType(), c.name}] = true
			}
		}
	}
	for a, node := range w.sys.Agents {
		s.Agents[a].InLabel = namesOf(found, node.StateType())
	}
}

// details describes each effect of the last move.
func (w *walker) details(e effect, sends []Sent, restarts []string) (texts []string) {
	for _, c := range diff.Named(w.stepper.Present(e.before, e.agent), w.stepper.Present(w.end, e.agent), w.namer) {
		texts = append(texts, c.String())
	}
	for _, name := range restarts {
		texts = append(texts, restartText(name))
	}
	for _, m := range sends {
		text := "sends " + m.Label
		if m.SaysMore {
			text += ": " + m.Text
		}
		texts = append(texts, text)
	}
	for _, c := range e.observed {
		texts = append(texts, "observer: "+c.String())
	}
	if len(texts) == 0 && e.move.Kind.Handler() != "" {
		return []string{"does nothing"}
	}
	return texts
}

// updates returns the differences between two states. If the first is zero, that is the whole second state.
func (w *walker) updates(before, after stepper.State) (list []story.Update) {
	s := w.stepper
	for _, id := range w.sys.Population() {
		var old []canonical.Field
		if !before.IsZero() {
			if before.Local(id) == after.Local(id) {
				continue
			}
			old = w.namer.Brief(s.Present(before, id))
		}
		u, whole := updateOf(id, old, w.namer.Brief(s.Present(after, id))), summaryOf(w.sys.Node(id), s.Local(after, id))
		u.Label, u.Phase, u.Outage = whole.Label, whole.Phase, whole.Outage
		list = append(list, u)
	}
	if w.sys.Observer == nil {
		return list
	}
	var old []canonical.Field
	if !before.IsZero() {
		old = w.namer.Brief(s.Memory(before))
	}
	if u := updateOf(story.Observer, old, w.namer.Brief(s.Memory(after))); len(u.Fields)+len(u.Removed) > 0 {
		list = append(list, u)
	}
	return list
}

func updateOf(id model.ID, old, now []canonical.Field) story.Update {
	u := story.Update{Agent: id}
	for _, f := range now {
		if !slices.Contains(old, f) {
			u.Fields = append(u.Fields, story.Field(f))
		}
	}
	for _, f := range old {
		if _, ok := textOf(now, f.Name); !ok {
			u.Removed = append(u.Removed, f.Name)
		}
	}
	return u
}

// restarted returns the names of the countdowns that a move starts, if it leaves the state of its agent as it was.
func restarted(sys *model.System, before stepper.State, choice stepper.Choice) (names []string) {
	id := choice.Move.To
	if choice.Timing.Started == 0 || before.Local(id) != choice.Next.Local(id) {
		return nil
	}
	for i, expiry := range model.Countdowns(sys.Node(id)) {
		if choice.Timing.Started>>i&1 != 0 {
			names = append(names, expiry.Name)
		}
	}
	return names
}

func restartText(name string) string { return `restarts the countdown for "` + name + `"` }
