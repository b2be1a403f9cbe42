package sim

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/internal/wholefile"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/search"
	"github.com/caulk-go/caulk/sim/internal/story"
	"github.com/caulk-go/caulk/sim/internal/world"
)

// Check tries executions of a cluster. setup is called at the start of each, and must always declare the same.
//
// It fails the test with a story if a node calls World.Fail, panics, exits or loops without end, or if a property of Eventually or
// Finally is false. It also fails if an action or a goal never happens, if a node uses something that is not simulated, or if an
// execution differs when it is repeated. Without caulk check, it skips the test. The test must not be parallel.
//
// Check first tries the paths in the test's folder under testdata/caulk. To use all cores, it runs the test again in other
// processes, up to this call. If the environment variable CAULK_SUMMARY names a file, it appends its verdict to that.
func Check(t *testing.T, o Options, setup func(w *World)) {
	t.Helper()
	s := open(t, o, setup)
	defer s.close()
	run := s.checkAll
	switch {
	case s.serve():
		return
	case testcall.Flag(testcall.PathFlag) != "":
		run = s.checkPath
	}
	if err := run(); err != nil {
		t.Fatal(s.explain(err))
	}
}

// Report is the result of Explore.
type Report struct {
	Executions int    // up to the first violation
	Property   string // that is violated, or ""
	Reason     string
	Text       string // what Check would print
}

// Explore searches as Check does, but returns a violation instead of failing the test. That is for tests of bugs that must be
// found. The error says why the test cannot be simulated, or what never happens in it. Explore neither reads nor keeps paths.
func Explore(t *testing.T, o Options, setup func(w *World)) (Report, error) {
	t.Helper()
	s := open(t, o, setup)
	defer s.close()
	if s.serve() {
		return Report{}, nil
	}
	if testcall.Flag(testcall.PathFlag) != "" {
		if err := s.checkPath(); err != nil {
			t.Error(s.explain(err))
		}
		t.SkipNow()
	}
	r, err := s.search()
	switch {
	case err != nil:
		return Report{Executions: r.Executions}, s.explain(err)
	case r.Failure != nil:
		return Report{r.Executions, r.Failure.Property, r.Failure.Reason, s.failureText(r.Failure, foundNote(r))}, nil
	}
	lines, passes := s.verdict(r)
	if !passes {
		err = errors.New(lines[0])
	}
	return Report{Executions: r.Executions, Text: strings.Join(lines, "\n")}, err
}

// checkAll tries the kept paths, and then searches.
func (s *session) checkAll() error {
	s.Helper()
	f, file, err := s.tryKept()
	if err != nil {
		return err
	}
	if f != nil {
		return s.fail(f, "this is the kept path "+file+", so there was no search", false)
	}
	r, err := s.search()
	if err != nil {
		return err
	}
	if r.Failure != nil {
		return s.fail(r.Failure, foundNote(r), true)
	}
	lines, passes := s.verdict(r)
	if passes {
		s.Log(strings.Join(append(lines, neverExplored(s.options)), "\n"))
	} else {
		s.Error(strings.Join(lines, "\n"))
	}
	return s.AddToSummary(lines...)
}

// keptExtension differs from that of the paths of services, which can be in the same folder.
const keptExtension = ".plan"

// tryKept executes the kept paths, and returns the first that fails.
func (s *session) tryKept() (f *search.Failure, file string, err error) {
	s.Helper()
	names, err := s.Kept(keptExtension)
	if err != nil {
		return nil, "", err
	}
	for _, name := range names {
		p, err := readPlan(name)
		if err != nil {
			return nil, "", fmt.Errorf("cannot read the kept path %s: %w; repair or delete it", name, wholefile.Bare(err))
		}
		f, err := search.Replay(s, p, world.Options{})
		switch {
		case errors.Is(err, search.ErrMisfit):
			s.Logf("the kept path %s is no longer possible: %v", name, err)
		case err != nil || f != nil:
			return f, name, err
		default:
			s.Logf("nothing fails on the kept path %s", name)
		}
	}
	return nil, "", nil
}

func readPlan(name string) (plan.Plan, error) {
	content, err := textfile.Read(name, textfile.Report)
	if err != nil {
		return plan.Plan{}, err
	}
	return plan.Parse(content)
}

// checkPath executes the path of the flag once, and writes its steps, messages and logs as they happen. That is no search, so the test
// is skipped unless it fails.
func (s *session) checkPath() error {
	s.Helper()
	p, isOwn, err := testcall.ParsePath(s.Call, testcall.Flag(testcall.PathFlag), plan.ParseWord)
	if err != nil {
		return err
	}
	s.Cleanup(func() {
		if !s.Failed() && !s.Skipped() {
			s.SkipNow()
		}
	})
	if !isOwn {
		s.Logf("not checked: the path of -%s belongs to another test, or to another call of Check", testcall.PathFlag)
		return nil
	}
	f, err := search.Replay(s, p, world.Options{Live: s.Output()})
	advice := fmt.Sprintf("to see whether the bug is fixed, run the test without -%s", testcall.PathFlag)
	switch {
	case errors.Is(err, search.ErrMisfit):
		s.Logf("%v; %s", err, advice)
	case err != nil:
		return err
	case f == nil:
		s.Log("nothing fails on this path; " + advice)
	default:
		s.Error(headline(f))
		return s.writeFiles(f, true)
	}
	return nil
}

func headline(f *search.Failure) string { return printable.Lines(f.Property + ": " + f.Reason) }

// The lines of logs after each step of a story. The command of a failure shows all.
const (
	logsInText = 2
	logsOnPage = 100
)

func (s *session) failureText(f *search.Failure, note string) string {
	return fmt.Sprintf("%s\n%s%s%s\nto run only this path, with all logs and messages (add -%s to keep it, or -artifacts for a page):\n%s",
		headline(f), story.Text(story.Tell(f.Events, f.Shape.Nodes, logsInText)), noiseNote(f.Plan.Noise), note, testcall.KeepFlag, s.Command(f.Plan.Word()))
}

// fail fails the test with a story.
func (s *session) fail(f *search.Failure, note string, isNew bool) error {
	s.Helper()
	s.Error(s.failureText(f, note))
	return errors.Join(s.AddToSummary("violated: "+headline(f)), s.writeFiles(f, isNew))
}

// writeFiles writes what the flags of the test binary ask for.
func (s *session) writeFiles(f *search.Failure, isNew bool) error {
	s.Helper()
	if isNew && testcall.Flag(testcall.KeepFlag) == "true" {
		if err := s.Keep(f.Plan.File(f.Property), keptExtension); err != nil {
			return err
		}
	}
	told := story.Tell(f.Events, f.Shape.Nodes, logsOnPage)
	told.Command = s.Command(f.Plan.Word())
	return s.WritePage(headline(f), told, headline(f)+"\n"+story.Text(told))
}

// explain adds the command of a refused execution to its error.
func (s *session) explain(err error) error {
	r, ok := errors.AsType[*search.Refusal](err)
	if !ok {
		return err
	}
	return fmt.Errorf("cannot check this cluster: %s\nto run only this execution:\n%s", printable.Line(r.Reason), s.Command(r.Plan.Word()))
}
