package service

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/replay"
)

// process is an agent that represents a process of the service. Its jobs share its memory. Its
// state is the list of its inputs.
type process struct {
	w    *world
	jobs []int // the numbers of its jobs
}

type state struct {
	replay.History
	Mixed bool // the jobs depend on the order of all inputs, not only of their own
	Jobs  []progress
	Open  []openCall // calls without an answer, in order
}

// progress is the state of a job.
type progress struct {
	replay.Attempt
	Runs    bool
	Ended   string // "ok" or the error; empty if it has not ended
	Faulted bool   // a timeout or conflict affected this attempt: if it fails, the job is delivered again
}

type openCall struct {
	replay.CallID
	Call      string
	Abandoned bool // the caller no longer waits
}

func (p process) Fresh(self model.ID, _ []model.ID, _ int) (state, []envelope) {
	s := state{History: replay.History{Process: self}}
	for _, job := range p.jobs {
		s.Jobs = append(s.Jobs, progress{Attempt: replay.Attempt{Job: job}})
	}
	return p.start(s)
}

// start delivers the job immediately if the process has only one, because the time of its start
// makes no difference. If there are several, actions start them in any order.
func (p process) start(s state) (state, []envelope) {
	if len(s.Jobs) > 1 || s.Jobs[0].Ended != "" {
		return s, nil
	}
	return p.handle(s, s.Jobs[0].Attempt.Delivery())
}

func (p process) Receive(s state, m envelope) (state, []envelope) {
	if s.waitsFor(m.Body.CallID) {
		return p.handle(s, m.Body.Input())
	}
	s.Open = slices.DeleteFunc(slices.Clone(s.Open), func(o openCall) bool { return o.CallID == m.Body.CallID })
	return s, nil
}

func (s state) waitsFor(id replay.CallID) bool {
	return slices.ContainsFunc(s.Open, func(o openCall) bool { return o.CallID == id && !o.Abandoned })
}

// handle adds an input, and returns the calls that the process makes until it waits for answers.
func (p process) handle(s state, in replay.Input) (state, []envelope) {
	if in.N == 0 {
		s.Jobs = slices.Clone(s.Jobs)
		s.Jobs[slices.Index(p.jobs, in.Job)] = progress{Attempt: in.Attempt, Runs: true}
	}
	s.Inputs = append(s.Inputs, in)
	e := p.w.replayer.Effect(s.History)
	s = s.after(e, in)
	if len(s.Open) > maxOpen && p.w.Faults.Timeouts > 0 {
		panic(p.w.replayer.Refuse("a process has more than %d open calls, which is too many for timeouts: "+
			"use fewer jobs or goroutines, or no Faults.Timeouts", maxOpen))
	}
	p.w.recordFailures(s.Jobs, e)
	for _, j := range s.Jobs {
		if p.w.retries(j) {
			s, more := p.handle(s, j.Next().Delivery())
			return s, slices.Concat(e.Sent, more)
		}
	}
	return s, e.Sent
}

// retries reports whether a job has failed after a timeout or a conflict, and starts again.
func (w *world) retries(j progress) bool {
	return j.Faulted && j.Ended != "" && j.Ended != replay.Succeeded && !w.Jobs[j.Job-1].NoRetry
}

// after returns the state after an input with this effect.
func (s state) after(e *replay.Effect, in replay.Input) state {
	s.Open = slices.DeleteFunc(slices.Clone(s.Open), func(o openCall) bool { return o.CallID == in.CallID && !in.Answer.TimedOut })
	for _, m := range e.Sent {
		s.Open = append(s.Open, openCall{CallID: m.Body.CallID, Call: m.Body.String()})
	}
	for i, o := range s.Open {
		s.Open[i].Abandoned = o.Abandoned || !e.Waits[o.CallID]
	}
	slices.SortFunc(s.Open, func(a, b openCall) int { return a.Compare(b.CallID) })
	s.Jobs = slices.Clone(s.Jobs)
	for i := range s.Jobs {
		j := &s.Jobs[i]
		j.Faulted = j.Faulted || in.Attempt == j.Attempt && (in.Answer.TimedOut || in.Answer.Conflict)
		if how := e.Ended[j.Attempt].Text; how != "" {
			j.Ended, j.Runs = how, false
		}
	}
	s.Mixed = s.Mixed || !e.Unchanged
	s.Inputs = s.relevantInputs(e.Unchanged)
	s.Mixed = s.Mixed && slices.ContainsFunc(s.Inputs, func(in replay.Input) bool { return in.Job > 0 })
	return s
}

