// Package etcdraft checks etcd's raft, whichever release it is: a table of scenarios,
// the properties of the Raft paper, and linearizable reads. The folders beside this file
// are modules, one for each line of releases, which say how the scenarios use its API.
//
// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm",
// figure 3 (extended version, 2014).
package etcdraft

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/scenario"
)

// Run checks a release with the scenarios, each in a subtest of its own. Those without an
// entry in known must hold.
func Run[M any](t *testing.T, r Release[M], scenarios []Scenario, known map[string]scenario.Want) {
	var cases []scenario.Case
	for _, s := range scenarios {
		want, violated := known[s.Name]
		options, hope := explorer.Options{}, explorer.Holds
		if s.Walk > 0 {
			options.Search, options.MaxStates = explorer.Random, longtest.Scale(s.Walk, 100*s.Walk)
			hope = explorer.Incomplete
		} else if s.Quick > 0 && !violated && !longtest.Enabled() {
			options.Depth = &s.Quick
			hope = explorer.Incomplete
		}
		if !violated {
			want.Verdict, want.Strict = hope, true
			want.Accept = []explorer.Caveat{{Kind: explorer.CaveatIdleTimer}} // "elect" expires only before the search begins
		}
		if options.Depth != nil { // a quick run can end before any entry is applied
			want.Accept = append(want.Accept, explorer.Caveat{Kind: explorer.CaveatUnreached}, explorer.Caveat{Kind: explorer.CaveatIdleObserver})
		}
		want.Check = func(report *explorer.Report) error {
			t.Logf("%s: %s, %d states in %.1f s", s.Name, report.Verdict, report.States, report.Seconds)
			if report.Violation != nil {
				t.Logf("%s: after %d moves %s", s.Name, len(report.Violation.Path), report.Violation.Reason)
			}
			return nil
		}
		cases = append(cases, scenario.Case{Name: s.Name, System: System(r, s), Options: options, Want: want})
	}
	scenario.Run(t, cases)
}
