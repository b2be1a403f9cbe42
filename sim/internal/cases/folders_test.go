package cases

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/sim"
)

func TestTheFirstFoldersOfANodeOutliveAPowerFailure(t *testing.T) {
	passes(t, sim.Options{Executions: 30}, func(w *sim.World) {
		restarted := w.Sometimes("the node restarts")
		starts := 0
		w.Node(func(*sim.Node) {
			starts++
			if starts > 1 {
				restarted()
			}
			for _, folder := range []string{".", os.TempDir()} {
				check(os.WriteFile(filepath.Join(folder, "pid"), []byte("1"), 0o600))
			}
		})
	})
}

func TestEachNodeHasItsOwnArtifactsAndOutput(t *testing.T) {
	violates(t, only(0, 3), "there is no story", func(w *sim.World) {
		tb := w.TB()
		for range 2 {
			w.Node(func(n *sim.Node) {
				check(os.Mkdir(filepath.Join(tb.ArtifactDir(), "logs"), 0o700))
				fmt.Fprintf(tb.Output(), "member %d is ready", n.ID)
			})
		}
		w.Finally("there is no story", func() error { return errors.New("on purpose") })
	}, "member 2 is ready")
}

// The usual helper sets up a folder and a variable, and then a server whose cleanup needs both.
func TestEachStartOfEachNodeCleansUpInItsOwnFolder(t *testing.T) {
	passes(t, sim.Options{Executions: 10}, func(w *sim.World) {
		tb := w.TB()
		for range 2 {
			w.Node(func(*sim.Node) {
				dir := tb.TempDir()
				tb.Chdir(dir)
				tb.Setenv("SHOP_MODE", "test")
				tb.Cleanup(func() {
					now := must(os.Getwd())
					if now != dir || os.Getenv("SHOP_MODE") != "test" {
						tb.Errorf("the cleanup runs in %s, with the mode %q", now, os.Getenv("SHOP_MODE"))
					}
				})
			})
		}
	})
}
