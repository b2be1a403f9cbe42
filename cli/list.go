package cli

import (
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

// listCommand lists the unhandled messages.
func listCommand() *command.Command {
	return &command.Command{
		Name:  "list",
		Usage: "list every unhandled message, with the agent state that has no rule for it",
		Description: `An agent that has no rule for a message halts. Lists each such pair of agent state and message with the shortest path to it, nearest first: the next bugs to caulk. The search continues past violations. If FILE is -, the output goes to standard output and the readable list to standard error.

The exit status is 0 even if messages are unhandled. It is 3 if the search ended early, and 1 if a handler panics.`,
		Flags:  slices.Concat(flags.System(), []command.Flag{flags.From()}, flags.Faults(), flags.Bounds(), reportFlags()),
		Common: []string{"algo", "agents", "param", "network", "faults", "depth", "json", "verbose"},
		Action: list,
	}
}

func list(c *command.Call) error {
	sys := flags.ReadSystem(c, nil)
	options := flags.ReadSearch(c, sys)
	options.KeepGoing = true
	options.Graph = explorer.LabelGraph // the report then has all unhandled messages, however large the system is
	out := output.Open(c, "json")
	r, err := search(c, sys, options)
	if err != nil {
		return err
	}
	if v := r.Violation; v != nil && v.Property == report.NoPanic {
		return deliverSearch(c, out, r, sys, commandLinesOf(c, sys))
	}
	for _, note := range r.Notes {
		c.Logf("note: %s", printable.Line(note))
	}
	lacksList := r.Unhandled == nil && r.Halted > 0
	if command.EndedEarly(r) || lacksList {
		c.Status = command.StatusEnded
	}
	addStory(c, r, sys)
	return out.Deliver(r, nil, func(page *terminal.Page) { report.WriteUnhandled(page, r, sys, commandLinesOf(c, sys).explore()) })
}
