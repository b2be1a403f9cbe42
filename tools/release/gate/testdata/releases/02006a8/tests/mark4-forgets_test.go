package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/scenario"
)

// TestMark4ForgetsAgreement fails as long as its moves lead mark4-forgets to an error.
// When caulk wrote the test, the error was:
//
//	agreement: agent 1 has decided "x", and agent 2 "y"
//
// To reproduce it:
//
//	caulk explore --algo mark4-forgets
//
// Moves that are no longer possible are skipped.
func TestMark4ForgetsAgreement(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"mark4-forgets","agents":3,"params":{"retries":1},"starts":{"1":"x","2":"y"},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"property":"agreement","path":[
{"move":"deliver","label":"{Prepare;1->3;n=1}","from":1,"to":3,"body":"Prepare{Ballot: 1}","state":"R1R2P1"},
{"move":"deliver","label":"{Promise;3->1;n=1 -}","from":3,"to":1,"body":"Promise{Ballot: 1, Accepted: {Ballot: 0, Value: \"\"}}","state":"L1R2P1"},
{"move":"deliver","label":"{Accept;1->3;n=1 x}","from":1,"to":3,"body":"Accept{Ballot: 1, Value: \"x\"}","state":"L1R2A1"},
{"move":"deliver","label":"{Accepted;3->1;n=1}","from":3,"to":1,"body":"Accepted{Ballot: 1}","state":"DxR2A1"},
{"move":"deliver","label":"{Prepare;2->3;n=2}","from":2,"to":3,"body":"Prepare{Ballot: 2}","state":"DxR2P2"},
{"move":"deliver","label":"{Promise;3->2;n=2 -}","from":3,"to":2,"body":"Promise{Ballot: 2, Accepted: {Ballot: 0, Value: \"\"}}","state":"DxL2P2"},
{"move":"deliver","label":"{Accept;2->1;n=2 y}","from":2,"to":1,"body":"Accept{Ballot: 2, Value: \"y\"}","state":"DxL2P2"},
{"move":"deliver","label":"{Accepted;1->2;n=2}","from":1,"to":2,"body":"Accepted{Ballot: 2}","state":"DxDyP2"}
]}
`)
}
