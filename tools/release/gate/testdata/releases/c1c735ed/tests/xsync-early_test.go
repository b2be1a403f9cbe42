package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/scenario"
)

// TestXsyncEarlyNoOutputDependsOnALostWrite fails as long as its moves lead xsync-early to an error.
// When caulk wrote the test, the error was:
//
//	no output depends on a lost write: the screen shows output that depends on write 1, but a crash has lost this write
//
// To reproduce it:
//
//	caulk explore --algo xsync-early
//
// If moves are no longer possible, a search decides.
func TestXsyncEarlyNoOutputDependsOnALostWrite(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"xsync-early","agents":2,"params":{},"starts":{},"network":"fifo","lossy":false,"wipe":[],"restart":[1],"crash":[],"budgets":{"restarts":1},"property":"no output depends on a lost write","path":[
{"move":"p locks","label":"p locks 1","from":1,"to":1,"state":"[][]0 "},
{"move":"p writes","label":"p writes 1","from":1,"to":1,"state":"[][1]0 "},
{"move":"p prints","label":"p prints 1","from":1,"to":1,"state":"[][1]1 "},
{"move":"show","label":"show 1","from":1,"to":1,"state":"[][1]0 "},
{"move":"deliver","label":"{Output;1->2;depends on writes [1]}","from":1,"to":2,"body":"Output{Knows: [1], Waits: [1]}","state":"[][1]0 [1]"},
{"move":"restart","label":"Restart 1","from":1,"to":1,"state":"[][]0 [1]"}
]}
`)
}
