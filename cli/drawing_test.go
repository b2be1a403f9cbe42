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

// The default picture has the size of a screen, unless a path has more than 18 moves.
func TestDrawingsLeaveTheStatus(t *testing.T) {
	checkDrawings(t, func(_ string, svg []byte) int {
		moves := bytes.Count(svg, []byte(">after "))
		return 900 + 48*max(0, moves-18)
	})
}

// The graph of labels has the size of a screen, unless its path is longer.
func TestDrawingsOfLabelsLeaveTheStatus(t *testing.T) {
	checkDrawings(t, func(algorithm string, _ []byte) int {
		if algorithm == "election-noprevote" { // a drawing has every move of the path, and these are 74
			return 2 * 900
		}
		return 900
	}, "--graph", "labels")
}

// checkDrawings checks that a drawing that is asked for is there, is not too large, and leaves the exit status as it is.
func checkDrawings(t *testing.T, maxHeight func(algorithm string, svg []byte) int, flags ...string) {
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
		file := filepath.Join(t.TempDir(), "drawing.svg")
		without, with := status(), status(append([]string{"--svg", file}, flags...)...)
		if with != without || errs.Len() > 0 {
			t.Errorf("%s: status %d, and %d with a drawing; it says %q", a.Name, without, with, &errs)
		}
		svg, err := os.ReadFile(file)
		if err != nil {
			t.Errorf("%s: there is no drawing: %v", a.Name, err)
		}
		width, height := 0, 0
		_, err = fmt.Sscanf(string(svg), "<svg width=\"%d\" height=\"%d\"", &width, &height)
		if err != nil || width > 1400 || height > maxHeight(a.Name, svg) {
			t.Errorf("%s: the drawing has %d by %d pixels, %v", a.Name, width, height, err)
		}
	}
}
