package recheck

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// servicePath is Path for a service. Only a search shows that it is fixed: the same calls can now leave work
// for a timer or a repeat, so a path without a failure need not have reached the error.
func servicePath(ctx context.Context, service servicetest.Service, sys *model.System, p trace.Path, o Options) (Result, error) {
	replay, err := service.Replay(p)
	if err != nil {
		return Result{}, err
	}
	r := Result{Story: replay.Story.Text()}
	move := func(n int) string {
		if n == 0 {
			return "the start"
		}
		label := p.Steps[n-1].Label
		if !replay.Old {
			label = servicetest.MoveName(label)
		}
		return fmt.Sprintf("move %d of %d, %s", n, len(p.Steps), label)
	}
	switch v := replay.Violation; {
	case v != nil:
		r.Verdict = trace.StillFails
		r.finding = fmt.Sprintf("at %s: %s: %s", move(replay.Made), v.Property, printable.FirstLine(v.Reason))
		return r, nil
	case replay.Advice != "":
		r.Replay.Doubt = "nothing fails on the path; " + replay.Advice
	case replay.Made == len(p.Steps):
		r.Replay.Doubt = "nothing fails on the path"
	case replay.Old:
		r.Replay.Doubt = fmt.Sprintf("the path is from an earlier version of caulk; today's rules or a change of the service exclude its %s", move(replay.Made+1))
	case o.LeaveOut:
		r.Replay.Doubt = move(replay.Made+1) + ", is no longer possible"
	default:
		r.Verdict = trace.Diverged
		r.finding = fmt.Sprintf("at %s: it is not possible there; --leave-out searches the test; possible are: %s",
			move(replay.Made+1), cmp.Or(strings.Join(replay.Possible, "; "), "none"))
		return r, nil
	}
	if o.Search.MaxStates == 0 && o.Search.MaxTime == 0 { // a service with a short path to an error can be infinite
		o.Search.MaxStates, o.Search.MaxTime = 2_000_000, time.Minute
	}
	err = r.search(ctx, service.Explore, sys, p.Property, o.Search)
	unexplored := servicetest.Unexplored(p.Setting)
	if err == nil && r.Verdict == trace.Fixed && len(unexplored) > 0 {
		r.Verdict = trace.Diverged
		r.finding += ", but has not explored " + printable.Enumerate(unexplored, "and")
	}
	return r, err
}
