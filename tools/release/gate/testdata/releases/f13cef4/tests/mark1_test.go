package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/trace"
)

// TestMark1I0AcceptN1 fails as long as its moves lead mark1 to where something is
// wrong. When caulk wrote it, that was:
//
//	an agent in I0 receives Accept n=1 and halts
//
// To see it:
//
//	caulk list --algo mark1
//
// Moves that are no longer possible are left out.
func TestMark1I0AcceptN1(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "mark1",
			Agents:  3,
			Starts:  map[model.ID]string{1: "x"},
			Network: "bag",
		},
		Steps: []trace.Step{
			{Label: "{Prepare;1->2;n=1}", Body: "Prepare{N: 1}"},             // R1P1I0
			{Label: "{Promise;2->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // L1P1I0
			{Label: "{Accept;1->3;n=1}", Body: "Accept{N: 1, Value: \"x\"}"}, // L1P1H0
		},
	})
}

// TestMark1I1AcceptedN1 fails as long as its moves lead mark1 to where something is
// wrong. When caulk wrote it, that was:
//
//	an agent in I1 receives Accepted n=1 and halts
//
// To see it:
//
//	caulk list --algo mark1
//
// Moves that are no longer possible are left out.
func TestMark1I1AcceptedN1(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "mark1",
			Agents:  3,
			Starts:  map[model.ID]string{1: "x"},
			Network: "bag",
		},
		Steps: []trace.Step{
			{Label: "{Prepare;1->3;n=1}", Body: "Prepare{N: 1}"},             // R1I0P1
			{Label: "{Promise;3->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // L1I0P1
			{Label: "{Prepare;1->2;n=1}", Body: "Prepare{N: 1}"},             // L1P1P1
			{Label: "{Accept;1->2;n=1}", Body: "Accept{N: 1, Value: \"x\"}"}, // L1I1P1
			{Label: "{Accepted;2->1;n=1}", Body: "Accepted{N: 1}"},           // I1I1P1
			{Label: "{Accept;1->3;n=1}", Body: "Accept{N: 1, Value: \"x\"}"}, // I1I1I1
			{Label: "{Accepted;3->1;n=1}", Body: "Accepted{N: 1}"},           // H1I1I1
		},
	})
}

// TestMark1I1PromiseN1 fails as long as its moves lead mark1 to where something is
// wrong. When caulk wrote it, that was:
//
//	an agent in I1 receives Promise n=1 and halts
//
// To see it:
//
//	caulk list --algo mark1
//
// Moves that are no longer possible are left out.
func TestMark1I1PromiseN1(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "mark1",
			Agents:  3,
			Starts:  map[model.ID]string{1: "x"},
			Network: "bag",
		},
		Steps: []trace.Step{
			{Label: "{Prepare;1->2;n=1}", Body: "Prepare{N: 1}"},             // R1P1I0
			{Label: "{Promise;2->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // L1P1I0
			{Label: "{Prepare;1->3;n=1}", Body: "Prepare{N: 1}"},             // L1P1P1
			{Label: "{Accept;1->3;n=1}", Body: "Accept{N: 1, Value: \"x\"}"}, // L1P1I1
			{Label: "{Accepted;3->1;n=1}", Body: "Accepted{N: 1}"},           // I1P1I1
			{Label: "{Promise;3->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // H1P1I1
		},
	})
}

// TestMark1L1PromiseN1 fails as long as its moves lead mark1 to where something is
// wrong. When caulk wrote it, that was:
//
//	an agent in L1 receives Promise n=1 and halts
//
// To see it:
//
//	caulk list --algo mark1
//
// Moves that are no longer possible are left out.
func TestMark1L1PromiseN1(t *testing.T) {
	scenario.Replay(t, algos.All(), trace.Path{
		Setting: &trace.Setting{
			Algo:    "mark1",
			Agents:  3,
			Starts:  map[model.ID]string{1: "x"},
			Network: "bag",
		},
		Steps: []trace.Step{
			{Label: "{Prepare;1->2;n=1}", Body: "Prepare{N: 1}"},             // R1P1I0
			{Label: "{Promise;2->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // L1P1I0
			{Label: "{Prepare;1->3;n=1}", Body: "Prepare{N: 1}"},             // L1P1P1
			{Label: "{Promise;3->1;n=1}", Body: "Promise{N: 1, Value: nil}"}, // H1P1P1
		},
	})
}
