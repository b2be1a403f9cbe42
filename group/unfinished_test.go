package group

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos/twophase"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/sys/natstest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// begun returns a system, a checkpoint of a part of its search, and the number of states in that.
func begun(t *testing.T) (sys model.System, file string, states int64) {
	t.Helper()
	sys, err := trace.Setting{Algo: "twophase"}.System(&twophase.Algorithms()[0])
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "checkpoint")
	r, err := explorer.Explore(t.Context(), sys, explorer.Options{MaxStates: 50, Checkpoint: file})
	if err != nil {
		t.Fatal(err)
	}
	return sys, file, r.States
}

// The time limit and an interrupt end the wait for a lost process, with the report of the checkpoint.
func TestWaitForLostProcessEnds(t *testing.T) {
	url := natstest.Start(t, "").Address
	sys, file, states := begun(t)
	for bound, limit := range map[string]time.Duration{"time": 200 * time.Millisecond, "interrupted": 0} {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		o := Options{Server: url, Secret: bound, Log: func(text string) {
			if limit == 0 && strings.Contains(text, "the search continues") {
				interrupt()
			}
		}}
		h, err := Listen(2, o)
		if err != nil {
			t.Fatal(err)
		}
		defer h.Close()
		joined, leave := context.WithCancel(t.Context())
		defer leave()
		go Join(joined, o, func(trace.Setting) (model.System, error) {
			leave()
			return sys, &lostError{"a process was stopped"}
		})
		r, err := h.Explore(ctx, sys, explorer.Options{MaxTime: limit, Resume: file, Checkpoint: file})
		if err != nil || r.Complete || r.States != states || len(r.Bounds) != 1 || r.Bounds[0].Name != bound {
			t.Errorf("got %+v, %v; want %d states and the bound %s", r, err, states, bound)
		}
	}
}

// A checkpoint that is too large for the host is named in the report, and kept.
func TestLargeCheckpointIsKept(t *testing.T) {
	sys, file, states := begun(t)
	r, err := reportAlone(sys, explorer.Options{Resume: file, Checkpoint: file}, explorer.Bound{Name: "time"}, states-1)
	if err != nil || r.Complete || r.States >= states || !strings.Contains(strings.Join(r.Notes, ""), "only the start, not the") {
		t.Errorf("got %+v, %v", r, err)
	}
	saved, err := explorer.ReadCheckpoint(file)
	if err != nil || saved.States != states {
		t.Errorf("the checkpoint has %d states, %v; want %d", saved.States, err, states)
	}
}
