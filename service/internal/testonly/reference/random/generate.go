package random

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/testonly/reference"
)

// Small returns a program with one or two jobs, and mostly one fault.
func Small(seed uint64) Program {
	g := newGenerator(seed, 45)
	switch n := g.IntN(100); {
	case n < 40:
		return g.program(1, 3, pick(g, 1, 1, 1, 2), 0)
	case n < 58:
		return g.program(2, 2, 1, 100)
	case n < 75:
		return g.program(2, 2, 0, 0)
	}
	return g.program(2, 1, 1, 0)
}

// Medium returns a program with two concurrent jobs and one fault. Most have no time, so all shortcuts apply.
func Medium(seed uint64) Program {
	g := newGenerator(seed, 10)
	g.mixes = pick(g, 0, 70)
	return g.program(2, pick(g, 1, 2), 1, 0)
}

// Large returns a program with two or three jobs, and two faults.
func Large(seed uint64) Program {
	g := newGenerator(seed, 25)
	if g.percent(50) { // few others can be searched without any shortcut
		g.noRetry = 80
		return g.program(2, 1, 2, 15)
	}
	jobs := pick(g, 2, 2, 2, 3)
	return g.program(jobs, 4-jobs, 2, 15)
}

// Rich returns a program for single executions: with up to three jobs, many features and four faults. Properties read its results.
func Rich(seed uint64) Program {
	g := newGenerator(seed, 70)
	g.queues = 35
	p := g.program(pick(g, 1, 2, 2, 3), 3, 4, 15)
	p.Results = true
	if g.percent(6) {
		g.failInNew(&p)
	}
	return p
}

// failInNew gives a program a New that fails with its call. If it has one process, it can also fail because it has run before.
func (g *generator) failInNew(p *Program) {
	s := g.call(get)
	if p.OneProcess || len(p.jobs) == 1 && p.jobs[0].Times == 1 {
		s = g.call(pick(g, claim, lease))
	}
	s.checked = true
	p.codes[0] = []statement{s}
	p.NewCanFail = true
}

// generator makes deterministic programs: goroutines that can run at the same instant share no memory.
type generator struct {
	*rand.Rand
	sites int

	// Each program has only some features, because most of them turn a shortcut off.
	timers, clock, memory, goroutines  bool
	commands, sessions, onTime, errors bool
	noRetry                            int // percent of the jobs
	queues                             int // percent of the programs
	mixes, inexact                     int // percent of the calls
}

func newGenerator(seed uint64, timedPercent int) *generator {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, uint64(timedPercent)))}
	if g.percent(timedPercent) {
		g.timers = g.percent(65)
		g.clock = !g.timers || g.percent(30)
	}
	g.memory = g.percent(35)
	g.goroutines = g.percent(30)
	g.inexact = pick(g, 0, 40, 80)
	g.mixes = pick(g, 0, 0, 70)
	g.noRetry = 25
	g.queues = 17
	g.commands = g.percent(timedPercent)
	g.sessions = g.commands && g.percent(45)
	g.onTime = g.commands && !g.sessions && g.percent(45)
	return g
}

func (g *generator) percent(n int) bool { return g.IntN(100) < n }

func pick[T any](g *generator, from ...T) T { return from[g.IntN(len(from))] }

func (g *generator) program(jobs, maxPhrases, faults, afterPercent int) Program {
	p := Program{Settings: g.settings(faults), codes: [][]statement{nil}}
	p.OneProcess = jobs > 1 && g.percent(25)
	if p.OneProcess && g.timers {
		g.memory = false
	}
	if g.percent(23) && (jobs == 1 || g.percent(30)) {
		p.codes[0] = pick(g, g.calls, g.spawn)()
	}
	for jobs > 0 {
		job := reference.Job{Times: 1, NoRetry: g.percent(g.noRetry), After: p.jobs != nil && g.percent(afterPercent)}
		if jobs > 1 && !g.percent(afterPercent) && g.percent(35) {
			job.Times = 2 + g.IntN(jobs-1)
		}
		var code []statement
		for range 1 + g.IntN(maxPhrases) {
			code = g.appendPhrase(code)
		}
		if g.goroutines && g.percent(50) {
			code = append(code, statement{op: join, checked: true})
		}
		switch {
		case p.Queue && p.jobs == nil:
			code = g.worker(code)
		case p.Queue && g.percent(60):
			code = append(code, g.call(publish))
		case g.percent(10): // the rules for repeats then decide how often it runs
			code = append(code, statement{op: fail})
		}
		p.jobs = append(p.jobs, job)
		p.codes = append(p.codes, code)
		jobs -= job.Times
	}
	p.NewCanFail = p.codes[0] != nil && g.percent(60)
	return p
}

