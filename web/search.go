package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// findRequest asks for the shortest path from the start to a violation or, if there is none,
// to a halted agent; to a terminal state; or to a label. Or it asks for random moves from here.
type findRequest struct {
	pathRequest
	To    string // violation, end, label, random or saved
	Label string
}

type findAnswer struct {
	found          // without a path if there is none
	Says   string  // a message about the search; may be empty
	Caveat string  // what the result rests on; may be empty
	Others []found // a path to each unhandled message
}

// found is a path that the page can show.
type found struct {
	Name  string // what it leads to; may be empty
	Flags string `json:",omitempty"` // of its setting, if that is a smaller one
	Start int
	Path  []move
	Run   *run

	AsPlainGo bool `json:",omitempty"` // see trace.Step
}

func (s *server) find(ctx context.Context, q findRequest) (*findAnswer, error) {
	if q.To == "random" {
		return s.randomWalk(ctx, q.pathRequest)
	}
	if q.To == "saved" {
		return s.saved(ctx)
	}
	sys, err := s.system(ctx, q.pathRequest)
	if err != nil {
		return nil, err
	}
	says, nothing := "the nearest violation", "every property holds"
	switch q.To {
	case "violation":
	case "end":
		sys.Properties = []model.Property{model.AtEnd("end", func(model.View) error { return errors.New("nothing more can happen") })}
		says, nothing = "an end: nothing more happens here by itself", "every run continues for ever: there is no end"
	case "label":
		sys.Properties = []model.Property{notLabelled(&sys, q.Label)}
		says, nothing = "the shortest path to "+q.Label, "no state has the label "+q.Label
	default:
		return nil, fmt.Errorf("field To must be violation, end, label or random, not %q", q.To)
	}
	r, err := searchFor(ctx, sys, q.To)
	if err != nil {
		return nil, err
	}
	_, ofAgents := subjectOf(&sys).(agentsSubject) // the search of a service has its own effort
	if q.To == "violation" && ofAgents && r.Violation == nil && !exhaustive(r) {
		return s.findWithEffort(ctx, sys, q.Flags)
	}
	a := s.resultOf(&sys, r, q.To, says, nothing)
	a.Caveat = caveatOf(r)
	return a, nil
}

// findWithEffort searches for a violation in a system that is too large for the short search.
func (s *server) findWithEffort(ctx context.Context, sys model.System, flags string) (*findAnswer, error) {
	algorithm, _ := model.FindAlgorithm(s.Algorithms, sys.Name) // without it, the smaller settings only have lower budgets
	r, err := explorer.Explore(ctx, sys, explorer.Options{
		Effort: 1, Algorithm: algorithm, CheapLabels: true, HandlerTime: handlerTime, MaxTime: maxFindTime * 2 / 3,
	})
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	a := &findAnswer{Caveat: caveatOf(r)}
	switch {
	case wording.Unrepeated(r) != "":
		a.Says = wording.Unrepeated(r) + " with an effort of 1, the limit of this page: use " + s.Name + " explore"
	case r.Violation == nil && r.Verdict == explorer.Incomplete:
		a.Says = "nothing was found with an effort of 1, the limit of this page; that is no proof: use " + s.Name + " explore"
	case r.Effort != nil && r.Effort.System != nil && r.Violation != nil:
		a.found, a.Says = foundOf(r.Effort.System, r.Violation), "a violation in a smaller setting"
		a.Flags = trace.CommandLine(flagsOf(r.Effort.System, flags)...)
	case r.Violation != nil:
		a.found, a.Says = foundOf(&sys, r.Violation), "a violation"
	default:
		a.Says = fmt.Sprintf("with an effort of 1, the verdict is %s%s", r.Verdict, subjectOf(&sys).conditions(r))
	}
	return a, nil
}

// caveatOf returns the limit on timeouts that the result of a search rests on, or "".
func caveatOf(r *explorer.Report) string {
	return strings.TrimPrefix(timeouts.Clause(r.TimeoutLimit, r.Violation != nil, knob.Command), "; ")
}

// resultOf returns the answer for a report. says is the message if there is a path, and nothing if
// there is none.
func (s *server) resultOf(sys *model.System, r *explorer.Report, to, says, nothing string) *findAnswer {
	switch v := r.Violation; {
	case v != nil:
		return &findAnswer{found: foundOf(sys, v), Says: says}
	case to != "label" && r.Halted > 0 && (r.Verdict == explorer.Holds || r.Verdict == explorer.Untested):
		return unhandled(sys, r, nothing)
	case to == "violation" && r.Verdict == explorer.Untested:
		nothing = r.WhyUntested()
	case to == "violation" && r.Verdict != explorer.Violated && exhaustive(r):
		return &findAnswer{Says: s.notFound(r, nothing) + subjectOf(sys).conditions(r)}
	}
	return &findAnswer{Says: s.notFound(r, nothing)}
}

