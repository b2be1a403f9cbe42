package command

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/model"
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
		Group:       "Help",
		ArgsUsage:   "[COMMAND] [TOPIC]",
		Description: "Describes a command. The help of a command with many flags shows the common ones, and lists its topics. The topic all shows everything, and the name of a flag shows that flag.",
		Action:      help,
	}
}

func help(c *Call) error {
	if c.Arg() == "" {
		return c.Print(overview(c.Program))
	}
	command, err := find(c.Commands, c.Arg())
	if err != nil {
		return err
	}
	if len(c.Args) == 1 {
		return c.Print(command.summary(c.Program))
	}
	text, err := command.topic(c.Program, c.Args[1])
	if err != nil {
		return err
	}
	return c.Print(text)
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
	fmt.Fprintf(&b, "\nExamples:\n  %s\n  %s\n", p.example("explore", ""), p.Shell("algos"))
	group := ""
	for _, c := range p.Commands {
		if c.Usage == "" {
			continue
		}
		if c.Group != group {
			group = c.Group
			fmt.Fprintf(&b, "\n%s:\n", group)
		}
		terminal.Entry(&b, "  ", 10, c.Name, c.Usage)
	}
	fmt.Fprintf(&b, "\n%[1]s help COMMAND describes a command; %[1]s --version prints the version.\n\n", p.Invocation)
	b.WriteString("Exit status: 0 no violation found (holds, incomplete or untested), 1 violated,\n" +
		"2 bad usage or input, 3 ended early; 125 from replay or test: a move of the\npath is no longer possible.\n")
	return b.String()
}

// example returns a command line for the help, with further flags.
func (p Program) example(command, flags string) string {
	return p.Shell(command, slices.Concat(exampleSystem(p.Algorithms), strings.Fields(flags))...)
}

// exampleSystem returns the flags of the system in the examples. A violation shows best what the program
// does, and a bug that needs flags also shows how to ask for a fault.
func exampleSystem(all []model.Algorithm) []string {
	if len(all) == 0 {
		return []string{"--algo", "NAME"}
	}
	i := slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Bug != "" && a.BugFlags != "" })
	if i < 0 {
		i = max(0, slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Bug != "" }))
	}
	return append([]string{"--algo", all[i].Name}, BugFlags(&all[i])...)
}

// BugFlags returns the words of an algorithm's BugFlags.
func BugFlags(a *model.Algorithm) []string {
	words, err := shellquote.Split(a.BugFlags)
	if err != nil { // a quote that is not closed is a part of a value
		return strings.Fields(a.BugFlags)
	}
	return words
}
