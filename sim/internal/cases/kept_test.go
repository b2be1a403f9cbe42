package cases

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// window has a bug that needs a crash at one point. In "moved window", more points come before that one.
func window(variant string) func(*sim.World) {
	return func(w *sim.World) {
		isOpen := false
		w.Node(func(*sim.Node) {
			if isOpen && variant != "ignored window" {
				w.Fail("closed", "the window is open")
			}
		})
		w.Action("air", 1, func(*sim.Node, int) {
			var n atomic.Int64
			for n.Add(1) < 5 || variant != "window" && variant != "ignored window" && n.Load() < 6 {
			}
			isOpen = variant != "closed window"
			n.Add(1)
			isOpen = false
		})
	}
}

func TestAKeptPlanSurvivesAChange(t *testing.T) {
	dir := t.TempDir()
	runSubject(t, dir, "window", "-caulk.keep")
	for subject, texts := range map[string][]string{
		"window":         {"--- FAIL", "so there was no search"},
		"moved window":   {"--- FAIL", "its execution has changed since it was kept; this path is near it"},
		"closed window":  {"--- PASS", "no violation in 200 executions near it"},
		"ignored window": {"--- PASS", "whose execution is still the same"},
	} {
		output, _ := runSubject(t, dir, subject, "-test.cpu=1")
		contains(t, output, texts...)
	}
}

// timeAScan fails with the time that a loop of atomic calls takes.
func timeAScan(w *sim.World) {
	start := time.Now()
	var n int64
	for atomic.AddInt64(&n, 1) < 1_500_000 {
	}
	w.Fail("took", "%v", time.Since(start).Round(time.Millisecond))
}

func TestAKeptPlanHasTheTimesOfItsFormat(t *testing.T) {
	for format, took := range map[string]string{"v1": "0s", "v2": "20ms", "v3": "15ms"} {
		dir := t.TempDir()
		folder := filepath.Join(dir, "testdata", "caulk", "TestSubject")
		check(os.MkdirAll(folder, 0o700))
		check(os.WriteFile(filepath.Join(folder, "scan.plan"), []byte(`{"Format": "caulk/plan/`+format+`", "Seed": 1}`), 0o600))
		output, _ := runSubject(t, dir, "scan")
		contains(t, output, "took: "+took, "this is the kept path")
	}
}
