package main

import (
	"testing"

	"github.com/caulk-go/caulk/scenario"
)

// TestAuctionTheyAgree fails as long as its moves lead auction to an error.
// When caulk wrote the test, the error was:
//
//	they agree: it never happens, and the run can continue like this for ever
//
// To reproduce it:
//
//	auction explore --algo auction --agents 2 --network bag
//
// If moves are no longer possible, a search decides.
func TestAuctionTheyAgree(t *testing.T) {
	scenario.Replay(t, auction, `
{"schema":"caulk/path/v1","algo":"auction","agents":2,"params":{},"starts":{},"network":"bag","lossy":false,"wipe":[],"restart":[],"crash":[],"budgets":{},"property":"they agree","loop_from":1,"path":[
{"move":"deliver","label":"{bid;1->2}","from":1,"to":2,"body":"bid{Amount: 1}","state":"1 2"},
{"move":"deliver","label":"{bid;2->1}","from":2,"to":1,"body":"bid{Amount: 2}","state":"3 2"},
{"move":"deliver","label":"{bid;1->2}","from":1,"to":2,"body":"bid{Amount: 3}","state":"3 4"}
]}
`)
}
