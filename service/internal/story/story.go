// Package story tells the moves of a service test: as names in path files and diagrams, as a word on a command
// line, and like the log of an incident, with who calls what, with which result, and who crashes.
//
// It does not know how the moves were found.
package story

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Tell returns the story of moves from the start. The rules must have a direct table.
func Tell(r *rules.Rules, moves []rules.Move, adapters source.Adapters) *steps.Story {
	t := NewTeller(r, moves, adapters)
	t.connections = nameConnections(r, moves)
	for range moves {
		t.Next()
	}
	story := t.End()
	story.Steps = fold(story, t.roles, len(moves) > 0 && moves[len(moves)-1].Kind != rules.Wait)
	return story
}

// Teller makes moves one by one, and tells them. It leaves out those that go without saying. The story depends
// only on the moves, so it is the same however they were found.
type Teller struct {
	Story steps.Story  // so far; a later move can add to the text of a step
	State *rules.State // after the moves so far

	rules     *rules.Rules
	adapters  source.Adapters
	moves     []rules.Move
	made      int
	waited    time.Duration    // the time in the last step, if it is a pause
	effects   map[openCall]int // the index of the step with a call's effect
	abandoned []int            // for each stray, the number of the step in which it lost its caller
	outages   []outage         // whose ends the story has not told
	logged    map[*history.Node]bool
	presented map[*fake.Data]any

	unfinished  map[request]lastEffect // of the commands that continue
	connections map[string]string      // see nameConnections
	users       map[string]string      // by the name of a session: who has made its last call

	roles  []role           // of each step
	causes map[openCall]int // for each open call, the role.cause of its next step
	latest map[int]int      // for each process, the cause of what it does next; time resets it
}

type openCall struct {
	process int
	call    *process.Call
}

// NewTeller starts the processes. The rules must have a direct table.
func NewTeller(r *rules.Rules, moves []rules.Move, adapters source.Adapters) *Teller {
	t := &Teller{
		rules: r, adapters: adapters, moves: moves,
		effects: map[openCall]int{}, logged: map[*history.Node]bool{}, presented: map[*fake.Data]any{},
		unfinished: map[request]lastEffect{}, causes: map[openCall]int{}, latest: map[int]int{}, users: map[string]string{},
	}
	host := r.Table.Host
	for _, f := range host.Fakes {
		t.Story.Lanes = append(t.Story.Lanes, printable.Line(f.Name))
	}
	for i := range host.Jobs {
		t.Story.Lanes = append(t.Story.Lanes, printable.Line(ProcessName(host, i)))
	}
	t.State = t.rules.Start()
	t.Story.Start.Data = t.data(t.State)
	t.addLogs()
	return t
}

// Next makes the next move. It reports false, and changes nothing, if time cannot pass as it wants.
func (t *Teller) Next() bool {
	s, m := t.State, t.moves[t.made]
	next := t.rules.Apply(s, m)
	if next == nil {
		return false
	}
	t.State = next
	t.made++
	told := len(t.roles)
	t.noteUsers(s)
	t.addTime(s, m)
	t.addMove(s, m)
	for i := told; i < len(t.roles); i++ {
		t.roles[i].isCostly = next.Spent() > s.Spent()
	}
	t.passOnCause(s, m)
	t.addRestarts()
	t.forgetAbandoned()
	for len(t.abandoned) < next.Abandoned {
		t.abandoned = append(t.abandoned, len(t.Story.Steps))
	}
	t.addLogs()
	return true
}

// noteUsers records who uses each session in a state.
func (t *Teller) noteUsers(s *rules.State) {
	for i, p := range s.Processes {
		for _, c := range p.Calls {
			t.users[c.Session] = caller(t.rules.Table.Host, i, c.Job)
		}
	}
}

// passOnCause records the cause of the calls that are new since a state.
func (t *Teller) passOnCause(s *rules.State, m rules.Move) {
	switch {
	case m.Kind == rules.Wait || m.Kind == rules.Stall:
		clear(t.latest)
	case m.Kind.IsOfCall():
		t.latest[m.Process] = t.causes[openCall{m.Process, s.Call(m).Call}]
	case m.Kind != rules.Run && m.Kind != rules.Choose:
		delete(t.latest, m.Process)
	}
	for i, p := range t.State.Processes {
		for _, c := range p.Calls {
			if s.Processes[i].Open(c.Call).Call == nil {
				t.causes[openCall{i, c.Call}] = t.latest[i]
			}
		}
	}
}