func (g *generator) settings(faults int) Settings {
	s := Settings{Queue: g.percent(g.queues), Results: g.percent(30), Never: 2 + g.IntN(6), NotAtEnd: g.IntN(7)}
	for range faults {
		f := &s.Faults
		*pick(g, &f.Crashes, &f.Crashes, &f.Timeouts, &f.Timeouts, &f.Timeouts, &f.Cancels)++
	}
	s.Tick = s.Faults.Timeouts > 0 && g.percent(50)
	s.OnCrash = s.Faults.Crashes > 0 && g.percent(50)
	s.OnTime = g.onTime
	s.Errors = s.Faults.Timeouts > 0 && g.percent(50)
	s.Failures = s.Errors && s.Never%2 == 0 // another draw would change the programs of all seeds
	g.errors = s.Errors
	if s.Queue {
		s.Messages = pick(g, 1, 1, 1, 2)
	}
	return s
}

func (g *generator) worker(code []statement) []statement {
	first := g.call(receive)
	first.checked = true
	at := pick(g, 0, 0, 0, 1)
	return slices.Concat(code[:at], []statement{first}, code[at:], []statement{g.call(remove)})
}

// appendPhrase appends a call, with some statements around it.
func (g *generator) appendPhrase(code []statement) []statement {
	if g.memory && g.percent(60) {
		code = append(code, statement{op: pick(g, count, count, trade)})
		if g.timers && g.percent(40) {
			code = append(code, statement{op: expire, delay: 7777700 * time.Microsecond})
		}
	}
	if g.timers && g.percent(30) {
		code = append(code, g.sleep())
	}
	phrase := g.calls()
	if g.goroutines && g.percent(45) {
		phrase = g.spawn()
	}
	if g.sessions && g.percent(70) {
		phrase = []statement{g.session()}
	}
	if code != nil && g.percent(45) {
		phrase[0].when = pick(g, ifZero, ifZero, ifNonzero, ifNonzero, ifError, ifTimeout)
	}
	if phrase[0].when == ifError || phrase[0].when == ifTimeout {
		code[len(code)-1].checked = false
	}
	code = append(code, phrase...)
	if g.errors && g.percent(60) {
		code[len(code)-1].checked = false
		code = append(code, pick(g, g.call(mix), statement{op: stop}, statement{op: stop}))
		code[len(code)-1].when = ifBusy
	}
	if g.clock && g.percent(40) {
		code = append(code, statement{op: age, delay: pick(g, 777*time.Millisecond, 43*time.Second, 3*time.Hour+time.Second/7)})
	}
	if g.percent(15) {
		code = append(code, statement{when: pick(g, ifNonzero, ifNonzero, ifError), op: pick(g, stop, stop, fail, fail, fail, reject)})
	}
	return code
}

func (g *generator) sleep() statement {
	return statement{op: sleep, delay: pick(g, 50*time.Millisecond, time.Second, 10*time.Second, 20*time.Minute)}
}

func (g *generator) spawn() []statement {
	s := statement{op: spawn, detached: g.percent(50), body: g.calls()}
	if g.timers && g.percent(60) {
		s.body = slices.Insert(s.body, 0, g.sleep())
	}
	return []statement{s}
}

// calls returns a call of a cell, mostly after the one that it needs.
func (g *generator) calls() []statement {
	o := pick(g, get, get, get, set, set, put, put, put, add, add, add, claim, promote, promote, swap, swap, await)
	switch {
	case g.commands && g.percent(65):
		return g.command()
	case g.clock && g.percent(35):
		o = pick(g, stamp, stamp, lease, lease, renew)
	case g.percent(g.mixes):
		o = mix
	case g.percent(g.inexact / 4):
		o = peek
	}
	s := g.call(o)
	first, needed := map[op]op{swap: get, renew: lease}[o]
	if !needed || g.percent(30) {
		return []statement{s}
	}
	before := g.call(first)
	before.cell = s.cell
	return []statement{before, s}
}

func (g *generator) call(o op) statement {
	g.sites++
	s := statement{site: g.sites, op: o, cell: pick(g, 0, 0, 1), n: pick(g, 1, 1, 2), detached: g.percent(50), checked: g.percent(70)}
	s.exact = o == publish || o == receive || o == remove || o != peek && o != lease && o != renew && !g.percent(g.inexact)
	s.command = g.commands && s.exact && o != publish && o != receive && o != remove && g.percent(60)
	if g.timers && g.percent(30) {
		s.delay = pick(g, 300*time.Millisecond, 5*time.Second, 10*time.Minute)
	}
	return s
}
