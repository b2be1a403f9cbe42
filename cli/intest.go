package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/model"
)

// The systems of package service are made by Go tests. With --algo ./payment.TestPay, the
// command runs in the binary of that test, where package service provides a command line
// with this system as its only algorithm.

// Environment variables for the test binary.
const (
	TestCommand = "CAULK_COMMAND" // the test as --algo names it, and the command line, as JSON
	TestReached = "CAULK_REACHED" // the name of a file that the test creates when it runs the command
)

var goTest = regexp.MustCompile(`^(.+)\.(Test[^./]*(?:/.*)?)$`)

// testNamed returns the Go test in --algo, if there is one.
func testNamed(algorithms []model.Algorithm, args []string) (pkg, test string) {
	for i, arg := range args {
		name, ok := strings.CutPrefix(arg, "--algo=")
		if arg == "--algo" && i+1 < len(args) {
			name, ok = args[i+1], true
		}
		m := goTest.FindStringSubmatch(name)
		if ok && m != nil && !slices.ContainsFunc(algorithms, func(a model.Algorithm) bool { return a.Name == name }) {
			return m[1], m[2]
		}
	}
	return "", ""
}

// runInTest builds the test binary of a package, and runs the command in one of its tests.
func runInTest(ctx context.Context, pkg, test string, args []string, std Streams) (status int, err error) {
	if args[1] == "test" {
		return command.StatusBad, fmt.Errorf("%s.%s is a Go test, which fails until the service is correct: run it with go test", pkg, test)
	}
	dir, err := os.MkdirTemp("", "caulk")
	if err != nil {
		return command.StatusBad, err
	}
	defer os.RemoveAll(dir)
	binary, reached := filepath.Join(dir, "test"), filepath.Join(dir, "reached")
	build := exec.CommandContext(ctx, "go", "test", "-c", "-tags", "caulk", "-o", binary, pkg)
	if output, err := build.CombinedOutput(); err != nil {
		return command.StatusBad, fmt.Errorf("cannot build the tests of %s: %w\n%s", pkg, err, strings.TrimSpace(string(output)))
	}
	line, err := json.Marshal(append([]string{pkg + "." + test}, args...))
	if err != nil {
		return command.StatusBad, err
	}
	parts := strings.Split(test, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	if list, err := exec.CommandContext(ctx, binary, "-test.list", parts[0]).Output(); err == nil && len(list) == 0 {
		return command.StatusBad, fmt.Errorf("there is no test %s in %s", test, pkg)
	}
	run := exec.CommandContext(ctx, binary, "-test.run", strings.Join(parts, "/"), "-test.timeout", "0")
	run.Env = append(os.Environ(), TestCommand+"="+string(line), TestReached+"="+reached)
	run.Stdin, run.Stdout, run.Stderr = std.In, std.Out, std.Err
	run.Cancel = func() error { return run.Process.Signal(os.Interrupt) }
	err = run.Run()
	if _, missing := os.Stat(reached); missing != nil {
		return command.StatusBad, fmt.Errorf("%s of %s does not call service.Check", test, pkg)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode(), nil
	}
	return command.StatusOK, err
}
