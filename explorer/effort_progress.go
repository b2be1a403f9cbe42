package explorer

import (
	"fmt"
	"os"
	"time"

	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/sys/memory"
	"github.com/caulk-go/caulk/internal/sys/pace"
)

// An effort of 1 takes usualRange, as the manual says. Its pace is compared with usualTime.
const (
	usualRange = "5 to 30 seconds of CPU time"
	usualTime  = 15 * time.Second
)

// watch shows the progress of one search of an effort.
type watch struct {
	*spender
	search *search.Search
	step   string
	spent  func() search.Work // by all searches
}

func (w watch) show(p search.Progress) {
	w.checkPace()
	if w.search.System() != w.question.System { // a violation in another system means nothing yet
		p.Violated = ""
	}
	isDue := p.Violated != "" || time.Since(w.reported) >= time.Second*9/10
	if w.opts.Progress == nil || !isDue {
		return
	}
	w.reported = time.Now()
	w.opts.Progress(w.progress(p))
}

func (w watch) progress(p search.Progress) Progress {
	spent := w.spent()
	_, limit := w.planned()
	return Progress{
		States: p.States, Depth: p.Depth, Frontier: p.Frontier, Memory: memory.InUse(), Elapsed: time.Since(w.started),
		Step: w.step, Spent: min(1, float64(spent)/float64(limit)), Violated: p.Violated,
		EffortSpent: w.shareOf(spent), IsCheckingLiveness: p.IsCheckingLiveness,
	}
}

// showViolation is the search.Options.Progress while a report is built. It only names a violation, whose path can take long to repeat.
func (w watch) showViolation(p search.Progress) {
	if p.Violated != "" && w.opts.Progress != nil {
		w.opts.Progress(w.progress(p))
	}
}

// showBroken passes the report of a broken twin to Options.Progress. It must have a violation.
func (x *spender) showBroken(r *Report, spent search.Work) {
	if x.opts.Progress == nil {
		return
	}
	// The receiver can keep the report, so markFix must not change it.
	kept := *r
	kept.Violation = new(*r.Violation)
	w := watch{spender: x, step: "the report", spent: func() search.Work { return spent }}
	p := w.progress(search.Progress{States: r.States, Depth: r.Depth, Violated: r.Violation.Property})
	p.Broken = &kept
	x.opts.Progress(p)
}

// showProof tells Options.Progress that a fix is proved in a smaller setting.
func (x *spender) showProof(property string, setting smaller.Setting) {
	if x.opts.Progress == nil {
		return
	}
	w := watch{spender: x, step: schedule.SmallerFixes.String(), spent: x.session.Spent}
	p := w.progress(search.Progress{})
	p.Proved = fmt.Sprintf("%q is proved for the fixed twin with %s, where the broken twin fails; larger settings follow", property, setting)
	x.opts.Progress(p)
}

// checkPace warns once if the effort is slow. It runs before each call of user code, because a search checks its limits
// only after hundreds of calls, and those can take minutes.
func (w watch) checkPace() {
	if time.Since(w.observed) < time.Second {
		return
	}
	w.observed = time.Now()
	estimate, isSlow := w.gauge.Observe(int64(w.spent()))
	if !isSlow {
		return
	}
	p := w.progress(search.Progress{States: w.search.States, Depth: w.search.Deepest})
	amount := int(w.question.Work / w.session.Unit)
	p.Slow = fmt.Sprintf("at this pace, an effort of %d takes about %s (an effort of 1 usually takes %s); %s limits the time",
		amount, pace.Words(estimate), usualRange, knob.MaxTime.String())
	if w.opts.Progress == nil {
		fmt.Fprintf(os.Stderr, "caulk: %s.\n", p.Slow)
		return
	}
	w.opts.Progress(p)
}
