package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/scenario"
)

func TestTwinsAreJudgedByTheirReport(t *testing.T) {
	found := &explorer.Report{Violation: &explorer.Violation{Property: "p"}}
	report := func(proof *explorer.Proof, verdict explorer.Verdict, caveats ...explorer.Caveat) *explorer.TwinsReport {
		fixed := &explorer.Report{Verdict: verdict, Caveats: caveats, Properties: []explorer.PropertyReport{{Name: "p", Tested: 1}}}
		return &explorer.TwinsReport{Broken: found, Fixed: fixed, Proof: proof}
	}
	whole, smaller := &explorer.Proof{}, &explorer.Proof{Lowered: map[string]int{"agents": 2}}
	idle, stall := explorer.Caveat{Kind: explorer.CaveatIdleTimer, IsOfSample: true}, explorer.Caveat{Kind: explorer.CaveatStall}
	for i, c := range []struct {
		pair   scenario.Twins
		report *explorer.TwinsReport
		extent extent
		says   string
	}{
		{scenario.Twins{}, report(whole, explorer.Holds, idle), provedWhole, "<nil>"},
		{scenario.Twins{Property: "p"}, report(smaller, explorer.Incomplete), provedSmaller, "<nil>"},
		{scenario.Twins{Property: "q"}, report(whole, explorer.Holds), provedWhole, `want "q"`},
		{scenario.Twins{Strict: true}, report(whole, explorer.Holds, idle), provedWhole, "has a caveat"},
		{scenario.Twins{}, report(smaller, explorer.Incomplete, stall), provedSmaller, "has a caveat"},
		{scenario.Twins{}, report(&explorer.Proof{Caveats: []string{"a halt"}}, explorer.Holds), provedWhole, "a halt"},
		{scenario.Twins{}, report(nil, explorer.Incomplete), provedNowhere, "in no setting"},
		{scenario.Twins{}, report(nil, explorer.Violated), provedNowhere, "is violated"},
		{scenario.Twins{}, &explorer.TwinsReport{Broken: &explorer.Report{}}, provedNowhere, "missed"},
	} {
		err := judgeTwins(c.pair, c.report)
		if got := extentOf(c.report); got != c.extent || !strings.Contains(fmt.Sprint(err), c.says) {
			t.Errorf("case %d: %s, with the error %v; want %s, with %s", i, got, err, c.extent, c.says)
		}
	}
}
