package pogreb

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The same without caulk. Real processes put keys, and the test cuts off the end of a record, as a power failure can.
func TestPogrebWithoutSimulation(t *testing.T) {
	if key := os.Getenv("KEY"); key != "" {
		putWithoutClose(t, os.Getenv("DIR"), key)
		return
	}
	if !keepsNextPut(t, 0) {
		t.Error("a put is lost although no record was torn")
	}
	if keepsNextPut(t, 5) {
		t.Error("the put after a torn record is kept, so this release has no such bug")
	}
}

// keepsNextPut reports whether a synced put survives, if the record before it lacks its last bytes.
func keepsNextPut(t *testing.T, lostBytes int64) bool {
	dir := t.TempDir()
	put := func(key string) {
		child := exec.Command(os.Args[0], "-test.run=^TestPogrebWithoutSimulation$")
		child.Env = append(os.Environ(), "DIR="+dir, "KEY="+key)
		check(t, child.Run())
	}
	put("torn")
	segment := filepath.Join(dir, "00000-1.psg")
	info, err := os.Stat(segment)
	check(t, err)
	check(t, os.Truncate(segment, info.Size()-lostBytes))
	put("next")

	db, err := open(dir)
	check(t, err)
	defer db.Close()
	isKept, err := db.Has([]byte("next"))
	check(t, err)
	return isKept
}

// putWithoutClose leaves the store as a crash does, so that the next process recovers it.
func putWithoutClose(t *testing.T, dir, key string) {
	db, err := open(dir)
	check(t, err)
	check(t, db.Put([]byte(key), []byte("a value of some length")))
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
