package pipelines

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
)

// In the stored path, both agents are down at once. The bug is still there, so a replay must say so.
func TestStoredPathWithOverlappingRestarts(t *testing.T) {
	run(t, 1, "replay", "testdata/greeters.json")
}

// It relies on a stored report being drawn with its moves.
func TestPictureOfAStoredReportWithRestarts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "path.svg")
	run(t, 0, "show", "testdata/greeters.json", "--sequence", file)
	picture, err := os.ReadFile(file)
	check(t, err)
	if !strings.Contains(string(picture), "HasSent") {
		t.Errorf("the picture lacks a change:\n%s", picture)
	}
}

// A stored checkpoint of agents with Disconnected ends as a new search does.
func TestStoredCheckpointWithNotices(t *testing.T) {
	resumed := report(t, 0, "explore", "--resume", "testdata/polite.checkpoint")
	fresh := report(t, 0, "explore", "polite")
	if resumed.Verdict != explorer.Holds || resumed.States != fresh.States {
		t.Errorf("it is %s in %d states, want holds in %d", resumed.Verdict, resumed.States, fresh.States)
	}
}

// The agents have an idle timer. A merge with a stored shard keeps that caveat, in either order,
// and accepts it by the name of the timer.
func TestStoredShardWithAnAcceptedTimer(t *testing.T) {
	const stored = "testdata/shard-1.json"
	second := filepath.Join(t.TempDir(), "2.json")
	run(t, 3, "explore", "capped", "--search", "random", "--shard", "2/2", "--max-states", "30", "--json", second)
	run(t, 1, "merge", second, stored, "--strict")
	run(t, 1, "merge", stored, second, "--strict")
	run(t, 3, "merge", stored, second, "--strict", "--accept", "idle-timer=reset")
}

// It relies on an index for the stored outcomes of twins, although their pictures were not kept.
func TestIndexOfStoredTwins(t *testing.T) {
	folder := t.TempDir()
	check(t, os.CopyFS(folder, os.DirFS("testdata/outcomes")))
	run(t, 0, "show", folder)
	page, err := os.ReadFile(filepath.Join(folder, "index.html"))
	check(t, err)
	if !strings.Contains(string(page), "TestProvedTwinsWithAnIdleTimer") {
		t.Errorf("the twins are missing:\n%s", page)
	}
}
