package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// selected reports whether the caulk command has started this program, and which of some variants of a case it names; "" is
// the case itself. If the command names another case, selected skips the test.
func selected(t *testing.T, variants ...string) (variant string, isCommand bool) {
	t.Helper()
	if !servicetest.IsCommand() {
		return "", false
	}
	variant, isWanted, err := servicetest.Select(servicetest.Case{Name: t.Name(), Variants: variants})
	if err != nil {
		t.Fatal(err)
	}
	if !isWanted {
		t.SkipNow()
	}
	return variant, true
}

// runCommand runs the caulk command on a system and exits. variant follows the name of the test, and can be empty.
// Reports leave out the edited parameters.
func runCommand(t *testing.T, variant string, sys model.System, o explorer.Options, want Want, purity purityCheck, edited ...string) {
	t.Helper()
	setting := trace.SettingOf(&sys)
	setting.From = "" // the system already has that state
	t.Fatal(servicetest.Run(servicetest.Test{
		Name: t.Name() + variant,
		Scenario: &servicetest.Scenario{
			Setting: setting, Flags: searchFlags(o), Properties: o.Properties,
			Accept: slices.Concat(want.Accept, want.expectedCaveats()), CheckPurity: purity.check,
		},
		Open: func(name string, _ time.Duration) (model.Algorithm, func(), error) {
			return algorithmOf(name, sys, o.Algorithm, edited...), func() {}, nil
		},
	}))
}

// algorithmOf returns an algorithm that makes a system. It has other sizes only if maker, which can be nil, has made the system.
func algorithmOf(name string, sys model.System, maker *model.Algorithm, edited ...string) model.Algorithm {
	if _, changed := smaller.New(&sys, maker, smaller.Sizes); maker != nil && changed == nil {
		a := *maker
		a.Name, a.Twins = name, nil
		a.Make = func(c model.Config) model.System {
			if isSizeOf(&sys, c, maker) {
				return withSettingOf(sys, maker)
			}
			return maker.Make(c)
		}
		return a
	}
	a := model.Algorithm{Name: name, Make: func(model.Config) model.System { return sys }}
	for _, param := range slices.Sorted(maps.Keys(sys.Params)) {
		value := sys.Params[param]
		isLeftOut := slices.Contains(edited, param) // a stored path can name a local parameter, but a system with its default does not
		a.Params = append(a.Params, model.Param{Name: param, Default: value, Min: value, Max: value, IsLocal: isLeftOut})
	}
	return a
}

// isSizeOf reports whether a complete config is the one with which an algorithm has made a system.
func isSizeOf(sys *model.System, c model.Config, maker *model.Algorithm) bool {
	differs := func(p model.Param) bool {
		value, isListed := sys.Params[p.Name]
		if !isListed {
			value = p.Default
		}
		return c.Params[p.Name] != value
	}
	hasSameAgents := c.Agents == 0 || c.Agents == len(sys.Agents)
	return hasSameAgents && !slices.ContainsFunc(maker.Params, differs)
}

// withSettingOf returns a system with the setting that its algorithm has given it. The command
// applies the setting of the test, and an effort repeats the difference in smaller settings. All
// else stays as the test has left it, such as the symmetry and the bodies.
func withSettingOf(sys model.System, maker *model.Algorithm) model.System {
	made, _ := maker.System(model.Config{Agents: len(sys.Agents), Params: sys.Params}) // as smaller.New has done
	_ = trace.SettingOf(&made).Apply(&sys)                                             // Algorithm.System checks it again
	return sys
}

// nameOf returns the name under which the caulk command finds a test.
func nameOf(t testing.TB) string { return source.TestPackage() + "." + t.Name() }

// caulkLine returns a line that runs the caulk command with the build flags of this test.
func caulkLine(words ...string) string {
	line := shell.Line(append([]string{"caulk"}, words...)...)
	if flags := source.GoFlags(); flags != "" {
		return shell.WithVariable("GOFLAGS", flags, line)
	}
	return line
}

// commands returns the lines that end the failure of a test. variant is as for runCommand, and the
// report can be nil.
//
// Each command names the test, because nothing else is known to make its system. The test can have
// changed any part of what an algorithm has made, and no program need have that algorithm.
func commands(t testing.TB, variant string, r *explorer.Report, given givenFlags) string {
	if !testflag.WantsDetails() {
		return reproducing(t, given.ofTest...) + "\n" + furtherFlags(r)
	}
	return reproducing(t, given.ofTest...) + "\n" + drawing(nameOf(t)+variant, r, given.ofCaulk...)
}

// commandsOfTwins is commands for both twins.
func commandsOfTwins(t testing.TB, r *explorer.TwinsReport) string {
	if !testflag.WantsDetails() {
		return reproducing(t) + "\n" + furtherFlags(r.Broken)
	}
	return reproducing(t) + "\nThe broken twin. " + drawing(nameOf(t)+brokenVariant, r.Broken) + "\nThe fixed twin. " + drawing(nameOf(t), r.Fixed)
}

// furtherFlags names the flags with which a failed test shows more. The report can be nil.
func furtherFlags(r *explorer.Report) string {
	const details = "For more, and for the commands that draw and debug it, add -" + testflag.DetailsFlag + "."
	if r == nil || r.Violation == nil || outcome.IsWanted() {
		return details
	}
	return "For a page on which to step through the path, add -artifacts. To keep the path as a test, add -" + testflag.KeepFlag + ".\n" + details
}

// reproducing returns the lines that say how to run a test again, with some flags that need no quotes.
func reproducing(t testing.TB, flags ...string) string {
	return "To reproduce it:\n    " + strings.Join(append([]string{goTest(t)}, flags...), " ")
}

// goTest returns a line that runs only a test.
func goTest(t testing.TB) string {
	words := append([]string{"go", "test"}, source.BuildArgs()...)
	return shell.Line(append(words, "-run", source.Pattern(t.Name()))...)
}

// drawing returns the lines that say how to look at the system with a name. The flags are those of its search.
func drawing(name string, r *explorer.Report, flags ...string) string {
	explore := func(output ...string) string {
		return caulkLine(slices.Concat([]string{"explore", name}, flags, output)...)
	}
	const install = "(after go install github.com/caulk-go/caulk/cmd/caulk@main)"
	if r == nil || r.Violation == nil {
		return fmt.Sprintf("To draw it, or to step through it in a browser %s:\n    %s\n    %s", install, explore("--svg", "states.svg"), caulkLine("serve", name))
	}
	text := fmt.Sprintf("To draw it, or to try other moves in a browser %s:\n    %s\n    %s", install, explore("--sequence", outcome.PictureFile), caulkLine("serve", name))
	text += fmt.Sprintf("\nTo debug a handler, save the path, add your prints, and replay it (for a breakpoint, see scenario.Debug):\n    %s\n    %s",
		explore("--json", pathFile), caulkLine("replay", pathFile, "--debug"))
	if outcome.IsWanted() {
		return text
	}
	return "For its sequence diagram, and a page on which to step through it, run go test with -artifacts.\n" + text
}
