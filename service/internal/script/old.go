package script

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/trace"
)

// In release v0.1.0, each fake and then each process was an agent, and calls and answers were messages. Jobs began and ended, and time
// passed, without a move. This file reads such a path as events, and executes them under today's rules.

// IsOld reports whether a path of a service is an old one. Today a service is a single agent.
func IsOld(p trace.Path) bool {
	if p.Setting != nil {
		return p.Setting.Agents > 1
	}
	return slices.ContainsFunc(p.Steps, func(s trace.Step) bool { return !strings.HasSuffix(s.Label, " 1") })
}

// event is a move of an old path.
type event struct {
	kind  kind
	agent int    // from 0: the fakes, then the processes
	text  string // the name of a job or of a tick; of a call, as in process.Operation
	nth   int    // of a timeout: the index among the open calls of the process

	// Of a request or an answer. A list of labels has no id, and no text.
	fake   int
	method string
	id     *callID
}

type kind int

const (
	unknown kind = iota
	request      // a call reaches its fake
	answer
	closed // a fake learns of a crash
	crash
	timeout
	begin
	loseAck
	tick
)

// callID identifies a call in its process.
type callID struct {
	job int // index in the test; -1: New
	try int // from 0
	n   int // in the attempt, from 1
}

func (a callID) compare(b callID) int { return cmp.Or(a.job-b.job, a.try-b.try, a.n-b.n) }

const quoted = `("(?:[^"\\]|\\.)*")`

var (
	messageLabel = regexp.MustCompile(`(?s)^\{(.*?);(\d+)->(\d+)[;}]`)
	actionLabel  = regexp.MustCompile(`(?s)^(.*) (\d+)$`)
	actionName   = regexp.MustCompile(`(?s)^(Restart|timeout|begin|acknowledgement lost)(?: of (.*))?$`)
	messageBody  = regexp.MustCompile(`^Message\{CallID: \{Attempt: \{Job: (\d+), Try: (\d+)\}, N: (\d+)\}, ` +
		`CallText: \{Fake: ` + quoted + `, Name: ` + quoted + `, Args: ` + quoted)
)

// parse reads a step of a test with so many fakes and processes.
func parse(step trace.Step, fakes, processes int) event {
	var e event
	if m := messageLabel.FindStringSubmatch(step.Label); m != nil {
		e = parseMessage(m[1], number(m[2])-1, number(m[3])-1, step.Body)
	} else if m := actionLabel.FindStringSubmatch(step.Label); m != nil {
		e = parseAction(m[1], number(m[2])-1, fakes)
	}
	if e.agent < 0 || e.agent >= fakes+processes || e.agent < fakes != (e.kind == tick) {
		return event{}
	}
	return e
}

func parseMessage(name string, from, to int, body string) event {
	e := event{kind: request, agent: from, fake: to, method: name}
	if from < to {
		e = event{kind: answer, agent: to, fake: from, method: strings.TrimPrefix(name, "answer to ")}
	}
	if name == "connection closed" {
		e.kind = closed
	}
	if m := messageBody.FindStringSubmatch(body); m != nil {
		e.id = &callID{number(m[1]) - 1, number(m[2]), number(m[3])}
		e.method = unquote(m[5])
		e.text = strings.TrimSpace(unquote(m[4]) + "." + e.method + " " + unquote(m[6]))
	}
	return e
}

func parseAction(name string, agent, fakes int) event {
	if agent < fakes {
		return event{kind: tick, agent: agent, text: name}
	}
	m := actionName.FindStringSubmatch(name)
	if m == nil {
		return event{}
	}
	kinds := map[string]kind{"Restart": crash, "timeout": timeout, "begin": begin, "acknowledgement lost": loseAck}
	return event{kind: kinds[m[1]], agent: agent, text: m[2], nth: max(number(strings.TrimPrefix(m[2], "open call ")), 1) - 1}
}

// isTick reports whether an old name can mean a tick. Caches and queues had one tick, for their first entry,
// where they now have one for each.
func isTick(old, name string) bool {
	return old == name ||
		old == "evicts its first entry" && strings.HasPrefix(name, "evicts ") ||
		old == "makes a message visible again" && strings.HasSuffix(name, " visible again")
}

// number and unquote ignore errors: their result then matches nothing.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func unquote(text string) string {
	text, _ = strconv.Unquote(text)
	return text
}

