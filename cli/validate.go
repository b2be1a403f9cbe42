package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/trace/tracelog"
	"github.com/caulk-go/caulk/validate"
)

// validateCommand checks the traces of real nodes against the model.
func validateCommand() *command.Command {
	return &command.Command{
		Name:      "validate",
		Usage:     "check the traces of real nodes against the model",
		ArgsUsage: "TRACE...",
		Description: `Reads the traces of all nodes of one run, from files or folders. Executes every step again with the algorithm's own functions, checks that every received message was sent, and evaluates the properties. The traces name the system; --algo selects another algorithm.

If a trace is missing or truncated, the report says how far the check went. Steps that were rolled back are executed again like all others, but other nodes must not have received their messages.

A note names what no search has tried, although the steps are valid: a lost message, a message that has outlived its connection, a late start value, more timeouts or restarts than their budget, or ticks of different lengths. Notes do not change the exit status.

If a property is violated and the model has a path to the violation, replay accepts the JSON report.

Exit status:

  0  valid: the traces are a behaviour of the model, and no property was seen to
     fail; the report names those that were not judged
  1  invalid: the model has no such step, or a property fails; with --strict,
     also if no property was judged
  2  bad usage; no trace, or no step in any; or a line that cannot be read`,
		Flags: append([]command.Flag{
			{Name: "algo", Category: "The system", Value: "NAME", Doc: "check against this algorithm instead of the one that the traces name"},
			{Name: "strict", Category: outputCategory, Doc: "exit with 1 if no property was judged"},
		}, reportFlags()...),
		Action: validateTraces,
	}
}

func validateTraces(c *command.Call) error {
	out := output.Open(c, "json")
	setting, files, err := validate.Setting(c.Args)
	c.Check(err)
	out.ProtectInputs(files...)
	if c.Err() != nil {
		return c.Err()
	}
	warnOfFilesLeftOut(c, files)
	setting.Algo = cmp.Or(c.String("algo"), setting.Algo)
	sys, err := c.System(setting)
	if err != nil {
		return fmt.Errorf("%s: %w", files[0], err)
	}
	meter, began, quiet := terminal.NewMeter(c.Stderr), time.Now(), c.Bool("quiet")
	r, err := validate.Check(&sys, files, func(done, of int) {
		if !quiet {
			meter.Show(time.Since(began), fmt.Sprintf("%s: %s of %s steps checked", time.Since(began).Round(time.Second), printable.Grouped(int64(done)), printable.Grouped(int64(of))))
		}
	})
	meter.Clear()
	if err != nil {
		return err
	}
	for _, text := range r.Warnings {
		c.Warnf("%s", text)
	}
	if err := unusable(r, files); err != nil {
		return errors.Join(err, out.Deliver(r, nil, func(*terminal.Page) {}))
	}
	failsStrict := c.Bool("strict") && !report.HasJudged(r)
	if r.Verdict != validate.Valid || failsStrict {
		c.Status = command.StatusViolated
	}
	return out.Deliver(r, nil, func(page *terminal.Page) { report.WriteValidation(page, r, &sys) })
}

// unusable returns an error if the traces say nothing about the nodes, for better or worse.
func unusable(r *validate.Report, files []string) error {
	switch p := r.FirstInvalid; {
	case r.Violation != nil:
	case p != nil && p.Unreadable:
		return fmt.Errorf("%s: %s; restore the file, or remove the lines from there on", p.Place, p.Reason)
	case p == nil && r.Steps == 0:
		return fmt.Errorf("%s has no step, so there is nothing to check: give the traces of a run", files[0])
	}
	return nil
}

// warnOfFilesLeftOut names the files that are not among the traces, although they are arguments, or look like traces in a folder that is one.
func warnOfFilesLeftOut(c *command.Call, traces []string) {
	const empty = "%s is left out: it is empty, or ends in the middle of its first line"
	for _, path := range c.Args {
		entries, err := os.ReadDir(path)
		if err != nil && !slices.Contains(traces, path) {
			c.Warnf(empty, path)
		}
		for _, e := range entries {
			file := filepath.Join(path, e.Name())
			plain := textfile.PlainName(e.Name())
			looksLikeTrace := strings.HasPrefix(plain, "agent-") || strings.HasSuffix(plain, ".jsonl")
			if e.IsDir() || textfile.IsHidden(plain) || !looksLikeTrace || slices.Contains(traces, file) {
				continue
			}
			_, hasNameOfTrace := tracelog.ParseName(plain)
			twin := slices.IndexFunc(traces, func(other string) bool {
				return filepath.Dir(other) == filepath.Dir(file) && textfile.PlainName(filepath.Base(other)) == plain
			})
			switch {
			case !hasNameOfTrace:
				c.Warnf("%s is left out: the names of traces are agent-1.jsonl and so on; to read it, rename it", file)
			case twin >= 0:
				c.Warnf("%s is left out, because %s is read in its place: remove one of them", file, traces[twin])
			default:
				c.Warnf(empty, file)
			}
		}
	}
}
