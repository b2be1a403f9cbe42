package cli_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/longtest"
)

// A drawing that is asked for is there, and leaves the exit status as it is. The graph of labels has the size of a screen
// unless its path is longer; the default picture grows with its path. Package graphviz draws every algorithm in its quick tests.
func TestDrawingsLeaveTheStatus(t *testing.T) {
	quick := []string{"raft", "alternatingbit-nobit"}
	for _, a := range algos.All() {
		if !longtest.Enabled() && !slices.Contains(quick, a.Name) {
			continue
		}
		states := fmt.Sprint(longtest.Scale(300, 30_000))
		search := []string{"caulk", "explore", "--algo", a.Name, "--max-states", states, "--quiet"}
		var errs bytes.Buffer
		status := func(args ...string) int {
			return cli.Run(t.Context(), algos.All(), slices.Concat(search, args), cli.Streams{Out: &errs, Err: &errs})
		}
		without := status()
		draw := func(args ...string) []byte {
			file := filepath.Join(t.TempDir(), "drawing.svg")
			with := status(append(args, "--svg", file)...)
			if with != without || errs.Len() > 0 {
				t.Errorf("%s: status %d, and %d with a drawing; it says %q", a.Name, without, with, &errs)
			}
			svg, err := os.ReadFile(file)
			if err != nil || !bytes.HasPrefix(svg, []byte("<svg ")) {
				t.Errorf("%s %v: there is no drawing: %v", a.Name, args, err)
			}
			return svg
		}
		draw()
		svg := draw("--graph", "labels")
		width, height := 0, 0
		pages := 1
		if a.Name == "election-noprevote" { // a drawing has every move of the path, and these are 74
			pages = 2
		}
		if _, err := fmt.Sscanf(string(svg), "<svg width=\"%d\" height=\"%d\"", &width, &height); err != nil || width > 1400 || height > pages*900 {
			t.Errorf("%s: the drawing has %d by %d pixels, %v", a.Name, width, height, err)
		}
	}
}
