package cli

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/internal/sys/sweeps"
	"github.com/caulk-go/caulk/internal/sys/warning"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// exploreCommand explores every state of a system.
func exploreCommand() *command.Command {
	return &command.Command{
		Name:        "explore",
		Usage:       "search every state of a system for a violated property",
		Description: `Delivers messages in every order, with the faults that the flags allow at every point, and shows the shortest path to a state that violates a property. The exit status is 0 if it finds none, which need not be a proof, 1 for a violation, 2 for bad usage, and 3 if a limit ended the search early.`,
		Details: `The report ends with the verdict and its caveats: doubts that a correct system can cause, too. After a violation, its first line has the reason. If FILE is -, the output goes to standard output and the readable report to standard error.

Exit status:

  0  holds: every property holds in every state; or incomplete: no
     violation up to --depth or the system's own boundary, or with
     --effort
  1  violated: a property is violated, or a handler panics; or
     incomplete: a property fails, but no path to that was found; or
     there is a caveat, or something untested, that --accept does not name
  2  bad usage; or a handler is not a pure function, does not return,
     or returns something other than plain values
  3  incomplete: a limit or an interrupt ended the search early, as the
     effort of a service can; or an agent halts while a liveness
     property is pending

If a search does not end soon, add --effort 1. caulk then divides 5 to 30 s of CPU time among the complete search, hunts for deep violations, smaller settings, and a proof on a set. For a nightly search on all cores, give a higher effort and --aim deep-bugs.

A random search is never complete: it needs a limit, and exits with 3 if it finds no violation.

The first interrupt ends the search with a report, and leaves a second for the other outputs; the second kills the process. With --checkpoint, a search can be resumed later, with other limits, workers and outputs, and gives the same report as an uninterrupted one. --max-memory and --max-time do not limit the drawing of diagrams after the search.`,
		Flags:  slices.Concat(flags.System(), []command.Flag{flags.From()}, flags.Faults(), []command.Flag{flags.Effort(), flags.Aim()}, flags.Order(), []command.Flag{flags.Symmetry(), flags.Shift()}, flags.Bounds(), flags.Checkpoints(), machineFlags(), diagramFlags(), ciFlags(), acceptFlags(), reportFlags()),
		Common: []string{"algo", "agents", "param", "network", "faults", "wipe", "property", "effort", "svg", "sequence", "html", "json", "verbose"},
		Examples: []command.Example{
			{Doc: "search for a violation"},
			{Doc: "draw it: the states, and the messages that lead there", Flags: "--svg states.svg --sequence path.svg"},
			{Doc: "allow more faults, and get the best answer in 5 to 30 s", Flags: "--faults --effort 1"},
		},
		Action: explore,
	}
}

// readExplore reads the flags of explore, and opens its outputs.
func readExplore(c *command.Call) (*model.System, explorer.Options, *output.Files) {
	sys, options := flags.ReadResumable(c)
	termsOf(c) // a mistake must show before the search
	options.Cover = c.Bool("cover")
	if options.Cover && c.Bool("quiet") && !c.IsSet("json", "markdown") {
		c.Failf("--cover: no output shows the coverage; omit --quiet, or add --json or --markdown FILE")
	}
	out := output.Open(c, "dot", "svg", "png", "json", "sequence", "junit", "sarif", "markdown", "html", "itf")
	options.Graph = graphFor(c, sys)
	options.CheapLabels = !c.IsSet("json") && !writesDOT(c)
	out.Protect("checkpoint")
	out.Protect("resume")
	return sys, options, out
}

func explore(c *command.Call) error {
	if children.IsChild() { // it opens no outputs
		sys, options := flags.ReadResumable(c)
		_, err := search(c, sys, options)
		return err
	}
	sys, options, out := readExplore(c)
	options.Explain = explanation(c)
	options.AnyPath = true
	r, err := search(c, sys, options)
	unsaved, _ := errors.AsType[*explorer.CheckpointError](err) // there is a report, but no checkpoint
	if err != nil && unsaved == nil {
		return err
	}
	advise(c, sys, r, options)
	lines := commandLinesOf(c, sys)
	if r.Effort != nil && r.Effort.System != nil {
		sys = r.Effort.System
	}
	err = deliverSearch(c, out, r, sys, lines)
	unfinished := r.EndedBy().Name != ""
	switch file := options.Checkpoint; {
	case unsaved != nil: // this does not change the exit status
		c.Logf("%s", unsaved)
	case file != "" && unfinished && !c.Bool("quiet"):
		states := r.States
		if saved, err := explorer.ReadCheckpoint(file); err == nil { // after a lost machine, the report can have fewer
			states = saved.States
		}
		c.Logf("the search is saved in %s, with %s; to resume it:\n  %s",
			file, printable.Plural(states, "state"), lines.resume(file))
	}
	return err
}