// End completes the story after the last move.
func (t *Teller) End() *steps.Story {
	last := len(t.Story.Steps) - 1
	hasFailed := func(p rules.Process) bool { return cmp.Or(p.Failure, p.NewFailure) != nil }
	isStuck := t.State.Failure != nil && !slices.ContainsFunc(t.State.Processes, hasFailed)
	if t.waited > 0 && (t.State.Pause.Over || isStuck) && len(t.Story.Steps[last].Logs) == 0 { // nothing happens in this pause
		t.removeLast()
	}
	for i, p := range t.State.Processes {
		if f := cmp.Or(p.Failure, p.NewFailure); f != nil && f.Property == process.NoPanic {
			who := ProcessName(t.rules.Table.Host, i)
			if !p.Built {
				who = "New"
			}
			t.add(steps.Step{Who: who, What: "panics", Lane: t.processLane(i), Fault: true})
		}
	}
	if slices.ContainsFunc(t.Story.Steps, func(s steps.Step) bool { return s.Lane == len(t.Story.Lanes) }) {
		t.Story.Lanes = append(t.Story.Lanes, clock)
	}
	return &t.Story
}

// Settled returns the number of steps to which the next move adds nothing.
func (t *Teller) Settled() int {
	n := len(t.Story.Steps)
	if n == 0 || t.made == len(t.moves) && t.waited == 0 {
		return n
	}
	if t.waited > 0 || t.mayContinue() || t.moves[t.made].Kind == rules.Timeout || t.moves[t.made].Kind == rules.Error {
		return n - 1
	}
	return n
}

func (t *Teller) processLane(i int) int { return len(t.rules.Table.Host.Fakes) + i }

func (t *Teller) clockLane() int { return t.processLane(len(t.State.Processes)) }

// now hides the microseconds that starts and errors take.
func (t *Teller) now() time.Duration { return t.State.Now.Truncate(time.Millisecond) }

// add adds the step of an event.
func (t *Teller) add(s steps.Step) { t.addAs(role{}, s) }

func (t *Teller) addAs(r role, s steps.Step) {
	if r.text != nil {
		s.What = r.text(r.cited)
	}
	s.Who = printable.Line(s.Who)
	s.What = printable.Line(s.What)
	s.Moves = t.made
	s.Time = t.now()
	s.Data = t.data(t.State)
	t.Story.Steps = append(t.Story.Steps, s)
	t.roles = append(t.roles, r)
	t.waited = 0
}

// addOfCall adds a step of an open call.
func (t *Teller) addOfCall(c openCall, r role, s steps.Step) {
	r.cause = t.causes[c]
	t.addAs(r, s)
	t.causes[c] = len(t.roles)
}

func (t *Teller) removeLast() steps.Step {
	last := len(t.roles) - 1
	s := t.Story.Steps[last]
	t.Story.Steps = t.Story.Steps[:last]
	t.roles = t.roles[:last]
	return s
}

func (t *Teller) data(s *rules.State) (all []any) {
	for i, d := range s.Data {
		if _, known := t.presented[d]; !known {
			t.presented[d] = t.rules.Table.Host.Fakes[i].Present(d.Value)
		}
		all = append(all, t.presented[d])
	}
	return all
}

// addLogs adds what the processes have written since the last call.
func (t *Teller) addLogs() {
	for _, p := range t.State.Processes {
		t.addLogsOf(p.Node)
	}
}

func (t *Teller) addLogsOf(h *history.Node) {
	last := &t.Story.Start
	if n := len(t.Story.Steps); n > 0 {
		last = &t.Story.Steps[n-1]
	}
	table := t.rules.Table
	path := h.Path()
	who := t.Story.Lanes[t.processLane(path[0].Input.Job)]
	for _, n := range path {
		if len(table.Logs[n]) == 0 || t.logged[n] {
			continue
		}
		t.logged[n] = true
		for _, line := range table.Logs[n] {
			last.Logs = append(last.Logs, steps.Log{Who: who, Text: printable.Line(strings.ReplaceAll(line, "\t", " "))})
		}
	}
}

// addRestarts adds a step for each New that has failed in the last move, and runs again.
func (t *Teller) addRestarts() {
	for _, n := range t.State.Restarted {
		t.addLogsOf(n)
		i := n.Path()[0].Input.Job
		what := "exits, and starts again: " + short(n.NewFailure.Reason, longestAnswer)
		t.add(steps.Step{Who: ProcessName(t.rules.Table.Host, i), What: what, Lane: t.processLane(i), Crash: true})
	}
}
