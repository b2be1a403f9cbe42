package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/scenario"
)

// TestMark1I0AcceptN1 fails as long as its moves lead mark1 to an error.
// When caulk wrote the test, the error was:
//
//	an agent in I0 receives Accept n=1 and halts
//
// To reproduce it:
//
//	caulk list --algo mark1
//
// If moves are no longer possible, a search decides.
func TestMark1I0AcceptN1(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"mark1","agents":3,"params":{},"starts":{"1":"x"},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"path":[
{"move":"deliver","label":"{Prepare;1->2;n=1}","from":1,"to":2,"body":"Prepare{N: 1}","state":"R1P1I0"},
{"move":"deliver","label":"{Promise;2->1;n=1}","from":2,"to":1,"body":"Promise{N: 1, Value: nil}","state":"L1P1I0"},
{"move":"deliver","label":"{Accept;1->3;n=1}","from":1,"to":3,"body":"Accept{N: 1, Value: \"x\"}","state":"L1P1H0"}
]}
`)
}

// TestMark1I1AcceptedN1 fails as long as its moves lead mark1 to an error.
// When caulk wrote the test, the error was:
//
//	an agent in I1 receives Accepted n=1 and halts
//
// To reproduce it:
//
//	caulk list --algo mark1
//
// If moves are no longer possible, a search decides.
func TestMark1I1AcceptedN1(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"mark1","agents":3,"params":{},"starts":{"1":"x"},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"path":[
{"move":"deliver","label":"{Prepare;1->3;n=1}","from":1,"to":3,"body":"Prepare{N: 1}","state":"R1I0P1"},
{"move":"deliver","label":"{Promise;3->1;n=1}","from":3,"to":1,"body":"Promise{N: 1, Value: nil}","state":"L1I0P1"},
{"move":"deliver","label":"{Prepare;1->2;n=1}","from":1,"to":2,"body":"Prepare{N: 1}","state":"L1P1P1"},
{"move":"deliver","label":"{Accept;1->2;n=1}","from":1,"to":2,"body":"Accept{N: 1, Value: \"x\"}","state":"L1I1P1"},
{"move":"deliver","label":"{Accepted;2->1;n=1}","from":2,"to":1,"body":"Accepted{N: 1}","state":"I1I1P1"},
{"move":"deliver","label":"{Accept;1->3;n=1}","from":1,"to":3,"body":"Accept{N: 1, Value: \"x\"}","state":"I1I1I1"},
{"move":"deliver","label":"{Accepted;3->1;n=1}","from":3,"to":1,"body":"Accepted{N: 1}","state":"H1I1I1"}
]}
`)
}

// TestMark1I1PromiseN1 fails as long as its moves lead mark1 to an error.
// When caulk wrote the test, the error was:
//
//	an agent in I1 receives Promise n=1 and halts
//
// To reproduce it:
//
//	caulk list --algo mark1
//
// If moves are no longer possible, a search decides.
func TestMark1I1PromiseN1(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"mark1","agents":3,"params":{},"starts":{"1":"x"},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"path":[
{"move":"deliver","label":"{Prepare;1->2;n=1}","from":1,"to":2,"body":"Prepare{N: 1}","state":"R1P1I0"},
{"move":"deliver","label":"{Promise;2->1;n=1}","from":2,"to":1,"body":"Promise{N: 1, Value: nil}","state":"L1P1I0"},
{"move":"deliver","label":"{Prepare;1->3;n=1}","from":1,"to":3,"body":"Prepare{N: 1}","state":"L1P1P1"},
{"move":"deliver","label":"{Accept;1->3;n=1}","from":1,"to":3,"body":"Accept{N: 1, Value: \"x\"}","state":"L1P1I1"},
{"move":"deliver","label":"{Accepted;3->1;n=1}","from":3,"to":1,"body":"Accepted{N: 1}","state":"I1P1I1"},
{"move":"deliver","label":"{Promise;3->1;n=1}","from":3,"to":1,"body":"Promise{N: 1, Value: nil}","state":"H1P1I1"}
]}
`)
}

// TestMark1L1PromiseN1 fails as long as its moves lead mark1 to an error.
// When caulk wrote the test, the error was:
//
//	an agent in L1 receives Promise n=1 and halts
//
// To reproduce it:
//
//	caulk list --algo mark1
//
// If moves are no longer possible, a search decides.
func TestMark1L1PromiseN1(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"mark1","agents":3,"params":{},"starts":{"1":"x"},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"path":[
{"move":"deliver","label":"{Prepare;1->2;n=1}","from":1,"to":2,"body":"Prepare{N: 1}","state":"R1P1I0"},
{"move":"deliver","label":"{Promise;2->1;n=1}","from":2,"to":1,"body":"Promise{N: 1, Value: nil}","state":"L1P1I0"},
{"move":"deliver","label":"{Prepare;1->3;n=1}","from":1,"to":3,"body":"Prepare{N: 1}","state":"L1P1P1"},
{"move":"deliver","label":"{Promise;3->1;n=1}","from":3,"to":1,"body":"Promise{N: 1, Value: nil}","state":"H1P1P1"}
]}
`)
}
