package cli

import (
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/report"
)

// algosCommand lists the algorithms.
func algosCommand() *command.Command {
	return &command.Command{
		Name:        "algos",
		Usage:       "list the algorithms, or describe one",
		ArgsUsage:   "[NAME]",
		Description: "Lists the algorithms, one per line. With a name, describes that algorithm: its source, parameters, properties, possible faults, the actions of its agents, and its twins, which are variants with one bug more or less.",
		Action: func(c *command.Call) error {
			if len(c.Args) == 0 {
				return c.Print(report.Algorithms(c.Algorithms))
			}
			algorithm, err := c.Algorithm(c.Arg())
			if err != nil {
				return err
			}
			text, err := report.Algorithm(algorithm, c.Shell("explore", "--algo", algorithm.Name))
			if err != nil {
				return err
			}
			return c.Print(text)
		},
	}
}