// oldPath is an old path under today's rules.
type oldPath struct {
	Moves []rules.Move
	Steps []int // for each move, the number of steps of the path that have begun by then
	Made  int   // the number of steps before the first that the rules exclude
}

// maxUnwritten limits the moves in a row for which a path has no step.
const maxUnwritten = 2000

// followOld executes a path as far as the rules allow. After the whole path, it continues without faults to the
// end of the test, as the workers of queues did.
func followOld(r *bounds.Rules, path []trace.Step) oldPath {
	host := r.Table.Host
	f := &oldFollower{rules: r, state: r.Start(), calls: make([][]*oldCall, len(host.Jobs)), tries: map[int]int{}, sent: map[[2]int]int{}}
	for _, step := range path {
		f.events = append(f.events, parse(step, len(host.Fakes), len(host.Jobs)))
	}
	f.addCalls()
	f.repeat(f.isImmediate)
	for _, e := range f.events {
		f.begun++
		possible := f.follow(e)
		if !possible {
			return f.oldPath
		}
		f.Made++
		f.repeat(f.isImmediate)
	}
	f.repeat(func(m rules.Move) bool { return !m.Kind.IsFault() && !f.state.Pause.Over })
	return f.oldPath
}

type oldFollower struct {
	oldPath
	rules  *bounds.Rules
	state  *rules.State
	events []event
	begun  int            // events
	calls  [][]*oldCall   // of each process, sorted by id
	tries  map[int]int    // the number of attempts at each job
	sent   map[[2]int]int // by process and job: the number of calls of the last attempt
}

// oldCall is a call whose answer the path has not delivered yet.
type oldCall struct {
	*process.Call
	id      callID
	arrived bool // the path has delivered it to its fake
	closed  bool // its caller no longer waits
	stray   int  // its number, if it has become one; otherwise -1
}

func (f *oldFollower) processOf(e event) int { return e.agent - len(f.state.Data) }

// follow makes the move of an event, after those that must come first. It reports whether that is possible.
func (f *oldFollower) follow(e event) bool {
	prepares := func(m rules.Move) bool {
		return m.Kind == rules.Wait || m.Kind == rules.Return && m.Call == rules.All || begins(m) && m.Process == f.processOf(e) && (e.id == nil || e.id.job == m.Job)
	}
	for range maxUnwritten {
		done := f.try(e)
		if done || e.kind == unknown {
			return done
		}
		moved := f.move(prepares)
		if !moved {
			break
		}
		f.repeat(f.isImmediate)
	}
	return false
}

func begins(m rules.Move) bool { return m.Kind == rules.Begin || m.Kind == rules.Repeat }

// try makes the move of an event, if it is possible now.
func (f *oldFollower) try(e event) (done bool) {
	p := f.processOf(e)
	switch e.kind {
	case request, answer:
		return f.deliver(e)
	case closed: // today this is a part of the crash
		return true
	}
	return f.move(func(m rules.Move) bool {
		switch e.kind {
		case crash:
			return m.Kind == rules.Crash && m.Process == p
		case timeout:
			return m.Kind == rules.Timeout && e.nth < len(f.calls[p]) && f.callOf(m) == f.calls[p][e.nth]
		case begin:
			return begins(m) && f.concerns(e, m.Job)
		case loseAck:
			return m.Kind == rules.LoseAck && f.concerns(e, m.Job)
		case tick:
			return m.Kind == rules.Tick && m.Fake == e.agent && isTick(e.text, f.rules.Ticks(f.state, m.Fake)[m.Choice].Name)
		}
		return false
	})
}

// concerns reports whether a begin or a loseAck is that of a job.
func (f *oldFollower) concerns(e event, job int) bool {
	spec := f.rules.Jobs[job]
	return spec.Process == f.processOf(e) && (e.text == "" || e.text == spec.Name)
}

// deliver delivers a request or an answer. A request takes effect as soon as it can: see isImmediate.
func (f *oldFollower) deliver(e event) (done bool) {
	c := f.find(e)
	if c == nil {
		return false
	}
	if e.kind == request {
		c.arrived = true
		return true
	}
	f.move(func(m rules.Move) bool { return m.Kind == rules.Answer && f.callOf(m) == c })
	if c.closed {
		p := f.processOf(e)
		f.calls[p] = slices.DeleteFunc(f.calls[p], func(other *oldCall) bool { return other == c })
	}
	return c.closed
}