// search explores a system, and shows the progress on standard error. If the flags have an
// error, it returns that instead.
func search(c *command.Call, sys *model.System, o explorer.Options) (*explorer.Report, error) {
	if c.Err() != nil {
		return nil, c.Err()
	}
	defer c.Watchdog.Pause()() // a search ends with a report, and perhaps a checkpoint
	r, err := c.Subject.Search(c, sys, o)
	if r != nil {
		if impure := checkPurity(c, sys); impure != nil {
			return nil, impure
		}
	}
	return r, err
}

// agentsSubject is the command.Subject of every program that does not run in the test of a service.
type agentsSubject struct{}

func (agentsSubject) ReadSystem(c *command.Call, base *trace.Setting) *model.System {
	return flags.ReadAgents(c, base)
}

func (agentsSubject) CheckEffort(c *command.Call) {
	for _, name := range notWithEffort() {
		if name == "shard" && c.IsSet(name) {
			continue // flags.ReadSearch knows the aim
		}
		if c.IsSet(name) {
			c.Check(command.Hintf("omit one of the two", "--effort and --%s: an effort chooses its own searches", name))
		}
	}
}

func (agentsSubject) Search(c *command.Call, sys *model.System, o explorer.Options) (*explorer.Report, error) {
	const most = 1000
	machines := flags.Number(c, "machines", 1, most, 0)
	if c.Err() != nil {
		return nil, c.Err()
	}
	advice := ""
	if c.Has("effort") && o.Effort == 0 && o.Search == explorer.BFS && !c.IsSet("resume", "machines") {
		advice = "With --effort 1, caulk gives the best answer that it can get for a fixed amount of work."
	}
	meter := showProgress(c, &o, advice)
	defer meter.Clear()
	if machines > 0 {
		return exploreTogether(c, sys, o, machines)
	}
	return explorer.Explore(searchContext(c), *sys, o)
}

// showProgress makes a search show its progress on standard error, except with --quiet. The caller
// clears the meter after the search. The advice is for a search that takes long, and can be empty.
func showProgress(c *command.Call, o *explorer.Options, advice string) *terminal.Meter {
	meter := terminal.NewMeter(c.Stderr)
	if c.Bool("quiet") {
		c.Context = warning.WithOutput(c.Context, func(string) {})
		o.Progress = func(explorer.Progress) {} // otherwise a slow effort prints its pace itself
		return meter
	}
	c.Context = warning.WithOutput(c.Context, func(clause string) { meter.Note("Note: " + clause + ".") })
	if c.Bool("verbose") {
		c.Context = sweeps.WithListener(c.Context, func() { meter.Note("Note: " + sweeps.Warning + ".") })
	}
	const long = 5 * time.Second
	o.Progress = func(progress explorer.Progress) {
		if progress.Violated != "" {
			advice = ""
		}
		if advice != "" && progress.Elapsed >= long {
			meter.Note("Note: this search is large. " + advice)
			advice = ""
		}
		meter.Show(progress.Elapsed, report.Progress(progress))
		for _, text := range progress.Growing {
			meter.Note("Note: " + printable.Line(knob.Command.Own(text)))
		}
		if progress.Violated != "" && progress.Broken == nil {
			meter.Note(fmt.Sprintf("Note: %q is violated. The path follows when the search has ended, or after an interrupt.", progress.Violated))
		}
		if progress.Broken != nil {
			meter.Note("Note: " + wording.BrokenTwin(progress.Broken.Violation) + ".")
		}
		if progress.Proved != "" {
			meter.Note("Note: " + printable.Line(progress.Proved) + ".")
		}
		if progress.Slow != "" {
			meter.Note("Note: " + knob.Command.Own(progress.Slow) + ".")
		}
		meter.Warn(c.Name, progress.Unsaved)
	}
	return meter
}
