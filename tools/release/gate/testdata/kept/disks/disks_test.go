// Package disks has a test of a cluster for each behaviour of disks that caulk/plan/v3 has added.
package disks

import (
	"errors"
	"os"
	"syscall"
	"testing"

	"github.com/caulk-go/caulk/sim"
)

func TestLostName(t *testing.T)    { keeps(t, sim.LostNames, 1) }
func TestSyncedRange(t *testing.T) { keeps(t, 0, 5000) }

func keeps(t *testing.T, fault sim.Faults, size int) {
	sim.Check(t, sim.Options{With: fault}, func(w *sim.World) {
		stored := 0
		w.Node(func(*sim.Node) {
			if data, _ := os.ReadFile("f"); len(data) < stored {
				w.Fail("durable", "%d bytes are left", len(data))
			}
		})
		w.Action("store", 1, func(*sim.Node, int) {
			os.WriteFile("f", make([]byte, size), 0o600)
			f, _ := os.OpenFile("f", os.O_WRONLY|os.O_SYNC, 0)
			f.WriteString("x")
			stored = size
		})
	})
}

func TestFullSync(t *testing.T) { avoids(t, sim.FullDisks, syscall.ENOSPC, (*os.File).Sync) }

func TestFullRename(t *testing.T) {
	avoids(t, sim.FullDisks, syscall.ENOSPC, func(f *os.File) error { return os.Rename(f.Name(), "g") })
}

func TestReadOnly(t *testing.T) {
	avoids(t, sim.DiskErrors, syscall.EROFS, func(f *os.File) error { return os.Remove(f.Name()) })
}

func avoids(t *testing.T, fault sim.Faults, errno error, use func(*os.File) error) {
	sim.Check(t, sim.Options{With: fault}, func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Action("store", 3, func(*sim.Node, int) {
			f, err := os.Create("f")
			if err != nil {
				return
			}
			f.WriteString("x")
			if err := use(f); errors.Is(err, errno) {
				w.Fail("writable", "%v", err)
			}
		})
	})
}
