package stores

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/tidwall/wal"

	"github.com/caulk-go/caulk/sim"
)

func TestWALInCrashes(t *testing.T) {
	o := options
	o.Without = sim.PowerFailures
	sim.Check(t, o, writeAheadLog)
}

func TestWALInPowerFailures(t *testing.T) { requireViolation(t, writeAheadLog) }

func writeAheadLog(w *sim.World) {
	var log *wal.Log
	var acknowledged uint64
	w.Node(func(*sim.Node) {
		var err error
		log, err = wal.Open("log", nil)
		if err != nil {
			panic(err) // a violation, unless the disk has failed
		}
		if last, _ := log.LastIndex(); last < acknowledged {
			w.Fail("writes are durable", "it has %d of %d", last, acknowledged)
		}
	})
	w.Action("write", 20, func(_ *sim.Node, arg int) {
		last, _ := log.LastIndex()
		if log.Write(last+1, fmt.Append(nil, "entry ", arg)) == nil {
			acknowledged = max(acknowledged, last+1)
		}
	})
}

// The same without caulk: the log cannot be opened if only a part of its last write is on the disk.
func TestTornWALWithoutSimulation(t *testing.T) {
	dir := t.TempDir()
	log, err := wal.Open(dir, nil)
	if err == nil {
		err = errors.Join(log.Write(1, []byte("synced")), log.Write(2, []byte("torn")), log.Close())
	}
	if err == nil {
		err = os.Truncate(filepath.Join(dir, "00000000000000000001"), int64(len("_synced_to")))
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := wal.Open(dir, nil); !errors.Is(err, wal.ErrCorrupt) {
		t.Errorf("Open returns %v, so this release has no such bug", err)
	}
}
