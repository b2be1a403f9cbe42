// Package command parses a command line, and calls the command that it names. It also provides the
// help, and defines usage errors and exit statuses.
package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Command is a command of the program.
type Command struct {
	Name        string
	Usage       string // one line, for the list of commands; empty: it is not listed
	Group       string // the heading in that list
	ArgsUsage   string // the arguments: [NAME] is optional, and NAME... can be repeated
	Description string
	Flags       []Flag
	Action      func(*Call) error

	// A command with many flags names the Common ones. Its help then shows only these, and has topics for
	// the other flags and for the Details, which continue the Description.
	Common   []string
	Details  string
	Examples []Example

	// FileFlag is the flag that an argument sets if it names a file, and no algorithm. It can be empty.
	FileFlag string

	// Verbatim makes all words after the command its arguments, also flags. They are for another program.
	Verbatim bool
}

// Example is a use of a command, for the help. The help puts the flags of a system before the Flags.
type Example struct{ Doc, Flags string }

// Flag is a flag of a command.
type Flag struct {
	Name       string
	Category   string // the heading in the help; its last word is the name of a topic
	Value      string // the placeholder in the help; empty: the flag takes no value
	Repeatable bool
	EnvVars    []string // provide the default
	Doc        string
	Brief      string // takes the place of a long Doc in the list of common flags
}

// AgentList is the Value of a flag that takes agents, separated by commas.
const AgentList = "IDS"

func (f *Flag) isBool() bool { return f.Value == "" }

// Without removes flags from a list.
func Without(flags []Flag, names ...string) []Flag {
	return slices.DeleteFunc(flags, func(f Flag) bool { return slices.Contains(names, f.Name) })
}

// Only keeps some flags of a list.
func Only(flags []Flag, names ...string) []Flag {
	return slices.DeleteFunc(flags, func(f Flag) bool { return !slices.Contains(names, f.Name) })
}

// Program is what all commands share.
type Program struct {
	Name           string // begins messages
	Invocation     string // runs the program again, in a shell
	Algorithms     []model.Algorithm
	Subject        Subject
	Commands       []*Command // in the order of the help
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Watchdog       *Watchdog // can be nil

	// CheckPurity repeats calls in new processes, and returns the error of purity.Children.Check. It is nil if the program cannot run again.
	CheckPurity func(context.Context, *model.System) error
}

// Subject is the kind of thing that the Algorithms describe: systems of agents, or the test of a service.
type Subject interface {
	// ReadSystem makes the system that the flags describe. base has their defaults, and can be nil.
	ReadSystem(c *Call, base *trace.Setting) *model.System

	// CheckEffort refuses the flags that do not go with --effort.
	CheckEffort(c *Call)

	// Search explores that system, and shows the progress on standard error.
	Search(c *Call, sys *model.System, o explorer.Options) (*explorer.Report, error)
}

// Run calls the command that the arguments name, prints its error, and returns the exit status.
func (p Program) Run(ctx context.Context, args []string) int {
	p.Commands = append(slices.Clip(p.Commands), helpCommand(), versionCommand())
	c := &Call{Program: p, Context: ctx}
	if len(args) == 0 {
		c.Stdout, c.Status, args = c.Stderr, StatusBad, []string{helpName}
	}
	err := c.run(args[0], args[1:])
	if err = cmp.Or(err, c.err); err == nil {
		return c.Status
	}
	p.Logf("%s", strings.ReplaceAll(c.Explain(err), "\n", "\n"+p.Name+": "))
	if errors.Is(err, context.Canceled) {
		return cmp.Or(c.Status, StatusEnded)
	}
	return cmp.Or(c.Status, StatusBad)
}

// Shell returns the command line that runs a command.
func (p Program) Shell(command string, flags ...string) string {
	return strings.TrimSpace(p.Invocation + " " + command + " " + shell.Line(flags...))
}

// Print writes a result to standard output.
func (p Program) Print(text string) error {
	if _, err := io.WriteString(p.Stdout, text); err != nil {
		return fmt.Errorf("cannot write to standard output: %w", err)
	}
	return nil
}

// Logf writes a line to standard error, after the name of the program. It replaces what cannot be printed.
func (p Program) Logf(format string, args ...any) {
	fmt.Fprintf(p.Stderr, "%s: %s\n", p.Name, printable.Lines(fmt.Sprintf(format, args...)))
}

// Algorithm returns the algorithm with a name. The name can be empty if there is only one. Its case
// matters only if several names differ in nothing else.
func (p Program) Algorithm(name string) (*model.Algorithm, error) {
	hint := p.Invocation + " algos lists them"
	if name == "" && len(p.Algorithms) == 1 {
		return &p.Algorithms[0], nil
	}
	if name == "" {
		return nil, Hintf(hint, "--algo NAME is missing")
	}
	var names []string
	var alike []*model.Algorithm
	for i, a := range p.Algorithms {
		if a.Name == name {
			return &p.Algorithms[i], nil
		}
		if strings.EqualFold(a.Name, name) {
			alike = append(alike, &p.Algorithms[i])
		}
		names = append(names, a.Name)
	}
	if len(alike) == 1 {
		return alike[0], nil
	}
	if isOfUsersCode(name) {
		hint = "to check your own system, name its Go test, as in " + p.Invocation + " explore ./PACKAGE.TestName, or pass it to cli.Main"
	}
	return nil, Hintf(hint, "there is no algorithm %q%s", name, didYouMean("", name, names))
}

// isOfUsersCode reports whether a name looks like that of a folder, a Go file or a test.
func isOfUsersCode(name string) bool {
	return strings.ContainsAny(name, "./") || strings.HasPrefix(name, "Test")
}

// System makes the system of a setting.
func (p Program) System(s trace.Setting) (model.System, error) {
	algorithm, err := p.Algorithm(s.Algo)
	if err != nil {
		return model.System{}, err
	}
	return s.System(algorithm)
}
