package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// TestMark2Consistent fails as long as its moves lead mark2 to where something is
// wrong. When caulk wrote it, that was:
//
//	consistent: agents 2 and 3 are idle at n=0 with different stores: "x" of n=1 and nothing
//
// To see it:
//
//	caulk explore --algo mark2 --wipe 3
//
// Moves that are no longer possible are left out.
func TestMark2Consistent(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "mark2",
			Agents:  3,
			Starts:  map[model.ID]string{1: "x"},
			Network: "bag",
			Wipe:    []model.ID{3},
		},
		Property: "consistent",
		Steps: []trace.Step{
			{Label: "{Prepare;1->3;n=1}", Body: "Prepare{N: 1}"},             // R1I0P1
			{Label: "{Promise;3->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // L1I0P1
			{Label: "{Accept;1->2;n=1}", Body: "Accept{N: 1, Value: \"x\"}"}, // L1I0P1
			{Label: "Wipe 3"}, // L1I0I0
		},
	})
}
