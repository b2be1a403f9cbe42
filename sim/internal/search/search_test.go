package search

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// toy is a test whose result is a function of the plan.
type toy func(plan.Plan, *world.Result)

func (judge toy) Execute(p plan.Plan, _ world.Options) *world.Result {
	r := &world.Result{
		Shape: plan.Shape{Nodes: 3, Actions: []plan.ActionShape{{Name: "put", Times: 5}}},
		Hash:  kernel.Hash(fmt.Sprint(p)), Work: helpAfter / 10, Simulated: time.Hour, Points: []int{0, 15, 0, 5},
	}
	judge(p, r)
	return r
}

func newSearch(judge toy, executions int) *Search {
	return &Search{Test: judge, Duration: 10 * time.Second, Faults: plan.UsualFaults(), Executions: executions}
}

// climb marks how many faults of one kind follow each other closely, and fails at the seventh.
func climb(p plan.Plan, r *world.Result) {
	var last time.Duration
	for _, s := range p.Steps {
		if s.Kind == plan.Reset && (len(r.States) == 0 || s.At-last < 20*time.Millisecond) {
			last = s.At
			r.States = append(r.States, world.State{Hash: uint64(len(r.States)), At: s.At})
		}
	}
	if len(r.States) >= 7 {
		r.Property = "low"
	}
}

func TestGuidanceFindsWhatChanceMisses(t *testing.T) {
	guided, _ := newSearch(climb, 1500).Run()
	blind, _ := newSearch(func(p plan.Plan, r *world.Result) { climb(p, r); r.States = nil }, 1500).Run()
	if guided.Failure == nil || blind.Failure != nil {
		t.Fatalf("with guidance: %v; without: %v", guided.Failure, blind.Failure)
	}
	if p := guided.Failure.Plan; len(p.Steps) != 7 || p.Noise != (plan.Noise{}) {
		t.Errorf("it is shrunk to %+v", p)
	}
}

func TestPlansKeepTheirContracts(t *testing.T) {
	swept := map[string]bool{}
	var base plan.Plan
	newSearch(func(p plan.Plan, r *world.Result) {
		r.States = []world.State{{Hash: p.Seed % 5, At: 3 * time.Second}}
		var args []int
		for _, s := range p.Steps {
			if s.Kind == plan.Action {
				args = append(args, s.Arg)
			}
		}
		first := slices.IndexFunc(p.Steps, func(s plan.Step) bool { return s.At == base.Focus })
		if base.Focus > 0 && p.Seed == base.Seed && first >= 0 && p.Steps[first].After > 0 {
			s := p.Steps[first]
			swept[fmt.Sprint(s.Node, s.After, s.Kind, len(p.Steps))] = true
		}
		slices.Sort(args)
		if _, err := plan.Parse(p.File("")); err != nil || len(args) > 5 || slices.Contains(args, 0) || len(slices.Compact(slices.Clone(args))) < len(args) {
			t.Fatalf("%+v: %v", p, err)
		}
		if base.Focus == 0 {
			base = p
		}
	}, 700).Run()
	if len(swept) != 100 {
		t.Errorf("the first sweep has %d plans, want five at each of 20 points", len(swept))
	}
}

func TestStallsOfNestedLocksAreFewAndChangeNoOtherPlan(t *testing.T) {
	const executions = 400
	search := func(nestings []world.Nesting) (others []plan.Plan, all int) {
		report, _ := newSearch(func(p plan.Plan, r *world.Result) {
			r.States = []world.State{{Hash: r.Hash % 50, At: time.Second}}
			r.Nestings = nestings
			if !slices.ContainsFunc(p.Steps, func(s plan.Step) bool { return s.AtNested }) {
				others = append(others, p)
			}
		}, executions).Run()
		return others, report.Executions
	}
	want, _ := search(nil)
	got, all := search([]world.Nesting{{Stall: plan.Step{Kind: plan.Stall, After: 1, AtNested: true}}})
	stalls := all - executions
	if stalls < 10 || stalls > 25 || !slices.EqualFunc(got, want, plan.Plan.Equal) {
		t.Errorf("%d plans have a stall, or the others differ", stalls)
	}
}

type pipes struct {
	io.Reader
	io.WriteCloser
}

func helpersOf(searches ...*Search) func() []Helper {
	return func() (all []Helper) {
		for _, s := range searches {
			theirJobs, jobs := io.Pipe()
			results, theirResults := io.Pipe()
			go func() {
				s.Serve(io.LimitReader(theirJobs, int64(s.Work)), theirResults)
				theirJobs.Close()
				theirResults.Close()
			}()
			all = append(all, pipes{results, jobs})
		}
		return all
	}
}

