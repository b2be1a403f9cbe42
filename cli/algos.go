package cli

import (
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
)

// algosCommand lists the algorithms.
func algosCommand() *command.Command {
	return &command.Command{
		Name:        "algos",
		Usage:       "list the algorithms, or describe one",
		ArgsUsage:   "[NAME]",
		Description: "Lists the algorithms by subject, with broken twins on the line of their algorithm. With a name, describes that algorithm: its source, parameters, properties, possible faults, the actions of its agents, and its twins, which are variants with one bug more or less.",
		Flags: []command.Flag{
			{Name: "all", Category: outputCategory, Doc: "list every algorithm on a line of its own, which begins with its name, without headings"},
		},
		Action: func(c *command.Call) error {
			if len(c.Args) == 0 {
				return listAlgorithms(c)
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

func listAlgorithms(c *command.Call) error {
	page := terminal.NewPage(c.Stdout, false)
	if c.Bool("all") {
		report.WriteAlgorithms(page, c.Algorithms)
	} else {
		report.WriteCatalogue(page, c.Algorithms)
	}
	return c.Print(page.String())
}
