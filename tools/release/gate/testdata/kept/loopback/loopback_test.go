// Package loopback has plans that need what v0.1.8 has added to the simulation. Under caulk
// check, each test must fail on its kept path, with the property "the count never falls".
package loopback

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// counts runs a node that appends to a file without a sync. It does nothing if it gets no folder.
func counts(t *testing.T, folder func(w *sim.World) string) {
	sim.Check(t, sim.Options{Executions: 200}, func(w *sim.World) {
		written := 0
		w.Node(func(*sim.Node) {
			dir := folder(w)
			if dir == "" {
				return
			}
			file := filepath.Join(dir, "count")
			marks, _ := os.ReadFile(file)
			if len(marks) < written {
				w.Fail("the count never falls", "%d follows %d", len(marks), written)
			}
			time.Sleep(time.Second)
			if os.WriteFile(file, append(marks, '|'), 0o600) == nil {
				written = len(marks) + 1
			}
		})
	})
}

func TestOneFolderOfArtifacts(t *testing.T) {
	counts(t, func(w *sim.World) string {
		first, second := w.TB().ArtifactDir(), w.TB().ArtifactDir()
		if first != second {
			return ""
		}
		return first
	})
}

func TestFreeLoopbackAddress(t *testing.T) {
	counts(t, func(*sim.World) string {
		const address = "127.0.1.200:7000"
		if _, err := net.Listen("tcp", address); err != nil {
			return ""
		}
		if _, err := net.Dial("tcp", address); err != nil {
			return ""
		}
		return "."
	})
}
