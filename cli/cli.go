// Package cli is caulk's command line over any list of algorithms.
//
// cmd/caulk passes the algorithms that come with caulk. Call Main to get the same
// command line for your own algorithms:
//
//	func main() { os.Exit(cli.Main(myalgos.All())) }
//
// Results go to standard output, progress and errors to standard error. The
// exit status is 0 if every property holds, at least up to the depth that the
// user set; 1 if a property is violated or a handler panics; 2 for bad usage, bad
// input, and an algorithm that cannot be searched; 3 if the search ended early; and
// 125 if replay finds that a move of the path is no longer possible. Without
// arguments, the program prints the help to standard error and exits with 2, so that
// a script with a missing command fails.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"

	urfave "github.com/urfave/cli/v2"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Streams are the standard streams of one run. Each is used from one
// goroutine at a time.
type Streams struct {
	In       io.Reader
	Out, Err io.Writer // colour and a progress line only where one is a terminal
}

// Main runs the command line of this process over the algorithms, and returns
// the exit status. The first interrupt ends a search, which then reports what
// it found; the second kills the process.
func Main(algorithms []model.Algorithm) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop)
	return Run(ctx, algorithms, os.Args, Streams{os.Stdin, os.Stdout, os.Stderr})
}

// Run is Main with explicit arguments and streams. The last element of the path
// args[0] is the program's name in messages. Cancelling the context ends a search early.
func Run(ctx context.Context, algorithms []model.Algorithm, args []string, std Streams) int {
	if pkg, test := testNamed(algorithms, args[1:]); test != "" {
		status, err := runInTest(ctx, pkg, test, args, std)
		if err != nil {
			fmt.Fprintf(std.Err, "%s: %s\n", filepath.Base(args[0]), err)
		}
		return status
	}
	p := &program{name: strings.TrimSuffix(filepath.Base(args[0]), ".exe"), call: callOf(args[0]), algorithms: algorithms, std: std}
	if err := p.runCommands(ctx, p.commands(), args[1:]); err != nil {
		fmt.Fprintf(std.Err, "%s: %s\n", p.name, strings.ReplaceAll(p.explain(err), "\n", "\n"+p.name+": "))
		switch {
		case p.status != statusOK:
		case errors.Is(err, context.Canceled):
			p.status = statusEnded
		default:
			p.status = statusBad
		}
	}
	return p.status
}

// program is one run of the command line.
type program struct {
	name       string // begins messages
	call       string // runs the program again, in a shell
	algorithms []model.Algorithm
	std        Streams

	command string // the running command, for hints; empty until it is known
	status  int    // the exit status
}

// callOf returns the shell command that runs a program with this path again. A program run
// by "go run" has no lasting path.
func callOf(path string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok || !strings.Contains(filepath.ToSlash(path), "/go-build") {
		return trace.CommandLine(strings.TrimSuffix(path, ".exe"))
	}
	if mod, err := os.ReadFile("go.mod"); err == nil && strings.Contains(string(mod), "module "+info.Main.Path+"\n") {
		return "go run ." + strings.TrimPrefix(info.Path, info.Main.Path)
	}
	return "go run " + info.Path
}

// shell returns the command line that runs a command.
func (p *program) shell(command string, flags ...string) string {
	return strings.TrimSpace(p.call + " " + command + " " + trace.CommandLine(flags...))
}

func (p *program) runCommands(ctx context.Context, commands []*urfave.Command, args []string) error {
	for _, c := range commands {
		c.HideHelp = true // caulk has its own help command
	}
	app := &urfave.App{
		Name:                      p.name,
		Commands:                  commands,
		HideHelp:                  true,
		Reader:                    p.std.In,
		Writer:                    p.std.Out,
		ErrWriter:                 p.std.Err,
		DisableSliceFlagSeparator: true,                            // a start value may contain a comma
		ExitErrHandler:            func(*urfave.Context, error) {}, // Run reports errors
	}
	args, err := p.normalize(app, args)
	if err != nil {
		return err
	}
	return app.RunContext(ctx, append([]string{p.name}, args...))
}

// commands lists the commands in the order of the help text.
func (p *program) commands() []*urfave.Command {
	commands := []*urfave.Command{
		p.algosCommand(),
		p.exploreCommand(),
		p.joinCommand(),
		p.mergeCommand(),
		p.listCommand(),
		p.diffCommand(),
		p.replayCommand(),
		p.serveCommand(),
		p.runCommand(),
		p.nodeCommand(),
		p.validateCommand(),
		p.testCommand(),
		p.vetCommand(),
	}
	return append(commands, p.helpCommand(), p.versionCommand())
}

// print writes a result to standard output.
func (p *program) print(text string) error {
	if _, err := io.WriteString(p.std.Out, text); err != nil {
		return fmt.Errorf("cannot write to standard output: %w", err)
	}
	return nil
}
