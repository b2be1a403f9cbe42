package checked

// The tests in this file pass with v0.1.7.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/sim"
)

// It relies on World.TB giving each node its own artifacts, and on the story having what a node has
// written to Output without a newline.
func TestArtifactsAndOutputOfNodes(t *testing.T) {
	o := sim.Options{Executions: 3, Without: sim.AllFaults}
	r, err := sim.Explore(t, o, func(w *sim.World) {
		tb := w.TB()
		for range 2 {
			w.Node(func(n *sim.Node) {
				err := os.Mkdir(filepath.Join(tb.ArtifactDir(), "logs"), 0o700)
				if err != nil {
					tb.Fatal(err)
				}
				fmt.Fprintf(tb.Output(), "member %d is ready", n.ID)
			})
		}
		w.Finally("there is no story", func() error { return errors.New("on purpose") })
	})
	if err != nil {
		t.Fatal(err)
	}
	if r.Property != "there is no story" || !strings.Contains(r.Text, "member 2 is ready") {
		t.Errorf("the story is:\n%s", r.Text)
	}
}
