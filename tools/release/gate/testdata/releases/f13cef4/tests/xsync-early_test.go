package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// TestXsyncEarlyNothingSeenIsTakenBack fails as long as its moves lead xsync-early to where something is
// wrong. When caulk wrote it, that was:
//
//	nothing seen is taken back: the user saw a text of a process that knew of write 1, and a crash took that write back
//
// To see it:
//
//	caulk explore --algo xsync-early
//
// Moves that are no longer possible are left out.
func TestXsyncEarlyNothingSeenIsTakenBack(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "xsync-early",
			Agents:  2,
			Network: "fifo",
			Restart: []model.ID{1},
			Budgets: map[string]int{"restarts": 1},
		},
		Property: "nothing seen is taken back",
		Steps: []trace.Step{
			{Label: "p locks 1"},  // [][]0
			{Label: "p writes 1"}, // [][1]0
			{Label: "p prints 1"}, // [][1]1
			{Label: "show 1"},     // [][1]0
			{Label: "{Output;1->2;knows of writes [1]}", Body: "Output{Knows: [1], Waits: [1]}"}, // [][1]0 [1]
			{Label: "Restart 1"}, // [][]0 [1]
		},
	})
}
