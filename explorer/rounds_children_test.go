package explorer_test

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
)

// childScript tells a child process what to do. The child logs each event as a file in the folder.
type childScript struct {
	Lottery lottery
	Folder  string

	SkipsSearch bool
	FailsAtOnce bool // its property has the parent's name, but never holds
	Dies        bool // in its first round
}

const searchOfChild = "lottery"

// TestChildOfRounds is the program of the child processes.
func TestChildOfRounds(t *testing.T) {
	if !children.IsChild() {
		t.Skip("other tests run it in a child process")
	}
	var s childScript
	if err := json.Unmarshal([]byte(flag.Arg(flag.NArg()-1)), &s); err != nil {
		t.Fatal(err)
	}
	s.log(t, "started")
	if s.SkipsSearch {
		return
	}
	sys := s.Lottery.system()
	if s.FailsAtOnce {
		sys.Properties[0] = model.Always("no win", func(model.View) error { return errorIf(true) })
	}
	ctx := children.With(t.Context(), searchOfChild, nil)
	// The error only says that this process is a child.
	_, _ = explorer.ExploreInRounds(ctx, sys, s.Lottery.options(1), unitOfRounds, func(round int) {
		s.log(t, fmt.Sprint("round-", round))
		if s.Dies {
			s.log(t, "died")
			os.Exit(1)
		}
	})
}

func (s childScript) log(t *testing.T, event string) {
	if err := os.WriteFile(filepath.Join(s.Folder, event), nil, 0o600); err != nil {
		t.Error(err)
	}
}

func (s childScript) await(t *testing.T, event string) {
	waitUntil(t, "a child logs "+event, func() bool {
		_, err := os.Stat(filepath.Join(s.Folder, event))
		return err == nil
	})
}

// context lets a search start children that follow the script.
func (s childScript) context(t *testing.T) context.Context {
	t.Setenv("GORACE", "atexit_sleep_ms=0") // or each child takes a second to end
	text, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	return children.With(t.Context(), searchOfChild, append(children.OfTest("^TestChildOfRounds$"), string(text)))
}

func TestRoundsDoNotDependOnChildren(t *testing.T) {
	longtest.RequireOrRace(t)
	forEachLottery(t, func(t *testing.T, l lottery, want *explorer.Report, last int) {
		for _, workers := range []int{2, 5} {
			s := childScript{Lottery: l, Folder: t.TempDir()}
			hold := holdingFirst(last, func() { s.await(t, fmt.Sprint("round-", last)) })
			got := inRounds(s.context(t), t, l.system(), l.options(workers), hold)
			wantSameReport(t, fmt.Sprint(workers-1, " children"), want, got)
		}
	})
}

// haveHelpersEnded looks at the goroutines, because a helper that gives up tells nobody until the report.
func haveHelpersEnded() bool {
	var stacks bytes.Buffer
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1) // a buffer takes everything
	return !strings.Contains(stacks.String(), "rounds.(*helpers).help")
}

func TestAUselessChildCostsOnlyANote(t *testing.T) {
	var l lottery
	want := l.alone(t)
	for says, s := range map[string]childScript{
		"the system behaves differently in a child process": {FailsAtOnce: true},
		"no child process gets to this search":              {SkipsSearch: true},
	} {
		s.Folder = t.TempDir()
		got := inRounds(s.context(t), t, l.system(), l.options(2), holdingFirst(allRounds, func() {
			s.await(t, "started")
			waitUntil(t, "the helper gives up", haveHelpersEnded)
		}))
		i := slices.IndexFunc(got.Notes, func(note string) bool { return strings.Contains(note, "only one core, because "+says) })
		if i < 0 {
			t.Fatalf("the notes are %q, want one with %q", got.Notes, says)
		}
		got.Notes = slices.Delete(got.Notes, i, i+1)
		wantSameReport(t, "a useless child", want, got)
		if made, _ := filepath.Glob(filepath.Join(s.Folder, "round-*")); made != nil {
			t.Errorf("%s, but it has made %q", says, made)
		}
	}
}

func TestTheParentRepeatsTheRoundOfADeadChild(t *testing.T) {
	var l lottery
	s := childScript{Lottery: l, Folder: t.TempDir(), Dies: true}
	got := inRounds(s.context(t), t, l.system(), l.options(2), holdingFirst(allRounds-1, func() { s.await(t, "died") }))
	wantSameReport(t, "children that die", l.alone(t), got)
}
