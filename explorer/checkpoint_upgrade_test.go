package explorer_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/model"
	"github.com/google/go-cmp/cmp"
)

// Releases have written the files. Those called again-* have the first layout of v1, or lack power failures
// between two writes, or lack the notices of a new process.
func TestCheckpointsOfReleases(t *testing.T) {
	longtest.Require(t)
	checkout.Require(t)
	files, _ := filepath.Glob("testdata/checkpoints/*.checkpoint")
	if len(files) == 0 {
		t.Fatal("there are no checkpoints")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			saved, err := explorer.ReadCheckpoint(file)
			if err != nil {
				t.Fatal(err)
			}
			a, err := model.FindAlgorithm(algos.All(), saved.Setting.Algo)
			if err != nil {
				t.Fatal(err)
			}
			sys, err := saved.Setting.System(a)
			if err != nil {
				t.Fatal(err)
			}
			// On tcp, a search that goes on keeps the rule of its release, and says so.
			keepsOldRule := sys.Network == model.TCP && !strings.Contains(file, "again-")
			fresh := sys
			if keepsOldRule {
				fresh.MaxBehind = new(0)
			}
			want := render(t, explore(t, fresh, explorer.Options{}))
			o := explorer.Options{Resume: file, Properties: saved.Properties}
			reports := []*explorer.Report{explore(t, sys, o)}
			if strings.Contains(file, "mark") || strings.Contains(file, "zab") {
				r, err := exploreTogether(t, sys, o, newExchange(2))
				if err != nil {
					t.Fatal(err)
				}
				reports = append(reports, r)
			}
			for _, r := range reports {
				again := len(r.Notes) == 1 && strings.Contains(r.Notes[0], "searched again")
				namesOldRule := len(r.Notes) == 1 && strings.Contains(r.Notes[0], "a new search checks more")
				if again != strings.Contains(file, "again-") || namesOldRule != keepsOldRule {
					t.Errorf("the notes are %q", r.Notes)
				}
				r.Notes = []string{}
				if diff := cmp.Diff(want, render(t, r)); diff != "" {
					t.Errorf("(-fresh +resumed):\n%s", diff)
				}
			}
			sys.Wipe = []model.ID{1}
			if err := exploreFails(t, sys, o); !strings.Contains(err.Error(), "--wipe 1") {
				t.Errorf("with another setting: %v", err)
			}
		})
	}
}

// v0.2.0 has written these files with three processes, and with two machines. One process loads the states
// of all. TestCheckpointsOfReleases compares the rest of each search with a new one.
func TestCheckpointsOfSeveralProcesses(t *testing.T) {
	checkout.Require(t)
	for name, states := range map[string]int64{"twophase": 302, "mark3": 43} {
		file := "testdata/checkpoints/continued-shared-" + name + ".checkpoint"
		saved, err := explorer.ReadCheckpoint(file)
		if err != nil {
			t.Fatal(err)
		}
		a, _ := model.FindAlgorithm(algos.All(), name)
		sys, err := saved.Setting.System(a)
		if err != nil {
			t.Fatal(err)
		}
		if r := explore(t, sys, explorer.Options{Resume: file, MaxStates: 1}); r.States != states {
			t.Errorf("%s: the search goes on from %d states, want %d", name, r.States, states)
		}
	}
}

func TestAnOutdatedCheckpointIsNeverOverwritten(t *testing.T) {
	checkout.Require(t)
	old, err := os.ReadFile("testdata/checkpoints/again-resend.checkpoint")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "search")
	others := []byte("the file of another search")
	if err := errors.Join(os.WriteFile(file, old, 0o600), os.WriteFile(file+".old", others, 0o600)); err != nil {
		t.Fatal(err)
	}
	saved, err := explorer.ReadCheckpoint(file)
	if err != nil {
		t.Fatal(err)
	}
	a, _ := model.FindAlgorithm(algos.All(), saved.Setting.Algo)
	sys, err := saved.Setting.System(a)
	if err != nil {
		t.Fatal(err)
	}
	r := explore(t, sys, explorer.Options{Resume: file, Checkpoint: file, MaxStates: 10})
	if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, "search.old2") {
		t.Errorf("the notes are %q", notes)
	}
	if r := explore(t, sys, explorer.Options{Resume: file, Checkpoint: file, MaxStates: 20}); strings.Contains(strings.Join(r.Notes, "\n"), "searched again") {
		t.Errorf("the new checkpoint is not continued: %q", r.Notes)
	}
	for name, want := range map[string][]byte{file + ".old": others, file + ".old2": old} {
		if got, err := os.ReadFile(name); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s has changed, or cannot be read: %v", name, err)
		}
	}
}

func TestHugeCheckpointsAreRefusedEarly(t *testing.T) {
	longtest.Require(t)
	const schema = "caulk/checkpoint/v2\n"
	sys := counters(1, 1)
	for _, c := range []struct{ start, header, whole string }{
		{"", "it is not a checkpoint", "it is not a checkpoint"},
		{schema, "it contains invalid data", "it is truncated"},
		{schema + strings.Repeat(" ", 33<<20), "its header is larger than 32 MiB", "it is truncated"},
	} {
		file := filepath.Join(t.TempDir(), "zeros")
		if err := errors.Join(os.WriteFile(file, []byte(c.start), 0o666), os.Truncate(file, 200<<20)); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := explorer.ReadCheckpoint(file); !strings.HasSuffix(text(err), c.header) {
			t.Errorf("%v, not: %s", err, c.header)
		}
		if err := exploreFails(t, sys, explorer.Options{Resume: file}); !strings.HasSuffix(text(err), c.whole) {
			t.Errorf("%v, not: %s", err, c.whole)
		}
		runtime.ReadMemStats(&after)
		if n := after.TotalAlloc - before.TotalAlloc; n > 100<<20 {
			t.Errorf("%s: %d bytes were allocated", c.header, n)
		}
	}
}

// brokenGroup is one process. It panics when the search writes a checkpoint.
type brokenGroup struct{}

func (brokenGroup) Members() (all, self int)            { return 1, 0 }
func (brokenGroup) Exchange([][]byte) ([][]byte, error) { panic("a bug") }

func TestAPanicIsNotBlamedOnTheCheckpoint(t *testing.T) {
	sys, file := counters(2, 9), filepath.Join(t.TempDir(), "search")
	cutAt(t, sys, explorer.Options{}, 10, file)
	defer func() {
		if p := recover(); p != "a bug" {
			t.Errorf("the panic is %v", p)
		}
	}()
	_, err := explorer.Explore(t.Context(), sys, explorer.Options{Resume: file, Checkpoint: file, MaxStates: 30, Group: brokenGroup{}})
	t.Errorf("the error is %v", err)
}
