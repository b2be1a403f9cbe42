package main

import (
	"testing"

	"github.com/caulk-go/caulk/scenario"
)

// TestHastyOneLeader fails as long as its moves lead hasty to an error.
// When caulk wrote the test, the error was:
//
//	one leader: servers 1 and 2 lead
//
// To reproduce it:
//
//	vote explore --algo hasty --agents 3 --network bag --restart 3 --max-restarts 1 --max-timeouts unlimited
//
// If moves are no longer possible, a search decides.
func TestHastyOneLeader(t *testing.T) {
	scenario.Replay(t, algorithms(), `
{"schema":"caulk/path/v1","algo":"hasty","agents":3,"params":{},"starts":{},"network":"bag","lossy":false,"wipe":[],"restart":[3],"crash":[],"budgets":{"restarts":1},"property":"one leader","path":[
{"move":"campaign","label":"campaign 2","from":2,"to":2,"state":"{id: 1, next step: send} {id: 2, vote: 2, outbox[0].To: 3, next step: send} {id: 3, next step: send}"},
{"move":"send","label":"send 2","from":2,"to":2,"state":"{id: 1, next step: send} {id: 2, vote: 2, next step: save} {id: 3, next step: send}"},
{"move":"deliver","label":"{letter;2->3}","from":2,"to":3,"body":"letter{To: 3, Granted: false}","state":"{id: 1, next step: send} {id: 2, vote: 2, next step: save} {id: 3, vote: 2, outbox[0].To: 2, outbox[0].Granted:…07198a8"},
{"move":"send","label":"send 3","from":3,"to":3,"state":"{id: 1, next step: send} {id: 2, vote: 2, next step: save} {id: 3, vote: 2, next step: save}"},
{"move":"deliver","label":"{letter;3->2}","from":3,"to":2,"body":"letter{To: 2, Granted: true}","state":"{id: 1, next step: send} {id: 2, vote: 2, leads: true, next step: save} {id: 3, vote: 2, next step: save}"},
{"move":"campaign","label":"campaign 1","from":1,"to":1,"state":"{id: 1, vote: 1, outbox[0].To: 3, next step: send} {id: 2, vote: 2, leads: true, next step: save} {id: 3, vote: 2, next step: save}"},
{"move":"restart","label":"Restart 3","from":3,"to":3,"state":"{id: 1, vote: 1, outbox[0].To: 3, next step: send} {id: 2, vote: 2, leads: true, next step: save} {id: 3, next step: send}"},
{"move":"send","label":"send 1","from":1,"to":1,"state":"{id: 1, vote: 1, next step: save} {id: 2, vote: 2, leads: true, next step: save} {id: 3, next step: send}"},
{"move":"deliver","label":"{letter;1->3}","from":1,"to":3,"body":"letter{To: 3, Granted: false}","state":"{id: 1, vote: 1, next step: save} {id: 2, vote: 2, leads: true, next step: save} {id: 3, vote: 1, outbox[0].To: 1, outbox[0].Granted:…3dd8ecc"},
{"move":"send","label":"send 3","from":3,"to":3,"state":"{id: 1, vote: 1, next step: save} {id: 2, vote: 2, leads: true, next step: save} {id: 3, vote: 1, next step: save}"},
{"move":"deliver","label":"{letter;3->1}","from":3,"to":1,"body":"letter{To: 1, Granted: true}","state":"{id: 1, vote: 1, leads: true, next step: save} {id: 2, vote: 2, leads: true, next step: save} {id: 3, vote: 1, next step: save}"}
]}
`)
}
