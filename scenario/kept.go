package scenario

import (
	"fmt"
	"maps"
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
// cases. The faults, the starts and the sizes are those of the path, so the test keeps its bug if the case gets a smaller setting.
// The other parameters, and the accepted caveats, are those of the case.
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
		if !k.hasCase && !purity.IsChild() && !t.Skipped() {
			t.Error(printable.Lines(outOfDate(fmt.Errorf("there is no case %s", name))))
		}
	})
	test(t)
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

// replayIn replays the path in a subtest, if it names a case. variant follows the name of a twin.
func (k *keptPath) replayIn(t *testing.T, name, variant string, c Case, failure error) {
	t.Helper()
	// Package testing rewrites and numbers names, so only the subtest knows its own. This keeps the other cases out of the log.
	if !strings.Contains(lettersAndDigits(k.subtest), lettersAndDigits(name)) {
		return
	}
	t.Run(name, func(t *testing.T) {
		t.Helper()
		if t.Name()+variant != k.subtest {
			return
		}
		k.hasCase = true
		if failure != nil {
			t.Fatal(printable.Line(failure.Error()))
		}
		a := algorithmOf(k.path.Setting.Algo, c.System, c.Options.Algorithm, c.edited.names...)
		sys, err := settingInCase(*k.path.Setting, &c.System, &a).System(&a)
		check := pathCheck{sys: sys, errOfSystem: err, path: k.path, terms: c.Want.terms(), purity: c.purity}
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

// settingInCase returns the setting of a path with the parameters of a case's system, except for the sizes. A fix is often
// the new value of a parameter.
func settingInCase(s trace.Setting, sys *model.System, a *model.Algorithm) trace.Setting {
	params := map[string]int{}
	maps.Copy(params, sys.Params)
	for _, p := range a.Params {
		if size, isKept := s.Params[p.Name]; isKept && p.IsSize {
			params[p.Name] = size
		}
	}
	if maps.Equal(params, sys.Params) {
		s.Agents = len(sys.Agents)
	}
	s.Params = params
	return s
}

// keep writes the test of a violation beside the test of its case, if the flag asks for that.
func keep(t *testing.T, sys *model.System, r *explorer.Report) {
	t.Helper()
	if !testflag.WantsToKeep() || r == nil || r.Violation == nil {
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
