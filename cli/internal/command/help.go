package command

import (
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
)

const (
	helpName    = "help"
	versionName = "version"
)

// helpCommand describes the program, or one of its commands.
func helpCommand() *Command {
	return &Command{
		Name:        helpName,
		Usage:       "describe a command",
		ArgsUsage:   "[COMMAND]",
		Description: "Describe a command.",
		Action: func(c *Call) error {
			if c.Arg() == "" {
				return c.Print(overview(c.Program))
			}
			command, err := find(c.Commands, c.Arg())
			if err != nil {
				return err
			}
			return c.Print(command.manual(c.Invocation))
		},
	}
}

// versionCommand is not listed: the documented form is --version.
func versionCommand() *Command {
	return &Command{
		Name:        versionName,
		Description: "Print the version.",
		Action:      func(c *Call) error { return c.Print(c.Name + " " + version() + "\n") },
	}
}

// Module is the path of caulk's module.
const Module = "github.com/caulk-go/caulk"

// version returns the version of the caulk module. The main module of the running
// program may be another one.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "(unknown version)"
	}
	for _, m := range append(info.Deps, &info.Main) {
		if m.Path == Module && m.Version != "" {
			return m.Version + " " + info.GoVersion
		}
	}
	return "(devel) " + info.GoVersion
}

// overview returns the help of the whole program.
func overview(p Program) string {
	var b strings.Builder
	b.WriteString(terminal.Wrap(p.Name+" finds bugs in distributed algorithms: it delivers messages in every order, lets agents and the network fail at every point, and shows the shortest path to a state that violates a property.", 0))
	b.WriteString("\nCommands:\n")
	for _, c := range p.Commands {
		if c.Usage != "" {
			terminal.Entry(&b, "  ", 24, c.Name+" "+c.ArgsUsage, c.Usage)
		}
	}
	example := "NAME"
	if len(p.Algorithms) > 0 {
		example = p.Algorithms[0].Name
	}
	fmt.Fprintf(&b, "\nExamples:\n  %[1]s algos\n  %[1]s explore --algo %[2]s\n", p.Invocation, example)
	fmt.Fprintf(&b, "\n%[1]s help COMMAND describes a command; %[1]s --version prints the version.\n\n", p.Invocation)
	b.WriteString("Exit status: 0 holds, 1 violated, 2 bad usage or input, 3 ended early;\n125 from replay: a move of the path is no longer possible.\n")
	return b.String()
}

// manual returns the help of one command.
func (c *Command) manual(invocation string) string {
	var b strings.Builder
	usage := invocation + " " + c.Name
	if len(c.Flags) > 0 {
		usage += " [FLAGS]"
	}
	fmt.Fprintf(&b, "Usage: %s\n\n%s", strings.TrimSpace(usage+" "+c.ArgsUsage), terminal.Wrap(c.Description, 0))
	for i, f := range c.Flags {
		if i == 0 || f.Category != c.Flags[i-1].Category {
			fmt.Fprintf(&b, "\n%s:\n", f.Category)
		}
		terminal.Entry(&b, "  ", 22, "--"+f.Name+" "+f.Value, f.Doc)
	}
	return b.String()
}
