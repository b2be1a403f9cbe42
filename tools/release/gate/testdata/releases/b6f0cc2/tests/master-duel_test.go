package found

import (
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/scenario"
)

// TestMasterDuelAMasterIsEventuallyElected fails as long as its moves lead master-duel to an error.
// When caulk wrote the test, the error was:
//
//	a master is eventually elected: it never happens: moves 1 to 15 can repeat for ever, although no message is delayed for ever
//
// To reproduce it:
//
//	caulk explore --algo master-duel
//
// If moves are no longer possible, a search decides.
func TestMasterDuelAMasterIsEventuallyElected(t *testing.T) {
	scenario.Replay(t, algos.All(), `
{"schema":"caulk/path/v1","algo":"master-duel","agents":3,"params":{"nodes":3},"starts":{},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"property":"a master is eventually elected","loop_from":0,"path":[
{"move":"campaign","label":"campaign 1","from":1,"to":1,"state":"c--"},
{"move":"campaign","label":"campaign 2","from":2,"to":2,"state":"cc-"},
{"move":"deliver","label":"{Ask;2->1}","from":2,"to":1,"body":"Ask{Campaign: 0}","state":"cc-"},
{"move":"deliver","label":"{Ask;1->2}","from":1,"to":2,"body":"Ask{Campaign: 0}","state":"cc-"},
{"move":"campaign","label":"campaign 3","from":3,"to":3,"state":"ccc"},
{"move":"deliver","label":"{Ask;3->1}","from":3,"to":1,"body":"Ask{Campaign: 0}","state":"ccc"},
{"move":"deliver","label":"{Refuse;2->1}","from":2,"to":1,"body":"Refuse{}","state":"ccc"},
{"move":"deliver","label":"{Ask;1->3}","from":1,"to":3,"body":"Ask{Campaign: 0}","state":"ccc"},
{"move":"deliver","label":"{Refuse;3->1}","from":3,"to":1,"body":"Refuse{}","state":"-cc"},
{"move":"deliver","label":"{Ask;2->3}","from":2,"to":3,"body":"Ask{Campaign: 0}","state":"-cc"},
{"move":"deliver","label":"{Refuse;1->3}","from":1,"to":3,"body":"Refuse{}","state":"-cc"},
{"move":"deliver","label":"{Ask;3->2}","from":3,"to":2,"body":"Ask{Campaign: 0}","state":"-cc"},
{"move":"deliver","label":"{Refuse;2->3}","from":2,"to":3,"body":"Refuse{}","state":"-c-"},
{"move":"deliver","label":"{Refuse;1->2}","from":1,"to":2,"body":"Refuse{}","state":"-c-"},
{"move":"deliver","label":"{Refuse;3->2}","from":3,"to":2,"body":"Refuse{}","state":"---"}
]}
`)
}
