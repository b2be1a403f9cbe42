// Command caulk-vet reports handlers that are not pure functions, by their
// source, and says of each what to do instead.
//
//	go run github.com/caulk-go/caulk/cmd/caulk-vet ./...
//	go vet -vettool=$(which caulk-vet) ./...
//
// The first runs the second, with the program itself for the tool. The exit
// status is 0 if there is nothing to report.
//
// It reports where a pointer or an error in a state or a message is compared by
// its address, unless the package lists the constant in the system's Values.
//
// It also notes a model.Counter that is divided, or compared with a constant
// other than 0, and a method of an agent that has the signature of an optional
// one and nearly its name, such as Action for Actions. It notes an unused
// result of a method that changes only a copy, such as WithFaults.
// A note does not change the exit status. The second form prints
// no notes for a package whose result go vet takes from its cache.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis/unitchecker"

	"github.com/caulk-go/caulk/vet"
)

func main() {
	args := os.Args[1:]
	for _, arg := range args {
		if strings.HasSuffix(arg, ".cfg") || strings.HasPrefix(arg, "-V") || arg == "-flags" || arg == "help" {
			unitchecker.Main(vet.Analyzer(), countersAnalyzer(), methodsAnalyzer(), copiesAnalyzer()) // go vet calls; it ends the process
		}
	}
	err := runGoVet(args)
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit):
		os.Exit(exit.ExitCode())
	case err != nil:
		fmt.Fprintf(os.Stderr, "caulk-vet: cannot run go vet: %s\n", err)
		os.Exit(2)
	}
}

// runGoVet runs go vet with this program as its tool. The cache of go vet keeps only diagnostics, so the notes must be such. If
// there was any diagnostic, a silent run without the notes gives the exit status.
func runGoVet(args []string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	goVet := func(flags ...string) *exec.Cmd {
		return exec.Command("go", slices.Concat([]string{"vet", "-vettool=" + self}, flags, args)...)
	}
	cmd := goVet("-counters.report", "-methods.report", "-copies.report")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = cmd.Run()
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 1 {
		return err
	}
	return goVet("-counters=false", "-methods=false", "-copies=false").Run()
}
