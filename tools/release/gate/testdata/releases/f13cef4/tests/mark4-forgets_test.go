package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// TestMark4ForgetsAgreement fails as long as its moves lead mark4-forgets to where something is
// wrong. When caulk wrote it, that was:
//
//	agreement: agent 1 has decided x, and agent 2 y
//
// To see it:
//
//	caulk explore --algo mark4-forgets
//
// Moves that are no longer possible are left out.
func TestMark4ForgetsAgreement(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "mark4-forgets",
			Agents:  3,
			Params:  map[string]int{"retries": 1},
			Starts:  map[model.ID]string{1: "x", 2: "y"},
			Network: "bag",
		},
		Property: "agreement",
		Steps: []trace.Step{
			{Label: "{Prepare;1->3;n=1}", Body: "Prepare{N: 1}"},                                // R1R2P1
			{Label: "{Promise;3->1;n=1}", Body: "Promise{N: 1, Accepted: {N: 0, Value: \"\"}}"}, // L1R2P1
			{Label: "{Accept;1->3;n=1}", Body: "Accept{N: 1, Value: \"x\"}"},                    // L1R2A1
			{Label: "{Accepted;3->1;n=1}", Body: "Accepted{N: 1}"},                              // DxR2A1
			{Label: "{Prepare;2->3;n=2}", Body: "Prepare{N: 2}"},                                // DxR2P2
			{Label: "{Promise;3->2;n=2}", Body: "Promise{N: 2, Accepted: {N: 0, Value: \"\"}}"}, // DxL2P2
			{Label: "{Accept;2->1;n=2}", Body: "Accept{N: 2, Value: \"y\"}"},                    // DxL2P2
			{Label: "{Accepted;1->2;n=2}", Body: "Accepted{N: 2}"},                              // DxDyP2
		},
	})
}
