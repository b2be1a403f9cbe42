package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/sys/shell"
)

// testProgram is the test binary of a package, in which a command runs.
type testProgram struct {
	call      *command.Call
	pkg, test string // as the user has named them
	file      string
	dir       string // of the package
	temp      string
}

// runNamed runs a command line in the case that has the name, or else in the only case below that name. If there are several, the name
// of a service's test means the first, and so does a name in a stored file, which up to v0.1.4 can be that of a test above the case.
func (p *testProgram) runNamed(words []string, isFromFile bool) error {
	name := servicetest.TestName(p.test)
	hasRun, cases, err := p.runCase(name, words)
	if hasRun || err != nil {
		return err
	}
	cases = slices.DeleteFunc(cases, func(c servicetest.Case) bool { return !c.IsBelow(name) })
	switch {
	case len(cases) == 0:
		return p.noSuchCase(name)
	case len(cases) > 1 && !isFromFile && !cases[0].IsService:
		return fmt.Errorf("%s of %s has several cases: name one of %s", printable.Line(p.test), p.pkg, p.list(cases))
	}
	hasRun, _, err = p.runCase(cases[0].Name, words)
	if hasRun || err != nil {
		return err
	}
	return fmt.Errorf("%s of %s has other cases each time that it runs: give them fixed names", printable.Line(p.test), p.pkg)
}

// runCase runs a command line in the case with exactly a name. If there is none, it returns the cases that the test has met in its place.
func (p *testProgram) runCase(name string, words []string) (hasRun bool, others []servicetest.Case, err error) {
	c := p.call
	run := p.command(name, name, words)
	run.Stdin, run.Stdout, run.Stderr = c.Stdin, c.Stdout, c.Stderr
	err = run.Run()
	switch running, missing := os.ReadFile(p.reachedFile()); {
	case run.ProcessState == nil:
		return false, nil, err
	case missing != nil:
		return false, servicetest.ReadCases(p.casesFile()), c.Context.Err()
	case len(running) > 0 || !run.ProcessState.Exited(): // its status is no verdict
		return false, nil, fmt.Errorf("%s of %s has ended without a result: %s", printable.Line(p.test), p.pkg, run.ProcessState)
	}
	c.Status = run.ProcessState.ExitCode()
	return true, nil, nil
}

// noSuchCase returns the error for a name that fits no case. It runs the whole test function to list its cases.
func (p *testProgram) noSuchCase(name string) error {
	function, _, _ := strings.Cut(name, "/")
	if function != name {
		_ = p.command(function, name, nil).Run() // no case has the name, so each only lists itself
	}
	cases := servicetest.ReadCases(p.casesFile())
	if len(cases) == 0 {
		return cmp.Or(p.call.Context.Err(), fmt.Errorf("%s of %s does not call service.Check, and has no such case of scenario.Run", printable.Line(p.test), p.pkg))
	}
	return fmt.Errorf("%s of %s: there is no such case: name one of %s", printable.Line(p.test), p.pkg, p.list(cases))
}

// list returns the names of cases as they are typed in a shell.
func (p *testProgram) list(cases []servicetest.Case) string {
	var names []string
	for _, c := range cases {
		for _, name := range c.Names() {
			names = append(names, shell.Line(p.pkg+"."+name))
		}
	}
	return strings.Join(names, ", ")
}

// command returns a process that runs the tests along and below a name, and a command line in the wanted case.
func (p *testProgram) command(name, wanted string, words []string) *exec.Cmd {
	line, _ := json.Marshal(append([]string{p.pkg + "." + p.test}, words...)) // strings always have an encoding
	_ = os.Remove(p.casesFile())                                              // of an earlier process, if there was one
	run := exec.CommandContext(p.call.Context, p.file, "-test.run", testPattern(name), "-test.timeout", "0")
	run.Dir = p.dir
	run.Env = append(run.Environ(),
		servicetest.ProtocolSetting(),
		TestCommand+"="+string(line),
		TestReached+"="+p.reachedFile(),
		servicetest.CaseVariable+"="+wanted,
		servicetest.CasesVariable+"="+p.casesFile(),
		servicetest.InvocationVariable+"="+p.call.Invocation,
	)
	run.Cancel = func() error { return run.Process.Signal(os.Interrupt) }
	return run
}

func (p *testProgram) reachedFile() string { return filepath.Join(p.temp, "reached") }
func (p *testProgram) casesFile() string   { return filepath.Join(p.temp, "cases") }

// lacksFunction reports whether the package has no test function for the name.
func (p *testProgram) lacksFunction() bool {
	function, _, _ := strings.Cut(p.test, "/")
	list := exec.CommandContext(p.call.Context, p.file, "-test.list", testPattern(function))
	list.Dir = p.dir
	names, err := list.Output()
	return err == nil && len(names) == 0
}

// testPattern returns the value of -test.run for the name of a test.
func testPattern(name string) string {
	parts := strings.Split(name, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	return strings.Join(parts, "/")
}
