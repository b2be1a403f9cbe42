package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
)

// vetCommand finds impure handlers in the source code. The analyzer is a separate program,
// so that caulk itself does not depend on golang.org/x/tools.
func vetCommand() *command.Command {
	return &command.Command{
		Name:      "vet",
		Usage:     "find handlers that are not pure functions, by static analysis",
		ArgsUsage: "[PACKAGE...]",
		Description: `Checks the methods, actions, observers and properties of agents, and what they call in the same module. Reports what a pure function must not do: read the clock, use random numbers, do IO, share memory, start goroutines, use channels, write to package variables or through an argument, or depend on the order of a map. Each report says what to do instead. A function with the line //caulk:impure in its comment is not checked. Packages are named as for go vet (default: ./...).

It also reports where a pointer or an error in a state or a message is compared by its address, as errors.Is does, unless the package lists that constant in the Values of its system.

It notes a model.Counter that is divided, or compared with a constant other than 0, because --shift assumes that neither happens. It also notes a method of an agent that has the signature of an optional one and nearly its name, such as Action for Actions, and an unused result of a method that changes only a copy, such as WithFaults. A note does not change the exit status.

The command needs Go: it builds ` + vetProgram + ` in the version of caulk that the current module requires, and runs it through go vet. For an editor or a script: go vet -vettool=$(which caulk-vet), which prints no notes for a package that is in the cache of go vet.

The exit status is 0 if there is nothing to report, 1 if there is, or if a package does not build, and 2 if the analyzer cannot be built.`,
		Action: vet,
	}
}

const vetProgram = command.Module + "/cmd/caulk-vet"

func vet(c *command.Call) (err error) {
	packages := c.Args
	if len(packages) == 0 {
		packages = []string{"./..."}
	}
	folder, err := os.MkdirTemp("", "caulk-vet-")
	if err != nil {
		return fmt.Errorf("cannot make a folder for the analyzer: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	tool := filepath.Join(folder, "caulk-vet.exe") // Windows needs the extension, and other systems ignore it
	build := []string{"build", "-o", tool, vetProgram}
	out, err := exec.CommandContext(c.Context, "go", "env", "GOMOD", "GOWORK").Output()
	if own, alone := strings.CutSuffix(string(out), ".mod\n\n"); err == nil && alone {
		// Copies of go.mod and go.sum get what only the analyzer needs. A workspace does not allow this.
		copied := filepath.Join(folder, "go")
		for _, suffix := range []string{".mod", ".sum"} {
			text, err := os.ReadFile(own + suffix)
			if err = errors.Join(err, os.WriteFile(copied+suffix, text, 0o600)); err != nil {
				return fmt.Errorf("cannot copy go%s for the analyzer: %w", suffix, err)
			}
		}
		build = slices.Insert(build, 1, "-mod=mod", "-modfile="+copied+".mod")
	}
	if err := runReporting(c.Context, c.Stderr, "go", build...); err != nil {
		return fmt.Errorf("cannot build the analyzer (%w): in a module that requires caulk, run go mod edit -tool %s, and then go mod tidy", err, vetProgram)
	}
	err = runReporting(c.Context, c.Stdout, tool, packages...)
	if _, reported := errors.AsType[*exec.ExitError](err); reported && c.Context.Err() == nil {
		c.Status = command.StatusViolated
		return nil
	}
	return err
}

// runReporting runs a program, and writes all its output to reports.
func runReporting(ctx context.Context, reports io.Writer, program string, args ...string) error {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr = reports, reports
	return cmd.Run()
}
