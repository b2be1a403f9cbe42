package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"unicode"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/gotest"
	"github.com/caulk-go/caulk/internal/harness/purity"
	"github.com/caulk-go/caulk/internal/harness/testflag"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// ReplayCase is Replay for the system of a case of Run or RunTwins. With -caulk.keep, a case that fails with a violation writes
// a test that calls it.
//
// test is the function that has the case, and the path names the case. ReplayCase runs that function, but searches none of its
// cases. The faults and the starts are those of the path, and so are the sizes if the case has an Algorithm. So the test keeps
// its bug if the case gets a smaller setting. The other parameters, the selected properties and the accepted caveats are those of the case.
//
// The test is skipped only with its case: if the function skips itself, or if -short, -skip or -run can have left the case out.
func ReplayCase(t *testing.T, test func(*testing.T), path string) {
	t.Helper()
	p, err := readPath(t, path)
	if err != nil {
		t.Fatal(printable.Lines(err.Error()))
	}
	_, name, _ := servicetest.SplitName(p.Setting.Algo)
	_, subtest, _ := strings.Cut(name, "/")
	k := &keptPath{path: p, subtest: t.Name() + "/" + subtest}
	keptPaths.Store(t.Name(), k)
	t.Cleanup(func() {
		keptPaths.Delete(t.Name())
		switch {
		case k.hasCase || purity.IsChild() || t.Skipped():
		case canLeaveOutSubtests():
			t.Skipf("the case %s has not run", printable.Line(name))
		default:
			t.Error(printable.Lines(outOfDate(fmt.Errorf("there is no case %s", name))))
		}
	})
	test(t)
}

// canLeaveOutSubtests reports whether the flags of go test can be the reason why a case has not run.
func canLeaveOutSubtests() bool {
	return testing.Short() || strings.Contains(testflag.Flag("test.run")+testflag.Flag("test.skip"), "/")
}

// keptPath is the path of a call of ReplayCase.
type keptPath struct {
	path    trace.Path
	subtest string // the whole name that its case has in that call
	hasCase bool
}

// keptPaths has a *keptPath for the name of each test that is in ReplayCase.
var keptPaths sync.Map

// keptPathOf returns that of a test or of one of its parents, or nil.
func keptPathOf(t *testing.T) *keptPath {
	for name, hasParent := t.Name(), true; hasParent; name, _, hasParent = strings.CutLast(name, "/") {
		if k, isKept := keptPaths.Load(name); isKept {
			return k.(*keptPath)
		}
	}
	return nil
}

// replayIn replays the path in a subtest, if it names a case. The keys of the variants follow that name. failure is the error
// of making them, or nil.
func (k *keptPath) replayIn(t *testing.T, name string, variants map[string]Case, failure error) {
	t.Helper()
	// Package testing rewrites and numbers names, so only the subtest knows its own. This keeps the other cases out of the log.
	isEscaped := strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) })
	if !isEscaped && !strings.Contains(lettersAndDigits(k.subtest), lettersAndDigits(name)) {
		return
	}
	t.Run(name, func(t *testing.T) {
		t.Helper()
		variant, hasName := strings.CutPrefix(k.subtest, t.Name())
		c, hasVariant := variants[variant]
		if !hasName || !hasVariant {
			return
		}
		k.hasCase = true
		if failure != nil {
			t.Fatal(printable.Line(failure.Error()))
		}
		check := pathCheck{path: k.path, terms: c.Want.terms(), purity: c.purity}
		check.sys, check.errOfSystem = k.systemIn(&c)
		check.options = explorer.Options{HandlerTime: c.Options.HandlerTime, Shift: c.Options.Shift}
		check.run(t)
	})
}

func lettersAndDigits(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, name)
}

// systemIn returns the system of a case in the setting of the path. Only the sizes are the path's parameters, because a
// fix is often the new value of another one.
func (k *keptPath) systemIn(c *Case) (model.System, error) {
	setting := *k.path.Setting
	a := algorithmOf(setting.Algo, c.System, c.Options.Algorithm, c.edited.names...)
	setting.Params = map[string]int{}
	maps.Copy(setting.Params, c.System.Params)
	for _, p := range a.Params {
		if size, isKept := k.path.Setting.Params[p.Name]; isKept && p.IsSize {
			setting.Params[p.Name] = size
		}
	}
	if a.Agents == 0 { // it decides their number itself
		setting.Agents = 0
	}
	sys, err := setting.System(&a)
	if err == nil && len(sys.Agents) < k.path.Setting.Agents {
		err = fmt.Errorf("the case no longer has %d agents", k.path.Setting.Agents)
	}
	isLeftOut := func(p model.Property) bool {
		isOfIt := func(name string) bool { return name == p.Name || strings.HasPrefix(name, p.Name+": ") } // it can imply others
		return c.Options.Properties != nil && !isOfIt(k.path.Property) && !slices.ContainsFunc(c.Options.Properties, isOfIt)
	}
	sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), isLeftOut)
	return sys, err
}

// keep writes the test of a violation beside the test of its case, if the flag asks for that.
func keep(t *testing.T, hasName bool, sys *model.System, r *explorer.Report) {
	t.Helper()
	if !testflag.WantsToKeep() || r == nil || r.Violation == nil {
		return
	}
	if !hasName {
		t.Error("the path is not kept: give the case a Name, by which the new test can find it in any setting")
		return
	}
	name, err := writeTest(nameOf(t), sys, r)
	if err != nil {
		t.Errorf("the path is not kept: %s", printable.Lines(err.Error()))
		return
	}
	t.Logf("The path is kept as a test in %s.", name)
}

func writeTest(test string, sys *model.System, r *explorer.Report) (name string, err error) {
	file, err := gotest.OfCase(test)
	if err != nil {
		return "", err
	}
	v := r.Violation
	file.Tests = []gotest.Test{{Subject: v.Property, Reason: v.Property + ": " + v.Reason, Path: pathOfReport(test, sys, r)}}
	source, err := file.Source()
	if err != nil {
		return "", err
	}
	name = gotest.NameOf(source)
	if err := wholefile.Write(name, source); err != nil {
		return "", wholefile.CannotWrite(name, err)
	}
	return name, nil
}