// foundOf returns the path to a violation.
func foundOf(sys *model.System, v *explorer.Violation) found {
	f := found{Path: movesOf(v.Path), AsPlainGo: len(v.Path) > 0 && v.Path[0].AsPlainGo}
	for i, start := range sys.AllStarts() {
		if v.Start != nil && maps.Equal(start, v.Start) {
			f.Start = i
		}
	}
	for _, p := range sys.Properties {
		if p.Name == v.Property && p.Kind.Liveness() {
			f.Run = &run{v.Property, v.LoopFrom}
		}
	}
	return f
}

func movesOf(steps []trace.Step) []move {
	moves := []move{}
	for _, step := range steps {
		moves = append(moves, move{step.Label, step.Body})
	}
	return moves
}

// unhandled returns the paths to the unhandled messages, in a system without violations.
func unhandled(sys *model.System, r *explorer.Report, nothing string) *findAnswer {
	if r.Unhandled == nil || len(*r.Unhandled) == 0 { // there are too many to list them
		return &findAnswer{Says: fmt.Sprintf("%s, but agents halt in %d of %d states", nothing, r.Halted, r.States)}
	}
	a := &findAnswer{}
	for _, pair := range *r.Unhandled {
		f := found{Name: pair.AgentState + " on " + pair.Message, Path: movesOf(pair.Path)}
		f.Start, _ = replayHalt(sys, pair.Path)
		a.Others = append(a.Others, f)
		if a.Path == nil || len(f.Path) < len(a.Path) {
			a.found = f
		}
	}
	a.Name = ""
	return a
}

// replayHalt replays the path to an unhandled message. It finds the start of the path, which the report does not contain.
func replayHalt(sys *model.System, path []trace.Step) (start int, o trace.Outcome) {
	for i := range sys.AllStarts() {
		one := sys.At(i)
		o, err := trace.Replay(&one, trace.Path{Steps: path})
		if err == nil && o.Verdict == trace.StillFails && len(o.Made) == len(path) {
			return i, o
		}
	}
	return 0, trace.Outcome{}
}

// notFound explains why a search returns no path.
func (s *server) notFound(r *explorer.Report, nothing string) string {
	var never []string
	for _, p := range r.Properties {
		if p.Verdict == explorer.NotReached {
			never = append(never, p.Name)
		}
	}
	switch {
	case len(never) > 0:
		return fmt.Sprintf("%s: not reached in any of %d states, so there is no path to show", strings.Join(never, ", "), r.States)
	case r.Complete:
		return fmt.Sprintf("%s, in all %d states", nothing, r.States)
	case exhaustive(r):
		return fmt.Sprintf("%s, in all %d states within the system's own boundary", nothing, r.States)
	}
	return fmt.Sprintf("nothing was found in %d states, the limit of this page: use %s explore", r.States, s.Name)
}

// exhaustive reports whether a search explored all states within the system's boundary.
func exhaustive(r *explorer.Report) bool { return r.EndedBy().Name == "" }

// notLabelled returns a property that states with a label violate.
func notLabelled(sys *model.System, label string) model.Property {
	return model.Always("not "+label, func(v model.View) error {
		if labelOf(sys, v) == label {
			return errors.New("the label is " + label)
		}
		return nil
	})
}

// labelOf returns the label of a state, as stepper.Stepper.Label does.
func labelOf(sys *model.System, v model.View) string {
	var labels []string
	between := ""
	for _, id := range v.Population() {
		l, own := sys.Node(id).Label(v.State(id))
		if !own {
			l, between = canonical.Short(sys.Node(id).Present(v.State(id))), " "
		}
		labels = append(labels, l)
	}
	return strings.Join(labels, between)
}

// searchFor searches for the target of a findRequest.
func searchFor(ctx context.Context, sys model.System, to string) (*explorer.Report, error) {
	if to == "violation" {
		return subjectOf(&sys).findViolation(ctx, sys)
	}
	return search(ctx, sys, explorer.Options{})
}

// search explores a system. The default limits are those of the page.
func search(ctx context.Context, sys model.System, o explorer.Options) (*explorer.Report, error) {
	o.HandlerTime = handlerTime
	if o.MaxStates == 0 {
		o.MaxStates, o.MaxTime = maxStates, maxTime/2
	}
	r, err := explorer.Explore(ctx, sys, o)
	if err == nil && ctx.Err() != nil {
		return nil, ctx.Err() // the page no longer waits for the answer
	}
	return r, err
}