// find returns the call of a request or an answer, or nil. Its arguments can differ, because times and random
// numbers do; and so can its number, if goroutines call at once.
func (f *oldFollower) find(e event) *oldCall {
	var best *oldCall
	most := -1
	for _, c := range f.calls[f.processOf(e)] {
		if c.Fake != e.fake || c.Method != e.method || c.arrived != (e.kind == answer) || e.id != nil && (c.id.job != e.id.job || c.id.try != e.id.try) {
			continue
		}
		likeness := 0
		if c.Text == e.text {
			likeness += 2
		}
		if e.id != nil && c.id == *e.id || e.id == nil && !c.closed {
			likeness++
		}
		if likeness > most {
			best, most = c, likeness
		}
	}
	return best
}

// isImmediate reports whether a move happened without a step of its own.
func (f *oldFollower) isImmediate(m rules.Move) bool {
	switch m.Kind {
	case rules.Begin, rules.Repeat: // further turns of a worker came after the path
		return len(f.state.Processes) == len(f.state.Jobs) && f.state.Jobs[m.Job].Phase != rules.Done
	case rules.Effect:
		return f.callOf(m).arrived
	case rules.Land:
		return slices.ContainsFunc(slices.Concat(f.calls...), func(c *oldCall) bool { return c.stray == m.Call && c.arrived })
	case rules.End:
		return !f.losesAck(m.Job)
	}
	return m.Kind == rules.GiveUp
}

// losesAck reports whether the rest of the path loses the acknowledgement of a job's current attempt.
func (f *oldFollower) losesAck(job int) bool {
	for _, e := range f.events[f.Made:] {
		if e.id != nil && e.id.job == job && e.id.try >= f.tries[job] {
			return false
		}
		if e.kind == loseAck && f.concerns(e, job) {
			return true
		}
	}
	return false
}

// repeat makes wanted moves until there is none.
func (f *oldFollower) repeat(wanted func(rules.Move) bool) {
	moved := true
	for n := 0; moved && n < maxUnwritten; n++ {
		moved = f.move(wanted)
	}
}

// move makes the first possible move that is wanted, if there is one.
func (f *oldFollower) move(wanted func(rules.Move) bool) (moved bool) {
	moves := f.rules.Moves(nil, f.state)
	i := slices.IndexFunc(moves, wanted)
	if i < 0 {
		return false
	}
	m := moves[i]
	next := f.rules.Apply(f.state, m)
	switch m.Kind {
	case rules.Begin, rules.Repeat:
		f.tries[m.Job]++
		f.sent[[2]int{m.Process, m.Job}] = 0
	case rules.Answer, rules.Timeout, rules.GiveUp:
		f.close(next, f.callOf(m))
	case rules.Crash:
		f.close(next, f.calls[m.Process]...)
	}
	f.state = next
	f.addCalls()
	f.Moves = append(f.Moves, m)
	f.Steps = append(f.Steps, f.begun)
	return true
}

func (f *oldFollower) close(next *rules.State, calls ...*oldCall) {
	for _, c := range calls {
		for _, s := range next.Strays {
			if !c.closed && s.Call == c.Call && s.Number >= f.state.Abandoned {
				c.stray = s.Number
			}
		}
		c.closed = true
	}
}

// addCalls numbers the new calls of the state.
func (f *oldFollower) addCalls() {
	for i, p := range f.state.Processes {
		for _, o := range p.Calls {
			if f.open(i, o.Call) != nil {
				continue
			}
			job := f.rules.JobOf(i, o.Call)
			f.sent[[2]int{i, job}]++
			id := callID{job, max(f.tries[job]-1, 0), f.sent[[2]int{i, job}]}
			f.calls[i] = append(f.calls[i], &oldCall{Call: o.Call, id: id, stray: -1})
		}
		slices.SortStableFunc(f.calls[i], func(a, b *oldCall) int { return a.id.compare(b.id) })
	}
}

func (f *oldFollower) callOf(m rules.Move) *oldCall { return f.open(m.Process, f.state.Call(m).Call) }

func (f *oldFollower) open(i int, wanted *process.Call) *oldCall {
	for _, c := range f.calls[i] {
		if c.Call == wanted && !c.closed {
			return c
		}
	}
	return nil
}
