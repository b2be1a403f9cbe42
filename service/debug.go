package service

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
)

// runOnly executes one path, and writes its steps and logs as they happen. Nothing else runs the code of the
// service, and nothing has a limit of time. If the path violates nothing, the failure is nil.
func (test *Test[S]) runOnly(t *testing.T, p story.Path) (*testcall.Failure, error) {
	showsProcessors := test.showsProcessors()
	f, err := test.runOnce(t, p, showsProcessors)
	if errors.Is(err, errLeftPath) && bubble.UnderCheck() { // a path does not record how many its search has shown
		fmt.Fprintln(t.Output(), "(the path runs again, with another number of processors)")
		return test.runOnce(t, p, !showsProcessors)
	}
	return f, err
}

func (test *Test[S]) runOnce(t *testing.T, p story.Path, showsProcessors bool) (*testcall.Failure, error) {
	test.Options.HandlerTime = setup.Endless
	untyped, release, err := test.openHost(t)
	if err != nil {
		return nil, err
	}
	defer release()
	untyped.Host.ShowsProcessors = showsProcessors
	untyped.Extra = p.Extra
	moves := p.Moves
	out := newLiveStory(t.Output(), untyped.Jobs)
	r := script.Once(&untyped, moves, func(n *history.Node) {
		name := story.ProcessName(untyped.Host, n.Path()[0].Input.Job)
		fmt.Fprintf(out.w, "(%s runs again from New, to get back to an earlier point)\n", name)
	})
	defer untyped.Host.Processes.Abandon() // instead of running the processes to their ends

	teller := story.NewTeller(r, moves, test.adapters())
	made := 0
	for made < len(moves) && r.Table.Err() == nil {
		out.write(&teller.Story, teller.Settled())
		if !script.Allows(r, teller.State, moves[made]) || !teller.Next() {
			break
		}
		made++
	}
	told := teller.End()
	out.write(told, len(told.Steps))
	if err := r.Table.Err(); err != nil {
		return nil, err
	}
	v, err := script.JudgeOnce(&untyped, script.Path{Rules: r, Moves: moves[:made]}, test.Options.Properties)
	switch {
	case err != nil:
		return nil, err
	case v != nil:
		return failureOf(t, untyped.Faults, v, moves[:v.Moves], told)
	case made < len(moves):
		return nil, errLeftPath
	}
	return nil, nil
}

var errLeftPath = errors.New("the service or its test has changed, so the path cannot go on from here")

// liveStory writes a story while it grows.
type liveStory struct {
	w       io.Writer
	columns steps.Columns
	written []steps.Step // as they were then; the first is the start
}

func newLiveStory(w io.Writer, jobs []rules.JobSpec) *liveStory {
	l := &liveStory{w: w, columns: steps.Columns{Number: 2, Who: len("clock")}, written: []steps.Step{{}}}
	for _, j := range jobs {
		l.columns.Who = max(l.columns.Who, utf8.RuneCountInString(j.Name))
	}
	return l
}

// write writes what is new in the first n steps. A step whose text has changed is written again.
func (l *liveStory) write(s *steps.Story, n int) {
	for i, step := range append([]steps.Step{s.Start}, s.Steps[:n]...) {
		if i == len(l.written) {
			l.written = append(l.written, steps.Step{})
		}
		if step.What != l.written[i].What {
			io.WriteString(l.w, l.columns.Step(i-1, step))
		}
		io.WriteString(l.w, l.columns.Logs(step.Logs[len(l.written[i].Logs):]))
		l.written[i] = step
	}
}
