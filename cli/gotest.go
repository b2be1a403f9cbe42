package cli

import (
	"cmp"
	"fmt"
	"go/build"
	"go/format"
	"go/parser"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/renamed"
	"github.com/caulk-go/caulk/internal/harness/gotest"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

const testCategory = "The test"

// testFlags returns the flags for the package and the file of the test.
func testFlags() []command.Flag {
	return []command.Flag{
		{Name: "expr", Category: testCategory, Value: "EXPR", Doc: "the argument of cli.Main in your main function: a Go expression of type []model.Algorithm (default: algos.All(), for the algorithms that come with caulk)", Brief: "the argument of cli.Main in your main function"},
		{Name: "import", Category: testCategory, Value: "PATH", Doc: "import path of the package that the expression uses, or NAME=PATH (default: none, the expression uses the package of the test)", Brief: "import path of the package that the expression uses"},
		{Name: "package", Category: testCategory, Value: "NAME", Doc: "package clause of the test (default: by the Go files in the folder of --out)"},
		{Name: "out", Category: testCategory, Value: "FILE", Doc: "where to write the test, such as raft/found_test.go (default: standard output)", Brief: "where to write the test (default: standard output)"},
	}
}

// testCommand writes a Go test from a counterexample.
func testCommand(program string) *command.Command {
	return &command.Command{
		Name:      "test",
		Usage:     "write a Go test that replays the path to a violation",
		ArgsUsage: "[PATH.json]",
		Description: `Searches as explore does, and writes a test for the nearest violation or, if no property is violated, for each unhandled message. With a path file, as for replay, it writes a test for that path without a search. The test fails as long as that path, a similar one or a brief search leads to the error.

The test needs the expression that your main function passes to cli.Main. If that is raft.All(), from another package:

  ` + program + ` test --algo NAME --expr 'raft.All()' --import example.org/raft --out raft_test.go

If it is []model.Algorithm{algorithm()}, a function of package main, write the test into the folder of that package:

  ` + program + ` test --algo NAME --expr '[]model.Algorithm{algorithm()}' --out found_test.go`,
		Details: `A case of package scenario needs no such program: run it with go test -caulk.keep.

Exit status:

  0  a test was written, or there was no error to write one for
  1  a violated property has no path, because no state satisfies it; or
     no error was found, but there is a caveat, as with explore
  2  bad usage
  3  a limit or an interrupt ended the search before anything was found

With a path file that no longer leads to a violation: 0 if every move is possible, and 125 if one is not.`,
		Flags:  slices.Concat(flags.System(), flags.Faults(), []command.Flag{flags.Effort()}, command.Without(flags.Order(), "keep-going"), flags.Bounds(), testFlags(), acceptFlags()),
		Common: []string{"algo", "faults", "out", "expr", "import"},
		Action: writeTest,
	}
}

func writeTest(c *command.Call) error {
	if namesAlgorithm(c) {
		c.Default("algo", c.Arg())
		c.Args = nil
	}
	path := pathToTest(c)
	sys := flags.ReadSystem(c, path.Setting)
	termsOf(c) // a mistake must show before the search
	c.Default("out", "-")
	out := output.Open(c, "out")
	if c.Err() != nil {
		return c.Err()
	}
	file, err := testFile(c, sys)
	if err != nil {
		return err
	}
	var reason string // for an empty list of tests
	if c.Arg() != "" {
		var o trace.Outcome
		if o, err = testOfPath(c, sys, path, file); o.Verdict == trace.Diverged {
			c.Status = command.StatusDiverged
		}
		reason = o.String()
	} else {
		reason, err = testOfSearch(c, sys, file)
	}
	if err != nil {
		return err
	}
	if len(file.Tests) == 0 {
		c.Logf("no test is written: %s", reason)
		return nil
	}
	source, err := formatted(file)
	if err != nil {
		return err
	}
	return out.Write("out", source)
}

// formatted returns the source of a file whose expression can lack the usual spaces.
func formatted(file *gotest.File) ([]byte, error) {
	source, err := file.Source()
	if err != nil {
		return nil, err
	}
	return format.Source(source)
}

// namesAlgorithm reports whether the argument stands for --algo, as in other commands, and not for a file.
func namesAlgorithm(c *command.Call) bool {
	if info, err := os.Stat(c.Arg()); err == nil && !info.IsDir() {
		return false
	}
	_, err := model.FindAlgorithm(c.Algorithms, c.Arg())
	return err == nil && !c.IsSet("algo")
}

// pathToTest reads the path in the argument, if there is one.
func pathToTest(c *command.Call) trace.Path {
	name := c.Arg()
	if name == "" {
		return trace.Path{}
	}
	if words := c.Words([]command.Flag{flags.Effort()}, flags.Order(), flags.Bounds()); words != nil {
		c.Failf("%s: the path is in %s, so there is no search", words[0], name)
		return trace.Path{}
	}
	path, warnings, err := readPath(c, name)
	c.WarnOfFile(name, warnings)
	if c.Check(err) && path.Setting != nil && path.Setting.From != "" {
		c.Check(fmt.Errorf("%s begins in %s, a state of a trace, which a Go test does not have: use %s", name, path.Setting.From, c.Shell("replay", name)))
	}
	return path
}

// testFile returns the test file without its tests. It checks the flags for names, so that
// errors come before the search.
func testFile(c *command.Call, sys *model.System) (*gotest.File, error) {
	f := &gotest.File{Algorithms: c.String("expr"), Import: c.String("import")}
	if f.Algorithms == "" {
		algorithm, err := c.Algorithm(sys.Name)
		if err != nil {
			return nil, err
		}
		made := packageOf(algorithm)
		switch {
		case f.Import != "":
			return nil, command.Usagef("--import needs --expr, the list of algorithms in that package")
		case made == "main":
			return nil, command.Usagef("add --expr with the argument of cli.Main in your main function, and write the test into its folder: %s", c.Shell("test", "--algo", sys.Name, "--expr", "[]model.Algorithm{algorithm()}", "--out", "found_test.go"))
		case !isWithin(made, ownAlgorithms):
			return nil, command.Usagef("add --expr with the argument of cli.Main in your main function, and --import with its package: %s is made in %s", sys.Name, made)
		}
		f.Algorithms, f.Import = "algos.All()", ownAlgorithms
	}
	if f.Package = c.String("package"); f.Package == "" {
		folder := filepath.Dir(c.String("out"))                             // the current one for -
		if found, _ := build.ImportDir(folder, 0); len(found.GoFiles) > 0 { // after an error, there are none
			f.Package = found.Name
		}
		switch {
		case f.Import != "":
			f.Package = cmp.Or(f.Package, "caulk") + "_test"
		case f.Package == "":
			return nil, command.Usagef("add --package: there is no Go file in %s that names it", folder)
		}
	}
	if _, err := parser.ParseExpr(f.Algorithms); err != nil {
		return nil, command.Usagef("--expr: %s is not a Go expression: %s", f.Algorithms, err)
	}
	if _, err := f.Source(); err != nil {
		return nil, command.Usagef("--package or --import is not valid in Go: %s", err)
	}
	return f, nil
}

// packageOf returns the import path of the package that makes an algorithm's systems.
func packageOf(a *model.Algorithm) string {
	name := runtime.FuncForPC(reflect.ValueOf(a.Make).Pointer()).Name()
	slash := strings.LastIndex(name, "/") + 1
	last, _, _ := strings.Cut(name[slash:], ".")
	return name[:slash] + strings.ReplaceAll(last, "%2e", ".")
}

// ownAlgorithms is the package with the algorithms that come with caulk.
const ownAlgorithms = command.Module + "/algos"

// isWithin reports whether a package is another one, or in a folder of it.
func isWithin(path, other string) bool { return strings.HasPrefix(path+"/", other+"/") }

// testOfPath replays a path, and adds its test if it still fails.
func testOfPath(c *command.Call, sys *model.System, path trace.Path, file *gotest.File) (trace.Outcome, error) {
	o, err := trace.Replay(sys, path)
	if err != nil || o.Verdict != trace.StillFails {
		return o, err
	}
	path.Property = renamed.Property(sys, path.Property)
	subject, reason := path.Property, ""
	if o.Panic != nil {
		subject, reason = report.NoPanic, o.Panic.Sentence()
	}
	for _, f := range o.Failures {
		subject, reason = cmp.Or(subject, f.Property, f.Reason), cmp.Or(reason, f.String())
	}
	explore := ""
	if hasFlags(c, sys) && file.Function == "" {
		explore = c.Shell("explore", timeouts.Flags(sys)...)
	}
	setting := trace.SettingOf(sys)
	file.Tests = []gotest.Test{{
		Subject: subject, Reason: reason, Command: explore,
		Path: trace.Path{Setting: &setting, Property: path.Property, LoopFrom: path.LoopFrom, Steps: o.Steps()},
	}}
	return o, nil
}

// testOfSearch adds the tests of a search, or returns the reason why there is none.
func testOfSearch(c *command.Call, sys *model.System, file *gotest.File) (reason string, err error) {
	options := flags.ReadSearch(c, sys)
	options.Graph = explorer.LabelGraph // the report then has all unhandled messages, however large the system is
	if options.Search == explorer.Random || options.Effort > 0 {
		options.Graph = explorer.NoGraph
	}
	r, err := search(c, sys, options)
	if err != nil {
		return "", err
	}
	for _, note := range r.Notes {
		c.Logf("note: %s", printable.Line(note))
	}
	setting := r.Setting
	setting.OtherStarts = nil // a path has one start
	if v := r.Violation; v != nil {
		if v.Start != nil {
			setting.Starts = v.Start
		}
		file.Tests = []gotest.Test{{
			Subject: v.Property, Reason: v.Property + ": " + v.Reason, Command: commandLinesOf(c, sys).explore(),
			Path: trace.Path{Setting: &setting, Property: v.Property, LoopFrom: v.LoopFrom, Steps: v.Path},
		}}
		return "", nil
	}
	if r.Unhandled != nil {
		for _, a := range *r.Unhandled {
			file.Tests = append(file.Tests, gotest.Test{
				Subject: a.AgentState + " " + a.Message, Reason: fmt.Sprintf("an agent in %s receives %s and halts", a.AgentState, a.Message),
				Command: commandLinesOf(c, sys).list(), Path: trace.Path{Setting: &setting, Steps: a.Path},
			})
		}
	}
	if len(file.Tests) > 0 {
		return "", nil
	}
	if objection := setStatus(c, r); objection != "" {
		for _, line := range append(caveats.Lines(r.Caveats), objection) {
			c.Logf("%s", line)
		}
	}
	return report.Verdict(r), nil
}
