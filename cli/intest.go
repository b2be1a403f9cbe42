package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/testbinary"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/textfile"
)

// The systems of packages service and scenario are made by Go tests. This file builds such a test, cases.go starts it,
// and service.go runs the command in it. See package servicetest.

// Environment variables for the test binary.
const (
	TestCommand = servicetest.CommandVariable // the test as --algo names it, and the command line, as JSON
	TestReached = servicetest.ReachedVariable // the name of a file that the test creates when it runs the command
)

// forwardToTests makes a command run in a Go test, if its algorithm is one.
func forwardToTests(cmd *command.Command) {
	action := cmd.Action
	cmd.Action = func(c *command.Call) error {
		name := algorithmName(c, cmd)
		pkg, test, isTest := servicetest.SplitName(name)
		if _, unknown := c.Algorithm(name); !isTest || unknown == nil {
			return action(c)
		}
		switch cmd.Name {
		case "explore", "list", "merge", "replay", "serve":
			return runInTest(c, cmd, pkg, test)
		case "test":
			return fmt.Errorf("%s is a Go test already: run it with go test, and add -caulk.keep to keep the path of a failure", name)
		}
		return fmt.Errorf("%s is a Go test, on which only explore, list, merge, replay and serve work; for agents, %s", name, mainAdvice(cmd))
	}
}

// mainAdvice says how to get a command for one's own agents.
func mainAdvice(cmd *command.Command) string {
	return "write a model.Algorithm that makes their system, and a program with func main() { os.Exit(cli.Main([]model.Algorithm{algorithm})) }, " +
		"and then use go run . " + cmd.Name + " with the name of the algorithm"
}

// algorithmName returns the algorithm in the flags, or else in the file that the command reads. The command
// itself reports what is wrong with that file.
func algorithmName(c *command.Call, cmd *command.Command) string {
	if c.IsSet("algo") || cmd.Name == "test" {
		return cmp.Or(c.String("algo"), c.Arg())
	}
	file := cmp.Or(c.String("resume"), c.String("path"), c.Arg())
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || file == "-" { // a pipe can be read only once
		return ""
	}
	switch cmd.Name {
	case "explore":
		saved, _ := explorer.ReadCheckpoint(file)
		return saved.Setting.Algo
	case "merge":
		var shard explorer.Report
		if text, err := textfile.Read(file, textfile.Report); err == nil && textfile.Unmarshal(text, &shard) == nil {
			return shard.Algo
		}
	case "replay", "serve":
		if path, _, _ := readPath(c, file); path.Setting != nil {
			return path.Setting.Algo
		}
	}
	return ""
}

// runInTest builds the test binary of a package, and runs the command in one of its tests.
func runInTest(c *command.Call, cmd *command.Command, pkg, test string) error {
	defer c.Watchdog.Pause()() // the test gets the interrupt, and has files to remove
	here, err := os.Getwd()
	if err != nil {
		return err
	}
	temp, err := os.MkdirTemp(absoluteFile(here, os.TempDir()), "caulk")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	program, dir, err := testbinary.Build(c.Context, pkg, temp)
	if err != nil {
		return fmt.Errorf("cannot build the tests of %s: %w", pkg, err)
	}
	p := &testProgram{call: c, pkg: pkg, test: test, file: program, dir: dir, temp: temp}
	if p.lacksFunction() {
		return fmt.Errorf("there is no test %s in %s", test, pkg)
	}
	return p.runNamed(append([]string{c.Name}, absoluteWords(c, cmd, here)...), !c.IsSet("algo"))
}

// absoluteWords returns the command line with absolute file names, because a test runs in the folder of its
// package.
func absoluteWords(c *command.Call, cmd *command.Command, here string) []string {
	words := []string{cmd.Name}
	for _, f := range cmd.Flags {
		switch {
		case slices.ContainsFunc(f.EnvVars, func(v string) bool { return os.Getenv(v) == c.String(f.Name) }):
		case f.Value == "FILE" && c.IsSet(f.Name):
			words = append(words, "--"+f.Name, absoluteFile(here, c.String(f.Name)))
		default:
			words = append(words, c.Words([]command.Flag{f})...)
		}
	}
	for _, file := range c.Args {
		words = append(words, absoluteFile(here, file))
	}
	return words
}

func absoluteFile(here, name string) string {
	if name == "-" || filepath.IsAbs(name) {
		return name
	}
	return here + string(filepath.Separator) + name // filepath.Join would resolve .. without regard to links
}
