package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// runCommand runs a whole system, and checks the result.
func runCommand() *command.Command {
	return &command.Command{
		Name:  "run",
		Usage: "run all agents on this machine, with clients and faults, and check the result",
		Description: `Runs each agent as its own process, connected by TCP, with clients that send requests and the faults that the flags set. Afterwards it checks the nodes' traces against the model, as validate does, and the clients' history for linearizability.

Exit status:

  0  the run is a behaviour of the model, no property fails, and the history is
     linearizable
  1  one of these is false, an agent's code misbehaves, or no request was answered
  2  bad usage, or a node could not run
  3  interrupted, after a check of the run so far; or an agent has halted; or the
     check is incomplete, for instance because the history is too long`,
		Details: `--kill kills a node for good, as kill -9 does. --restart kills it and starts it again with its disk, --wipe without it. Some algorithms have other default parameters on a real network: the command algos NAME lists them.`,
		Flags: slices.Concat(flags.System(), flags.Run(), flags.Links(), []command.Flag{
			{Name: "history", Category: outputCategory, Value: "FILE", Doc: "an HTML page with the clients' history"},
			{Name: "accept", Category: outputCategory, Value: "untested", Doc: "let a run pass in which no request was answered"},
		}, reportFlags()),
		Common: []string{"algo", "agents", "param", "duration", "clients", "faults", "kill", "restart", "drop", "dir", "history"},
		Action: runCluster,
	}
}

func runCluster(c *command.Call) (err error) {
	o := flags.ReadRun(c)
	if !c.Bool("in-process") {
		o.Command = nodeProcesses(c)
	}
	if c.IsSet("pause") && o.Command == nil {
		c.Failf("--pause suspends a node's process, but all nodes run in this process")
	}
	timeout := flags.ReadDisconnectAfter(c)
	if timeout != 0 && o.Command == nil {
		o.Command = nodesWithTimeout(timeout)
	}
	if c.IsSet("history") && (o.Clients == 0 || !cluster.Serves(&o.System)) {
		c.Failf("--history: there is none, because no client sends put or get requests")
	}
	if c.IsSet("accept") && c.String("accept") != cluster.Untested {
		c.Failf("--accept %s: a run can only accept %s", c.String("accept"), cluster.Untested)
	}
	out := output.Open(c, "json", "history")
	if c.Err() != nil {
		return c.Err()
	}
	var history bytes.Buffer
	if c.IsSet("history") {
		o.History = &history
	}
	if o.Dir == "" {
		if o.Dir, err = os.MkdirTemp("", c.Name+"-run-"); err != nil {
			return err
		}
	} else if err := makeEmptyFolder(o.Dir); err != nil {
		return err
	}
	meter := watch(c, &o)
	r, err := cluster.Run(c.Context, o)
	meter.Clear()
	passes := err == nil && (r.Verdict == string(validate.Valid) || r.Verdict == c.String("accept"))
	if c.String("dir") == "" {
		if passes {
			os.RemoveAll(o.Dir)
		} else if os.Remove(o.Dir) != nil { // it is not empty
			o.Log("the data and traces of the nodes are in " + o.Dir)
		}
	}
	if err != nil {
		return err
	}
	isInterrupted := c.Context.Err() != nil && (passes || r.Verdict == cluster.Untested)
	switch {
	case isInterrupted, r.Verdict == cluster.Halted, r.Verdict == cluster.Unknown:
		c.Status = command.StatusEnded
	case !passes:
		c.Status = command.StatusViolated
	}
	contents := output.Contents{"history": func(w io.Writer) error { _, err := history.WriteTo(w); return err }}
	return out.Deliver(r, contents, func(page *terminal.Page) { report.WriteRun(page, r, &o.System) })
}

// nodesWithTimeout starts nodes in this process, with a runner.Config.DisconnectAfter.
func nodesWithTimeout(timeout time.Duration) func(runner.Config) cluster.Process {
	return func(config runner.Config) cluster.Process {
		config.DisconnectAfter = timeout
		n, err := runner.Start(config)
		if err != nil {
			return unstarted{err}
		}
		return n
	}
}

// unstarted is the cluster.Process of a node that could not start.
type unstarted struct{ err error }

func (unstarted) Stop()         {}
func (unstarted) Kill()         {}
func (u unstarted) Wait() error { return u.err }

// watch shows the log and the progress of a run on standard error.
func watch(c *command.Call, o *cluster.Options) *terminal.Meter {
	var mu sync.Mutex
	meter := terminal.NewMeter(c.Stderr)
	o.Log = func(line string) {
		mu.Lock()
		defer mu.Unlock()
		meter.Note(c.Name + ": " + line)
	}
	if !c.Bool("quiet") {
		o.Progress = func(q cluster.Progress) {
			mu.Lock()
			defer mu.Unlock()
			meter.Show(q.Elapsed, fmt.Sprintf("%s: %s, %s requests, %s answered", q.Elapsed.Round(time.Second), q.Doing, printable.Grouped(int64(q.Asked)), printable.Grouped(int64(q.Answered))))
		}
	}
	return meter
}

// makeEmptyFolder makes a folder if it does not exist. It is an error if it is not empty.
func makeEmptyFolder(dir string) error {
	err := os.MkdirAll(dir, 0o777)
	if err == nil {
		var entries []os.DirEntry
		if entries, err = os.ReadDir(dir); len(entries) > 0 {
			return command.Usagef("--dir %s is not empty: a run needs an empty folder", dir)
		}
	}
	if err != nil {
		return fmt.Errorf("cannot use %s: %w", dir, wholefile.Bare(err))
	}
	return nil
}
