package stores

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/tidwall/wal"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

func TestWALInCrashes(t *testing.T) {
	o := options
	o.Without = sim.PowerFailures
	sim.Check(t, o, writeAheadLog)
}

func TestWALInPowerFailures(t *testing.T) { requireViolation(t, writeAheadLog) }

func writeAheadLog(w *sim.World) {
	servers := sim.Start(w, 1, func(*sim.Node) (*wal.Log, error) { return wal.Open("log", nil) })
	workload.Log[*wal.Log]{
		Append: func(log *wal.Log, entry string) error {
			last, err := log.LastIndex()
			if err != nil {
				return err
			}
			err = log.Write(last+1, []byte(entry))
			if errors.Is(err, wal.ErrOutOfOrder) { // another append has taken the index
				return workload.ErrRejected
			}
			if err != nil {
				panic(err) // the log must not be used after a failed write
			}
			return nil
		},
		Read: func(log *wal.Log) (entries []string, err error) {
			last, err := log.LastIndex()
			for i := range last {
				entry, err := log.Read(i + 1)
				if err != nil {
					return nil, err
				}
				entries = append(entries, string(entry))
			}
			return entries, err
		},
		Ordered: true,
		Unique:  true,
	}.AddTo(servers)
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