// relevantInputs returns the inputs that can still influence the process. If the memory was as New
// left it after each input, a job depends only on its own inputs.
func (s state) relevantInputs(unchanged bool) []replay.Input {
	isActive := func(a replay.Attempt) bool {
		return a.Job == 0 || slices.ContainsFunc(s.Jobs, func(j progress) bool { return j.Attempt == a && j.Runs }) ||
			slices.ContainsFunc(s.Open, func(o openCall) bool { return o.Attempt == a && !o.Abandoned })
	}
	if s.Mixed && (!unchanged || slices.ContainsFunc(s.Inputs, func(in replay.Input) bool { return in.Job > 0 && isActive(in.Attempt) })) {
		return s.Inputs
	}
	inputs := slices.DeleteFunc(slices.Clone(s.Inputs), func(in replay.Input) bool { return !isActive(in.Attempt) })
	slices.SortStableFunc(inputs, func(a, b replay.Input) int { return a.Job - b.Job })
	return inputs
}

// Persist returns what remains after a crash: which jobs have ended, and the calls in flight.
func (p process) Persist(s state) state {
	s.Inputs, s.Mixed, s.Open = nil, false, slices.Clone(s.Open)
	for i := range s.Open {
		s.Open[i].Abandoned = true
	}
	return s
}

// Restart delivers the jobs again that have not ended, unless they have NoRetry.
func (p process) Restart(_ model.ID, _ []model.ID, _ int, s state) (state, []envelope) {
	closing := p.w.closeConnections(s.History)
	s.Crashes, s.Jobs = s.Crashes+1, slices.Clone(s.Jobs)
	for i, j := range s.Jobs {
		if j.Runs && p.w.Jobs[j.Job-1].NoRetry {
			s.Jobs[i] = progress{Attempt: j.Attempt, Ended: "lost in a crash"}
		} else if j.Runs {
			s.Jobs[i] = progress{Attempt: j.Next()}
		}
	}
	s, sent := p.start(s)
	return s, slices.Concat(closing, sent)
}

// Present returns the calls of each job, with their results.
func (p process) Present(s state) any {
	jobs := map[string][]string{}
	for _, j := range s.Jobs {
		if j.Ended != "" {
			jobs[p.w.title(j.Attempt)] = []string{j.Ended}
		}
	}
	for _, in := range s.Inputs {
		if title := p.w.title(in.Attempt); in.N > 0 {
			jobs[title] = append(jobs[title], in.Call+": "+in.Answer.Text)
		}
	}
	for _, o := range s.Open {
		if title := p.w.title(o.Attempt); !o.Abandoned {
			jobs[title] = append(jobs[title], o.Call)
		}
	}
	return jobs
}

// Label shows the last call or the result of each job.
func (p process) Label(s state) string {
	did, texts := p.Present(s).(map[string][]string), make([]string, len(s.Jobs))
	for i, j := range s.Jobs {
		calls := append([]string{"waits"}, did[p.w.title(j.Attempt)]...)
		texts[i] = p.w.title(j.Attempt) + ": " + calls[len(calls)-1]
	}
	return "[" + strings.Join(texts, ", ") + "]"
}

// event is an action of a process.
type event struct {
	name    string
	kind    model.ActionKind
	prepare func(s state) (in replay.Input, what string, possible bool) // returns the input, and describes it
}

// maxOpen limits the open calls of a process if timeouts are allowed, because the timeout of each
// open call is an action.
const maxOpen = 12

func (p process) Actions() []model.Action[state, replay.Message] {
	var actions []model.Action[state, replay.Message]
	for _, e := range p.events() {
		if e.kind == model.Timer && p.w.Faults.Timeouts == 0 {
			continue
		}
		actions = append(actions, model.Action[state, replay.Message]{Name: e.name, Kind: e.kind, Do: func(s state) (state, []envelope, bool) {
			in, _, possible := e.prepare(s)
			if !possible {
				return s, nil, false
			}
			s, sent := p.handle(s, in)
			return s, sent, true
		}})
	}
	return actions
}

func (p process) events() []event {
	var events []event
	for i, job := range p.jobs {
		of := ""
		if len(p.jobs) > 1 {
			of = " of " + p.w.title(replay.Attempt{Job: job})
			events = append(events, event{"begin" + of, model.Step, func(s state) (replay.Input, string, bool) {
				j := s.Jobs[i]
				return j.Attempt.Delivery(), "begins", !j.Runs && j.Ended == ""
			}})
		}
		events = append(events, event{"acknowledgement lost" + of, model.Timer, func(s state) (replay.Input, string, bool) {
			j := s.Jobs[i]
			return j.Next().Delivery(), "starts again, since its acknowledgement was lost", j.Ended != "" && !p.w.Jobs[job-1].NoRetry
		}})
	}
	for k := range maxOpen {
		name := "timeout"
		if k > 0 {
			name = fmt.Sprint("timeout of open call ", k+1)
		}
		events = append(events, event{name, model.Timer, func(s state) (in replay.Input, what string, possible bool) {
			if k >= len(s.Open) || s.Open[k].Abandoned {
				return in, "", false
			}
			o := s.Open[k]
			return replay.Input{CallID: o.CallID, Call: o.Call, Answer: replay.Answer{Text: "no answer comes in time", TimedOut: true}}, o.Call + ": no answer comes in time", true
		}})
	}
	return events
}
