package threads

import (
	"fmt"
	"slices"
)

// Outcome is what the executions of a program reach.
type Outcome struct {
	Cells     map[int]bool // all values of the cell
	Ends      map[End]bool // all threads have ended
	Deadlocks map[End]bool // some are blocked for good
}

// End is a state in which nothing can happen.
type End struct {
	Cell int
	Logs [MaxThreads]string
}

// NewOutcome returns the outcome of no execution.
func NewOutcome() Outcome { return Outcome{map[int]bool{}, map[End]bool{}, map[End]bool{}} }

// Log adds the result of a statement to the log of a thread.
func Log(log string, result int) string { return fmt.Sprintf("%s%d;", log, result) }

// Interpret tries all interleavings of a program.
func Interpret(p Program) Outcome {
	o := NewOutcome()
	seen := map[state]bool{}
	var visit func(s state)
	visit = func(s state) {
		if seen[s] {
			return
		}
		seen[s] = true
		o.Cells[s.cell] = true
		var successors []state
		end := End{Cell: s.cell}
		ends := o.Ends
		for i := range p.Threads {
			end.Logs[i] = s.threads[i].log
			if _, ok := s.next(i); ok {
				successors = append(successors, s.steps(i)...)
				ends = o.Deadlocks
			}
		}
		if successors == nil {
			ends[end] = true
		}
		for _, next := range successors {
			visit(next)
		}
	}
	visit(state{Program: &p})
	return o
}

// state is a value: its methods return changed copies.
type state struct {
	*Program
	cell      int
	processes [MaxThreads]memory
	threads   [MaxThreads]thread
}

type memory struct {
	held     [Locks]int // a Writer counts from when it waits for the readers
	variable int
	number   int
	channels [2]channel
	dones    int
}

type channel struct {
	buffer string // a rune for each value
	closed bool
}

type thread struct {
	pc, last int
	log      string
	held     [Locks]int
	pending  bool // it is a writer that waits for the readers, and blocks new ones
}

// next returns the next statement of a thread whose condition holds, as its index.
func (s state) next(i int) (pc int, ok bool) {
	code := s.Threads[i].Code
	for pc := s.threads[i].pc; pc < len(code); pc++ {
		if code[pc].When.Holds(s.threads[i].last) {
			return pc, true
		}
	}
	return 0, false
}

// statement returns the next statement of a thread, or the zero Statement.
func (s state) statement(i int) Statement {
	pc, ok := s.next(i)
	if !ok {
		return Statement{}
	}
	return s.Threads[i].Code[pc]
}

func (s state) process(i int) int { return s.Process(s.Threads[i].Job) }

// finish ends the statement of a thread.
func (s state) finish(i, result int) state {
	pc, _ := s.next(i)
	t := &s.threads[i]
	t.pc = pc + 1
	t.last = result
	t.log = Log(t.log, result)
	return s
}

// steps returns the states after a step of a thread. There are none if it is blocked.
func (s state) steps(i int) []state {
	st := s.statement(i)
	m, t := &s.processes[s.process(i)], &s.threads[i]
	result := 0
	switch st.Op {
	case Lock, TryLock:
		return s.lock(i, st)
	case Select, TrySelect:
		return s.communicate(i, st)
	case Range, IntN:
		return s.choose(i, st)
	case Unlock:
		if t.held[st.Arg] > 0 {
			t.held[st.Arg]--
			m.held[st.Arg]--
		}
	case Guarded:
		if t.held[FirstMutex] > 0 {
			result = m.variable
			m.variable = st.Arg
		}
	case Load:
		result = m.number
	case Swap:
		result = m.number
		m.number = st.Arg
	case Add:
		m.number += st.Arg
		result = m.number
	case Close:
		if m.channels[st.Arg].closed {
			result = Panicked
		}
		m.channels[st.Arg].closed = true
	case Len:
		result = len(m.channels[st.Arg].buffer)
	case Done:
		m.dones++
	case Wait:
		if m.dones < s.Dones(s.process(i)) {
			return nil
		}
	case Get:
		result = s.cell
	case Mix:
		result = s.cell
		s.cell = Mixed(s.cell, st.Arg)
	}
	return []state{s.finish(i, result)}
}

func (s state) lock(i int, st Statement) []state {
	m, t := &s.processes[s.process(i)], &s.threads[i]
	isFree := m.held[st.Arg] == 0
	switch st.Arg {
	case Reader:
		isFree = m.held[Writer] == 0
	case Writer:
		isFree = (isFree || t.pending) && m.held[Reader] == 0
	}
	switch {
	case isFree:
		if !t.pending {
			m.held[st.Arg]++
		}
		t.pending = false
		t.held[st.Arg]++
		if st.Op == TryLock {
			return []state{s.finish(i, 1)}
		}
		return []state{s.finish(i, 0)}
	case st.Op == TryLock:
		return []state{s.finish(i, 0)}
	case st.Arg == Writer && m.held[Writer] == 0:
		m.held[Writer]++
		t.pending = true
		return []state{s}
	}
	return nil
}

func (s state) choose(i int, st Statement) (all []state) {
	for first := range st.Arg {
		if st.Op == IntN {
			all = append(all, s.finish(i, first))
			continue
		}
		for second := range st.Arg {
			if second != first {
				all = append(all, s.finish(i, 10*first+second))
			}
		}
	}
	return all
}

func (s state) communicate(i int, st Statement) (all []state) {
	for _, c := range st.Cases {
		all = append(all, s.alone(i, c, st.Arg)...)
	}
	if all == nil && st.Op == TrySelect { // a partner can always be a little too late
		all = append(all, s.finish(i, 0))
	}
	for _, c := range st.Cases {
		all = append(all, s.meet(i, c)...)
	}
	return all
}

// alone returns the state after a case that needs no partner, if it is ready.
func (s state) alone(i int, c Case, value int) []state {
	ch := &s.processes[s.process(i)].channels[c.Channel]
	result := c.Result(0)
	switch {
	case c.Sends && ch.closed:
		result = Panicked
	case c.Sends && len(ch.buffer) < s.Capacities[c.Channel]:
		ch.buffer += string(rune(value))
	case !c.Sends && ch.buffer != "":
		result = c.Result(int(ch.buffer[0]))
		ch.buffer = ch.buffer[1:]
	case !ch.closed:
		return nil
	}
	return []state{s.finish(i, result)}
}

// canWait reports whether a thread can be waiting in a communication. It does not begin to wait while a case is ready.
func (s state) canWait(i int) bool {
	st := s.statement(i)
	return st.Op == Select && !slices.ContainsFunc(st.Cases, func(c Case) bool { return s.alone(i, c, st.Arg) != nil })
}

// meet returns the states after a case on an unbuffered channel, for each thread that can wait for it.
func (s state) meet(i int, c Case) (all []state) {
	if s.Capacities[c.Channel] > 0 || s.processes[s.process(i)].channels[c.Channel].closed {
		return nil
	}
	for k := range s.Threads {
		partner := s.statement(k)
		if k == i || s.process(k) != s.process(i) || !s.canWait(k) {
			continue
		}
		for _, other := range partner.Cases {
			if other.Channel == c.Channel && other.Sends != c.Sends {
				all = append(all, s.finish(i, c.Result(partner.Arg)).finish(k, other.Result(s.statement(i).Arg)))
			}
		}
	}
	return all
}
