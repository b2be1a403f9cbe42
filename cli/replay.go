package cli

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/harness/debug"
	"github.com/caulk-go/caulk/internal/harness/pass"
	"github.com/caulk-go/caulk/internal/harness/recheck"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// replayCommand replays a path.
func replayCommand() *command.Command {
	return &command.Command{
		Name:      "replay",
		Usage:     "replay a path: does it still lead to a violation?",
		ArgsUsage: "PATH.json",
		Description: `Reads a path file, a report with a violation (as --json writes it), or a JSON list of labels such as ["{Prepare;1->3;n=1}", "Wipe 3"]; - reads standard input. The file names the system; flags override it, so --algo replays the path on another algorithm. A list of labels names no system: use the flags.

Exit status:

  0    fixed: nothing fails on the whole path, or in the search
  1    still fails: a property fails, an agent halts or a handler panics
  125  diverged: a move is no longer possible, and the possible moves are
       listed; or the search cannot decide, or has a caveat that --accept
       does not name
  2    bad usage, not a path, or the path's property no longer exists

For git bisect run, add --leave-out: a fix often makes a move impossible, and without that flag the path then diverges on every correct commit.`,
		Details: `A replay without a failure proves nothing if moves were left out or have other messages, if the path no longer leads to an end, or if its loop can no longer repeat. Then replay looks for a violation of the path's property: first on the paths that resemble it, and then with an effort of 1. With --max-states or --max-time, it searches breadth first instead. Without a limit, the search of a service ends after two million states or one minute.`,
		Flags: slices.Concat(flags.System(), flags.Faults(), []command.Flag{
			{Name: "leave-out", Category: "The path", Doc: "skip moves that are no longer possible, unless none is possible"},
			{Name: "debug", Category: "The path", Doc: "print each move, and then call its handler exactly once, without a time limit; the exit status is 1 or 125"},
		}, command.Without(flags.Bounds(), "property", "depth", "handler-time"), replayOutputs(), acceptFlags(), command.Without(reportFlags(), "json")),
		Common: []string{"algo", "leave-out", "debug", "svg", "html", "verbose"},
		Action: replay,
	}
}

func replay(c *command.Call) error {
	name := c.Arg()
	path, warnings, err := readPath(c, name)
	if err != nil {
		return err
	}
	c.WarnOfFile(name, warnings)
	sys := flags.ReadSystem(c, path.Setting)
	if c.IsSet("max-behind") && c.Err() == nil {
		path = withMaxBehind(path, *sys.MaxBehind)
	}
	options := recheck.Options{LeaveOut: c.Bool("leave-out"), Search: flags.ReadSearch(c, sys)}
	terms := termsOf(c)
	checkReplayGraph(c)
	checkDebug(c, sys)
	out := output.Open(c, "dot", "svg", "png", "sequence", "html")
	if err := c.Err(); err != nil {
		_, isUsage := errors.AsType[*command.UsageError](err)
		isDueToFlags := isUsage && c.Words(replayCommand().Flags) != nil
		if path.Setting == nil || isDueToFlags {
			return err
		}
		return fmt.Errorf("%s: %s", name, c.Explain(err))
	}
	if c.Bool("debug") {
		return debugPath(c, sys, path)
	}
	began := time.Now()
	meter := showProgress(c, &options.Search, "")
	if !c.Bool("quiet") {
		options.Replayed = replayProgress(meter, began, len(path.Steps))
	}
	r, err := recheck.Path(c.Context, sys, path, options)
	meter.Clear()
	if err == nil && r.Verdict == trace.Fixed {
		err = checkPurity(c, sys)
	}
	if err != nil {
		return err
	}
	c.Status = map[trace.Verdict]int{trace.Fixed: command.StatusOK, trace.StillFails: command.StatusViolated, trace.Diverged: command.StatusDiverged}[r.Verdict]
	objection := ""
	if r.Verdict == trace.Fixed && r.Search != nil {
		objection = pass.Judge(r.Search, terms).AtCommand()
	}
	if objection != "" {
		c.Status = command.StatusDiverged
	}
	pictures, err := replayPictures(c, sys, path, r, func() string {
		var page terminal.Page
		report.WriteReplay(&page, sys, r, objection)
		return page.String()
	})
	return errors.Join(err, out.Deliver(nil, pictures, func(page *terminal.Page) {
		meter.Show(time.Since(began), "describing "+printable.Plural(int64(len(r.Replay.Made)), "move")) // this calls their handlers again
		report.WriteReplay(page, sys, r, objection)
		meter.Clear()
	}))
}

// withMaxBehind returns a path that is replayed with another limit than it was made with.
func withMaxBehind(path trace.Path, limit int) trace.Path {
	path.Steps = slices.Clone(path.Steps)
	for i := range path.Steps {
		path.Steps[i].MaxBehind = limit
	}
	return path
}

// checkDebug refuses what --debug cannot do.
func checkDebug(c *command.Call, sys *model.System) {
	if !c.Bool("debug") || c.Err() != nil {
		return
	}
	if servicetest.Of(sys) != nil {
		c.Check(command.Hintf("run its test with -caulk.path", "--debug: this is the path of a service"))
	}
	for _, name := range []string{"leave-out", "dot", "svg", "png", "sequence", "html"} {
		if c.IsSet(name) {
			c.Check(command.Hintf("omit one of the two", "--debug and --%s: that needs further calls of the handlers", name))
		}
	}
}

func debugPath(c *command.Call, sys *model.System, path trace.Path) error {
	defer c.Watchdog.Pause()()
	// The path has its own setting, so it can still fail after a fix that a parameter turns on.
	fmt.Fprintln(c.Stdout, "setting:", printable.Line(shell.Line(timeouts.Flags(sys)...)))
	r, err := debug.Follow(*sys, path, c.Stdout)
	if err != nil {
		return err
	}
	c.Status = command.StatusDiverged
	if r.Fails {
		c.Status = command.StatusViolated
	}
	_, err = fmt.Fprintln(c.Stdout, r.Text)
	return err
}

// replayProgress returns a function that shows how many of some moves are replayed.
func replayProgress(meter *terminal.Meter, began time.Time, moves int) func(done int) {
	const interval = 200 * time.Millisecond
	var shown time.Duration
	return func(done int) {
		elapsed := time.Since(began)
		if elapsed < shown+interval {
			return
		}
		shown = elapsed
		meter.Show(elapsed, fmt.Sprintf("%s: %s of %s replayed", elapsed.Round(time.Second), printable.Grouped(int64(done)), printable.Plural(int64(moves), "move")))
	}
}

// readPath reads a path from a file, or from standard input for "-". It also returns warnings about the file.
func readPath(c *command.Call, name string) (path trace.Path, warnings []string, err error) {
	text, name, err := readInput(c, name)
	if err != nil {
		return path, nil, err
	}
	path, err = trace.Read(bytes.NewReader(text))
	if err != nil {
		return path, nil, fmt.Errorf("cannot replay %s: %w", name, err)
	}
	return path, recheck.IgnoredKeys(text), nil
}

// readInput reads a report from a file, or from standard input for "-". It also returns a name for messages.
func readInput(c *command.Call, file string) (text []byte, name string, err error) {
	if file == "-" {
		name = "standard input"
		text, err = textfile.ReadStream(c.Stdin, name, textfile.Report)
		return text, name, err
	}
	text, err = textfile.Read(file, textfile.Report)
	return text, file, err
}
