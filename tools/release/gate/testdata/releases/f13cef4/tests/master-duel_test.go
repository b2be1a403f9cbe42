package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// TestMasterDuelAMasterAtLast fails as long as its moves lead master-duel to where something is
// wrong. When caulk wrote it, that was:
//
//	a master at last: it never happens: moves 1 to 15 may repeat for ever, and leave out nothing that must happen
//
// To see it:
//
//	caulk explore --algo master-duel
//
// Moves that are no longer possible are left out.
func TestMasterDuelAMasterAtLast(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "master-duel",
			Agents:  3,
			Params:  map[string]int{"nodes": 3},
			Network: "bag",
		},
		Property: "a master at last",
		LoopFrom: new(0), // the moves from this one on repeat for ever
		Steps: []trace.Step{
			{Label: "campaign 1"}, // c--
			{Label: "campaign 2"}, // cc-
			{Label: "campaign 3"}, // ccc
			{Label: "{Ask;1->2}", Body: "Ballot{Type: \"Ask\", Trust: {N: 0, Leader: 0}}"},       // ccc
			{Label: "{Ask;1->3}", Body: "Ballot{Type: \"Ask\", Trust: {N: 0, Leader: 0}}"},       // ccc
			{Label: "{Ask;2->1}", Body: "Ballot{Type: \"Ask\", Trust: {N: 0, Leader: 0}}"},       // ccc
			{Label: "{Ask;2->3}", Body: "Ballot{Type: \"Ask\", Trust: {N: 0, Leader: 0}}"},       // ccc
			{Label: "{Ask;3->1}", Body: "Ballot{Type: \"Ask\", Trust: {N: 0, Leader: 0}}"},       // ccc
			{Label: "{Ask;3->2}", Body: "Ballot{Type: \"Ask\", Trust: {N: 0, Leader: 0}}"},       // ccc
			{Label: "{Refuse;2->1}", Body: "Ballot{Type: \"Refuse\", Trust: {N: 0, Leader: 0}}"}, // ccc
			{Label: "{Refuse;1->2}", Body: "Ballot{Type: \"Refuse\", Trust: {N: 0, Leader: 0}}"}, // ccc
			{Label: "{Refuse;3->1}", Body: "Ballot{Type: \"Refuse\", Trust: {N: 0, Leader: 0}}"}, // -cc
			{Label: "{Refuse;1->3}", Body: "Ballot{Type: \"Refuse\", Trust: {N: 0, Leader: 0}}"}, // -cc
			{Label: "{Refuse;3->2}", Body: "Ballot{Type: \"Refuse\", Trust: {N: 0, Leader: 0}}"}, // --c
			{Label: "{Refuse;2->3}", Body: "Ballot{Type: \"Refuse\", Trust: {N: 0, Leader: 0}}"}, // ---
		},
	})
}
