package explorer

import (
	"fmt"
	"os"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/sys/memory"
	"github.com/caulk-go/caulk/internal/sys/pace"
)

// usualTime is how long an effort of 1 takes with handlers that need microseconds.
const usualTime = 15 * time.Second

func (x *spender) showProgress(step string, s *search.Search, p search.Progress) {
	x.watchPace(step, s)
	if s.Sys.Model != x.sys { // a violation in another system means nothing yet
		p.Violated = ""
	}
	isDue := p.Violated != "" || time.Since(x.reported) >= time.Second*9/10
	if x.opts.Progress == nil || !isDue {
		return
	}
	x.reported = time.Now()
	x.opts.Progress(x.progress(step, s, p))
}

func (x *spender) progress(step string, s *search.Search, p search.Progress) Progress {
	return Progress{
		States: p.States, Depth: p.Depth, Frontier: p.Frontier, Memory: memory.InUse(), Elapsed: time.Since(x.started),
		Step: step, Spent: min(1, float64(x.spent+s.Work())/float64(x.work)), Violated: p.Violated,
	}
}

// progressOfReport returns the search.Options.Progress for the report of a search. It only names a violation, whose path
// can take long to repeat.
func (x *spender) progressOfReport(s *search.Search) func(search.Progress) {
	if x.opts.Progress == nil {
		return nil
	}
	return func(p search.Progress) {
		if p.Violated != "" {
			x.opts.Progress(x.progress("the report", s, p))
		}
	}
}

// watchPace warns once if the effort is slow. It runs before each call of user code, because a search checks its limits
// only after hundreds of calls, and those can take minutes.
func (x *spender) watchPace(step string, s *search.Search) {
	if time.Since(x.observed) < time.Second {
		return
	}
	x.observed = time.Now()
	estimate, isSlow := x.gauge.Observe(int64(x.spent + s.Work()))
	if !isSlow {
		return
	}
	p := x.progress(step, s, search.Progress{States: s.States, Depth: s.Deepest})
	p.Slow = fmt.Sprintf("at this pace, an effort of %d takes about %s instead of %s, because the handlers or properties are slow, "+
		"or the machine is busy; make them faster, choose a smaller setting, or limit the time with --max-time or Options.MaxTime",
		x.opts.Effort, pace.Words(estimate), pace.Words(time.Duration(x.opts.Effort)*usualTime))
	if x.opts.Progress == nil {
		fmt.Fprintf(os.Stderr, "caulk: %s.\n", p.Slow)
		return
	}
	x.opts.Progress(p)
}
