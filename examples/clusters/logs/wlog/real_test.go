package wlog

import (
	"os"
	"os/exec"
	"testing"

	"github.com/prometheus/prometheus/tsdb/wlog"
)

// The same without caulk: a real process is killed while it repairs a log.
func TestKilledRepairWithoutSimulation(t *testing.T) {
	if dir := os.Getenv("DIR"); dir != "" {
		countRecords(t, dir)
		return
	}
	synced := countRecords(t, tornLog(t))
	for range 5 { // the kill can come too late
		dir := tornLog(t)
		killInRepair(t, dir)
		if left := countRecords(t, dir); left < synced {
			t.Logf("%d of %d synced records are left", left, synced)
			return
		}
	}
	t.Error("no record is lost, so this release has no such bug")
}

// tornLog returns the folder of a log that takes a while to repair. It ends within a record, as after a crash between two pages.
func tornLog(t *testing.T) string {
	const pageBytes = 32 << 10
	dir := t.TempDir()
	log, err := open(dir, wlog.DefaultSegmentSize)
	check(t, err)
	for range 5000 {
		check(t, log.Log(make([]byte, recordBytes)))
	}
	check(t, log.Close())
	check(t, os.Truncate(wlog.SegmentName(dir, 0), 1830*pageBytes))
	return dir
}

// killInRepair opens a log in another process, and kills that as soon as it has renamed the segment.
func killInRepair(t *testing.T, dir string) {
	child := exec.Command(os.Args[0], "-test.run=^TestKilledRepairWithoutSimulation$")
	child.Env = append(os.Environ(), "DIR="+dir)
	check(t, child.Start())
	ended := make(chan error, 1)
	go func() { ended <- child.Wait() }()
	for len(ended) == 0 {
		if _, err := os.Stat(wlog.SegmentName(dir, 0) + ".repair"); err == nil {
			child.Process.Kill()
		}
	}
}

// countRecords opens a log, which repairs it if that is needed, and returns the number of its records.
func countRecords(t *testing.T, dir string) int {
	log, err := open(dir, wlog.DefaultSegmentSize)
	check(t, err)
	defer log.Close()
	records, err := read(log)
	check(t, err)
	return len(records)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
