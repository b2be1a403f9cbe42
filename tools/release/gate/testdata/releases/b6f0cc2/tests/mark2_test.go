package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/scenario"
)

// TestMark2Consistent fails as long as its moves lead mark2 to an error.
// When caulk wrote the test, the error was:
//
//	consistent: agents 2 and 3 are idle at n=0 with different stores: agent 2 has "x" (from n=1), agent 3 has nothing
//
// To reproduce it:
//
//	caulk explore --algo mark2 --wipe 3
//
// If moves are no longer possible, a search decides.
func TestMark2Consistent(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"mark2","agents":3,"params":{},"starts":{"1":"x"},"network":"bag","lossy":false,"wipe":[3],"restart":[],"crash":[],"budgets":{},"property":"consistent","path":[
{"move":"deliver","label":"{Prepare;1->3;n=1}","from":1,"to":3,"body":"Prepare{N: 1}","state":"R1I0P1"},
{"move":"deliver","label":"{Promise;3->1;n=1}","from":3,"to":1,"body":"Promise{N: 1, Value: nil}","state":"L1I0P1"},
{"move":"deliver","label":"{Accept;1->2;n=1}","from":1,"to":2,"body":"Accept{N: 1, Value: \"x\"}","state":"L1I0P1"},
{"move":"wipe","label":"Wipe 3","from":3,"to":3,"state":"L1I0I0"}
]}
`)
}