func TestHelpersChangeNothing(t *testing.T) {
	marks := func(p plan.Plan, r *world.Result) { climb(p, r); r.Property = "" }
	want, _ := newSearch(marks, 300).Run()

	helped := make(chan struct{}, 1000)
	good := newSearch(func(p plan.Plan, r *world.Result) { marks(p, r); helped <- struct{}{} }, 0)
	dying, other := newSearch(marks, 0), newSearch(func(_ plan.Plan, r *world.Result) { r.Hash++ }, 0)
	good.Work, dying.Work, other.Work = 1<<40, 3000, 1<<40 // the bytes after which each ends
	s := newSearch(marks, 300)
	s.Helpers = helpersOf(good, dying, other)
	s.Progress = func(r *Report) {
		if r.Executions > 20 && len(helped) < 10 {
			<-time.After(time.Millisecond) // for the helpers
		}
	}
	got, _ := s.Run()
	if len(helped) < 10 || got.Unused == "" {
		t.Errorf("a helper has made %d executions, and the complaint is %q", len(helped), got.Unused)
	}
	got.Unused = ""
	if !reflect.DeepEqual(got, want) {
		t.Errorf("with helpers: %+v\nwithout: %+v", got, want)
	}
}

func TestOnlyAFewFirstExecutionsMayDiffer(t *testing.T) {
	for want, differs := range map[bool]func(call uint64) uint64{
		false: func(call uint64) uint64 { return min(call, 2) },
		true:  func(call uint64) uint64 { return call / 2 },
	} {
		var calls uint64
		_, err := newSearch(func(_ plan.Plan, r *world.Result) { calls++; r.Hash += differs(calls) }, 1200).Run()
		if isRefused := err != nil && strings.Contains(err.Error(), "differs when it is repeated"); isRefused != want {
			t.Errorf("refused is %t: %v", isRefused, err)
		}
	}
}

func TestShrinkingRemovesActionsThatOnlyAddPoints(t *testing.T) {
	// Each action is a point, and a crash after the first one is a violation.
	judge := toy(func(p plan.Plan, r *world.Result) {
		i := slices.IndexFunc(p.Steps, func(s plan.Step) bool { return s.Kind == plan.Crash })
		if i < 0 || i+p.Steps[i].After >= len(p.Steps) {
			return
		}
		crash := p.Steps[i]
		r.Fired = map[time.Duration]time.Duration{crash.At: p.Steps[i+crash.After].At}
		if i > 0 || crash.After > 1 {
			r.Property = "durable"
		}
	})
	p := plan.Plan{Steps: []plan.Step{{Kind: plan.Crash, After: 4}}}
	for i := range time.Duration(4) {
		p.Steps = append(p.Steps, plan.Step{At: (i + 1) * time.Second, Kind: plan.Action})
	}
	shrunk := shrink(judge, p, judge.Execute(p, world.Options{}), new(timer))
	if len(shrunk.Steps) != 2 {
		t.Errorf("it is shrunk to %+v", shrunk.Steps)
	}
}

func TestAViolationIsToldBeforeItIsShrunk(t *testing.T) {
	var events []string
	s := newSearch(func(p plan.Plan, r *world.Result) {
		climb(p, r)
		if r.Fails() {
			events = append(events, "fails")
		}
	}, 1500)
	s.Found = func(property, _ string) { events = append(events, property) }
	s.Run()
	if i := slices.Index(events, "low"); i != 1 || slices.Contains(events[2:], "low") || len(events) < 10 {
		t.Errorf("the violation is told as event %d of %d, want it once, after its first execution", i, len(events))
	}
}

func TestShrinkingEndsInTime(t *testing.T) {
	search := func(took func(failures int) time.Duration) *Failure {
		failures := 0
		s := newSearch(func(p plan.Plan, r *world.Result) {
			climb(p, r)
			if r.Fails() {
				failures++
				r.Took = took(failures)
			}
		}, 1500)
		s.Deadline = time.Now().Add(2 * time.Hour)
		var told plan.Plan
		s.Late = func(p plan.Plan) { told = p }
		r, err := s.Run()
		if err != nil || r.Failure == nil {
			t.Fatalf("the violation is lost: %v", err)
		}
		if told.Equal(r.Failure.Plan) != r.Failure.IsLate {
			t.Errorf("IsLate is %t, and Late has got %+v", r.Failure.IsLate, told)
		}
		return r.Failure
	}
	whole := search(func(int) time.Duration { return time.Second })
	none := search(func(int) time.Duration { return time.Hour })
	part := search(func(failures int) time.Duration { return time.Duration(failures/5) * time.Hour })
	if whole.IsLate || len(whole.Plan.Steps) != 7 {
		t.Errorf("with enough time, %d steps are left, and IsLate is %t", len(whole.Plan.Steps), whole.IsLate)
	}
	if !none.IsLate || len(none.Plan.Steps) != none.Original {
		t.Errorf("without time, %d of %d steps are left, and IsLate is %t", len(none.Plan.Steps), none.Original, none.IsLate)
	}
	if !part.IsLate || part.Plan.Equal(none.Plan) || part.Plan.Equal(whole.Plan) {
		t.Errorf("with some time, IsLate is %t, and the plan is %+v", part.IsLate, part.Plan)
	}
}
