package search

import (
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A process can learn two things without anyone seeing it: the time, and through the function of a call,
// all data of a fake. Paths that differ only in these can be far too many. What the process remembers of
// them is then probed with a sample, and the verdict says so.
//
// A sample has every shape (shape.go) with every input that can follow it, and so every combination of answers.
// Besides, it varies one input at a time:
//
//   - each data that a function has seen is followed to every later call;
//   - with a clock, each input of each shape has every age that it can have, by rungs, and several values; and each
//     delay between two inputs is followed to every later one.
//
// If that is too much with a clock, only the second is done, and only for each outline.
//
// A difference that a sample finds keeps the histories apart, so the search is exact there.

// thoroughness is which paths a plan has.
type thoroughness uint8

const (
	allPaths thoroughness = iota
	byShapes
	byOutlines
)

// filter decides which paths of a plan are continued.
type filter struct {
	rules        *rules.Rules
	thoroughness thoroughness
	shaper       *shaper
	inputs       []shaped // the edges of the current path that are a part of its shape; without a sample, all that a process can notice
	varied       []shaped // those whose times are varied: all, or those of its outline
	folds        bool     // some path has had an answer or a choice that is no part of its shape

	shapes   numbering[shapeStep] // 0 is the empty one
	outlines numbering[shapeStep] // of varied
	visited  map[visit]bool
	tried    map[shapeStep]bool
	trials   map[trial]int
	followed map[effectAt]bool
	coverage map[int][]coverage // of each input of an outline
}

// shapeStep is a shape or an outline with one more input.
type shapeStep struct{ before, input int }

type effectAt struct {
	effect *history.Node
	at     visit // without a shape and an outline
}

// coverage is what has been planned for an input of an outline.
type coverage struct {
	ages   uint64
	delays uint64 // since the input before
	values []process.Input
}

func newFilter(r *rules.Rules, t thoroughness) filter {
	return filter{
		rules: r, thoroughness: t, shaper: newShaper(r.Clock == rules.NoClock),
		shapes: numbering[shapeStep]{}, outlines: numbering[shapeStep]{}, visited: map[visit]bool{},
		tried: map[shapeStep]bool{}, trials: map[trial]int{}, followed: map[effectAt]bool{}, coverage: map[int][]coverage{},
	}
}

func (f *filter) samples() bool { return f.thoroughness != allPaths }

// extent is with which edges of its class a path is continued.
type extent uint8

const (
	noEdges  extent = iota
	fewEdges        // of those in which a function runs, one for each result
	allEdges
)

// result is what an edge in which a function runs shows, besides data.
type result struct {
	call    *process.Call
	answer  *fake.Answer
	level   int
	changes bool
}

func resultOf(e *history.Node, level int) result {
	return result{e.Input.Call, e.Effect.Answer, level, e.Effect.Data != e.Input.Data}
}

// enter adds an edge to the shape of a visit, and returns how far the path must be continued. matters reports
// whether the path must be run up to here even if none of its continuations must.
func (f *filter) enter(e *history.Node, v *visit) (further extent, matters bool) {
	hasClock := f.rules.Clock != rules.NoClock
	if !hasClock && !f.samples() {
		return allEdges, true
	}
	in := f.describe(e)
	matters = !hasClock || !f.samples() || f.isUntried(*v, in)
	if len(v.class.Children) == 0 {
		return noEdges, matters
	}
	f.extend(v, in)
	at := *v
	if f.thoroughness == byShapes && e.Input.Kind == process.Effect {
		at.class = e.Parent // the classes after it differ only in data
	}
	isNew := !f.visited[at]
	f.visited[at] = true
	covers := f.cover(*v, e.Now)
	switch {
	case isNew:
		return allEdges, matters || covers
	case covers:
		return fewEdges, true
	}
	return noEdges, matters
}

func (f *filter) describe(e *history.Node) shaped {
	if !f.samples() {
		return f.shaper.whole(e)
	}
	in := f.shaper.sampled(e)
	if f.thoroughness == byShapes {
		in.outline = in.shape
	}
	return in
}

// extend adds an input to the shape and the outline of a visit, if it is a part of them.
func (f *filter) extend(v *visit, in shaped) {
	if in.Quiet { // a process cannot tell where the clock has stopped while it slept
		return
	}
	if f.samples() && in.repeatsTurn(f.inputs, roleInShape) {
		f.folds = f.folds || in.Input.Call != nil || in.Input.Kind == process.Choose
		return
	}
	v.shape = f.shapes.of(shapeStep{v.shape, in.shape})
	f.inputs = append(f.inputs, in)
	isVaried := f.thoroughness == byShapes || f.thoroughness == byOutlines && !in.repeatsTurn(f.varied, roleInOutline)
	if isVaried && f.rules.Clock != rules.NoClock {
		v.outline = f.outlines.of(shapeStep{v.outline, in.outline})
		f.varied = append(f.varied, in)
	}
}

// isUntried records that an input follows a visit. It reports whether it is the first to follow its shape, or among the
// first to follow its outline with its kind of result, after its kind of delay.
func (f *filter) isUntried(v visit, in shaped) bool {
	const tries = 2
	key := trial{step: shapeStep{v.outline, in.outline}, quiet: in.Quiet, changes: in.Effect.Data != in.Input.Data}
	if len(f.varied) > 0 {
		key.age = f.age(max(in.Now, in.Input.Time) - f.varied[len(f.varied)-1].Now)
	}
	for i := 1; i < len(f.varied); i++ {
		if f.varied[i].Now > f.varied[i-1].Now {
			key.lastDelay = i
		}
	}
	f.trials[key]++
	step := shapeStep{v.shape, in.shape}
	isFirst := !f.tried[step]
	f.tried[step] = true
	return isFirst || f.trials[key] <= tries
}

type trial struct {
	step           shapeStep
	age            uint64
	lastDelay      int // the index of the input after it
	quiet, changes bool
}

// age returns a bit that is the same for all durations between two rungs, or two multiples of the longest.
func (f *filter) age(d time.Duration) uint64 {
	if d <= 0 {
		return 1
	}
	rung, _ := slices.BinarySearch(f.rules.Ladder, d)
	multiples := min(int(d/slices.Max(f.rules.Ladder)), 2*f.rules.MaxFaults+1)
	return 2 << min(rung+multiples, 62)
}

// cover records what the current path varies, and reports whether any of it is new.
func (f *filter) cover(v visit, now time.Duration) (isNew bool) {
	if f.thoroughness == byShapes {
		isNew = f.coverEffects(v)
	}
	if f.samples() && f.rules.Clock != rules.NoClock {
		isNew = f.coverTimes(v.outline, now) || isNew
	}
	return isNew
}

// coverEffects records the effects of the current path, and reports whether any is new for its class.
func (f *filter) coverEffects(at visit) (isNew bool) {
	at.shape = 0
	at.outline = 0
	for _, e := range f.inputs {
		if e.Input.Kind == process.Effect && !f.followed[effectAt{e.Node, at}] {
			f.followed[effectAt{e.Node, at}] = true
			isNew = true
		}
	}
	return isNew
}

// coverTimes records the ages and values of the current path, and reports whether any is new for its outline.
func (f *filter) coverTimes(outline int, now time.Duration) (isNew bool) {
	const values = 4
	if f.coverage[outline] == nil {
		f.coverage[outline] = make([]coverage, len(f.varied))
	}
	all := f.coverage[outline]
	for i, e := range f.varied {
		c := &all[i]
		age := f.age(now - e.Now)
		isNew = isNew || c.ages&age == 0
		c.ages |= age
		if i > 0 { // the process can have read the clock here, and use that only now
			delay := f.age(e.Now - f.varied[i-1].Now)
			isNew = isNew || c.delays&delay == 0
			c.delays |= delay
		}
		if e.Input.Call != nil && len(c.values) < values && !slices.Contains(c.values, e.Input) {
			c.values = append(c.values, e.Input)
			isNew = true
		}
	}
	return isNew
}
