package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/testbinary"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/servicetest"
)

// The systems of packages service and scenario are made by Go tests. This file starts such a test, and service.go runs the
// command in it. See package servicetest.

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
		case "explore", "list", "replay", "serve":
			return runInTest(c, cmd, pkg, test)
		case "test":
			return fmt.Errorf("%s is a Go test, which fails until the service is correct: run it with go test", name)
		}
		return fmt.Errorf("%s is a Go test: only explore, list, replay and serve work on a service", name)
	}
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
	line, err := json.Marshal(append([]string{pkg + "." + test, c.Name}, absoluteWords(c, cmd, here)...))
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
	parts := strings.Split(test, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	if lacksTest(c.Context, program, dir, parts[0]) {
		return fmt.Errorf("there is no test %s in %s", test, pkg)
	}
	reached := filepath.Join(temp, "reached")
	run := exec.CommandContext(c.Context, program, "-test.run", strings.Join(parts, "/"), "-test.timeout", "0")
	run.Dir = dir
	run.Env = append(run.Environ(), TestCommand+"="+string(line), TestReached+"="+reached, servicetest.InvocationVariable+"="+c.Invocation)
	run.Stdin, run.Stdout, run.Stderr = c.Stdin, c.Stdout, c.Stderr
	run.Cancel = func() error { return run.Process.Signal(os.Interrupt) }
	err = run.Run()
	switch running, missing := os.ReadFile(reached); {
	case run.ProcessState == nil:
		return err
	case missing != nil:
		return cmp.Or(c.Context.Err(), fmt.Errorf("%s of %s does not call service.Check, and has no such case of scenario.Run", test, pkg))
	case len(running) > 0 || !run.ProcessState.Exited(): // its status is no verdict
		return fmt.Errorf("%s of %s has ended without a result: %s", test, pkg, run.ProcessState)
	}
	c.Status = run.ProcessState.ExitCode()
	return nil
}

func lacksTest(ctx context.Context, program, dir, pattern string) bool {
	list := exec.CommandContext(ctx, program, "-test.list", pattern)
	list.Dir = dir
	names, err := list.Output()
	return err == nil && len(names) == 0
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
