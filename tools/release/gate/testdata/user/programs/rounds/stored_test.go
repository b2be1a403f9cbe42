package rounds

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

func read(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	check(t, err)
	return text
}

// Stored paths with a restart and with a disconnect still fail. After the fix, the first one passes,
// also in the form of a generated test.
func TestStoredPathsOverConnections(t *testing.T) {
	run(t, 1, "replay", "testdata/stuck.json")
	run(t, 1, "replay", "testdata/twice.json", "--debug")
	run(t, 0, "replay", "testdata/twice.json", "--param", "careful=1")
	scenario.ReplayStrict(t, []model.Algorithm{shipping(true)}, string(read(t, "twice.json")))
}

// A nightly job continues a stored search in slices, with and without the flags of its system.
func TestStoredCheckpointInSlices(t *testing.T) {
	file := filepath.Join(t.TempDir(), "checkpoint")
	check(t, os.WriteFile(file, read(t, "careful.checkpoint"), 0o644))
	run(t, 3, "explore", "--resume", file, "--checkpoint", file, "--max-states", "40")
	run(t, 3, "explore", "shipping", "--param", "careful=1", "--param", "entries=9", "--resume", file, "--checkpoint", file, "--max-states", "50")
	r := report(t, 0, "explore", "--resume", file, "--strict")
	if r.Verdict != explorer.Holds || r.States != 74 {
		t.Errorf("it is %s in %d states, want holds in 74", r.Verdict, r.States)
	}
}

// A stored shard merges with a new one.
func TestStoredShard(t *testing.T) {
	var stored explorer.Report
	check(t, json.Unmarshal(read(t, "shard-1.json"), &stored))
	sys, err := stored.Setting.System(new(shipping(false)))
	check(t, err)
	second := explore(t, sys, explorer.Options{Search: explorer.Random, Shard: explorer.Shard{Number: 2, Of: 2}, MaxStates: 10})
	_, err = explorer.Merge([]*explorer.Report{&stored, second})
	check(t, err)
}
