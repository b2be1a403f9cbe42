package threads

import (
	"math/rand/v2"
	"slices"
)

// Generate returns a program with two to four threads, and about so many statements.
func Generate(seed uint64, statements int) Program {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, 0))}
	// A program has few kinds of phrases, so that its threads meet.
	for range pick(g, 1, 2, 2, 3) {
		g.kinds = append(g.kinds, pick(g, g.mutex, g.mutex, g.rwMutex, g.rwMutex, g.atomic, g.channel, g.channel, g.channel, g.waitGroup, g.chance, g.call))
	}
	if g.percent(12) { // every order of these shows, so each missing preemption does
		g.kinds = []func() []Statement{g.change, g.change, g.call}
	}
	p := Program{OneProcess: g.percent(80), Capacities: [2]int{pick(g, 0, 0, 1, 2), pick(g, 0, 1)}}
	jobs := pick(g, []int{0, 1}, []int{0, 1}, []int{0, 1}, []int{0, 0}, []int{0, 0}, []int{0, 1, 2}, []int{0, 0, 0}, []int{0, 0, 1})
	if !p.OneProcess {
		jobs = pick(g, []int{0, 0, 1}, []int{0, 0, 1}, []int{0, 1, 1}, []int{0, 0, 1, 1})
		g.kinds = append(g.kinds, g.call)
	}
	for _, job := range jobs {
		var code []Statement
		for len(code) < max(statements/len(jobs), 1) {
			code = append(code, g.phrase(code != nil)...)
		}
		p.Threads = append(p.Threads, Thread{job, code})
	}
	return p
}

type generator struct {
	*rand.Rand
	kinds []func() []Statement
	depth int // of critical sections
}

func (g *generator) percent(n int) bool { return g.IntN(100) < n }

func pick[T any](g *generator, from ...T) T { return from[g.IntN(len(from))] }

func (g *generator) value() int { return 1 + g.IntN(3) }

func (g *generator) phrase(canBranch bool) []Statement {
	code := pick(g, g.kinds...)()
	if canBranch && code[0].Op != Done && g.percent(25) {
		code[0].When = pick(g, IfZero, IfNonzero)
	}
	return code
}

func (g *generator) mutex() []Statement {
	lock := pick(g, FirstMutex, FirstMutex, SecondMutex)
	if lock == FirstMutex && g.percent(60) {
		return g.section(lock, Statement{Op: Guarded, Arg: g.value()})
	}
	return g.section(lock)
}

func (g *generator) rwMutex() []Statement { return g.section(pick(g, Writer, Reader)) }

func (g *generator) section(lock int, body ...Statement) []Statement {
	g.depth++
	defer func() { g.depth-- }()
	switch {
	case g.depth == 1 && g.percent(35):
		body = append(body, g.phrase(true)...)
	case body == nil && g.percent(60):
		body = g.atomic()
	}
	return slices.Concat([]Statement{{Op: pick(g, Lock, Lock, TryLock), Arg: lock}}, body, []Statement{{Op: Unlock, Arg: lock}})
}

func (g *generator) atomic() []Statement {
	return []Statement{{Op: pick(g, Load, Swap, Add), Arg: g.value()}}
}

func (g *generator) change() []Statement { return []Statement{{Op: Add, Arg: g.value()}} }

func (g *generator) channel() []Statement {
	channel := pick(g, 0, 0, 0, 1)
	if g.percent(25) {
		return []Statement{{Op: pick(g, Close, Close, Len), Arg: channel}}
	}
	s := Statement{Op: pick(g, Select, Select, TrySelect), Arg: g.value(), Cases: []Case{{channel, g.percent(50)}}}
	other := Case{g.IntN(2), g.percent(50)}
	if other != s.Cases[0] && g.percent(60) {
		s.Cases = append(s.Cases, other)
	}
	return []Statement{s}
}

func (g *generator) waitGroup() []Statement {
	return append(pick(g, nil, g.atomic()), Statement{Op: pick(g, Done, Done, Wait)})
}

func (g *generator) chance() []Statement {
	return append([]Statement{{Op: pick(g, Range, IntN), Arg: pick(g, 2, 2, 3)}}, Statement{When: IfNonzero, Op: Add, Arg: 1})
}

func (g *generator) call() []Statement {
	code := []Statement{{Op: pick(g, Get, Mix, Mix), Arg: g.value()}}
	if g.percent(40) { // the answer can then come between two switch points of another thread
		return append(code, g.change()...)
	}
	return code
}

// Features reports for each feature whether the program has it.
func (p Program) Features() map[string]bool {
	var all []Statement
	for _, t := range p.Threads {
		all = append(all, t.Code...)
	}
	some := func(f func(s Statement) bool) bool { return slices.ContainsFunc(all, f) }
	buffers := func(s Statement) bool { return p.Capacities[s.Cases[0].Channel] > 0 }
	features := map[string]bool{
		"Mutex":               some(func(s Statement) bool { return s.Op == Unlock && s.Arg < Writer }),
		"RWMutex":             some(func(s Statement) bool { return s.Op == Unlock && s.Arg >= Writer }),
		"buffered channel":    some(func(s Statement) bool { return s.Cases != nil && buffers(s) }),
		"unbuffered channel":  some(func(s Statement) bool { return s.Cases != nil && !buffers(s) }),
		"select of two cases": some(func(s Statement) bool { return s.Op == Select && len(s.Cases) > 1 }),
		"goroutines of a job": p.Threads[len(p.Threads)-1].Job < len(p.Threads)-1,
		"several processes":   !p.OneProcess,
	}
	for _, op := range []Op{TryLock, Add, TrySelect, Close, Wait, Range, IntN, Mix} {
		features[string(op)] = some(func(s Statement) bool { return s.Op == op })
	}
	return features
}
