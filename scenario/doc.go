// Package scenario checks tables of systems in go test.
//
// A test needs three names. [Run] searches each [Case], and compares the report with its [Want]:
//
//	func TestElection(t *testing.T) {
//		scenario.Run(t, []scenario.Case{
//			{Name: "no faults", System: election(), Want: scenario.Want{Verdict: explorer.Holds}},
//			{Name: "lost disk", System: election(3), Want: scenario.Want{Verdict: explorer.Violated, Property: "one leader"}},
//		})
//	}
//
// A case also fails if its search has checked less than it seems to, or finds a violation that the Want does not
// ask for. Property names the property that must be violated. Package model explains how to write
// the System, and lists the methods that its agents can have.
//
// A case can name an Algorithm in place of a finished System, and Change its network and faults.
//
// [RunTwins] checks that a fix cures a bug, and [Replay] repeats a stored path as a regression test.
// [Rolling] makes the system of an upgrade from one version to the next.
//
// A failed case prints the violation and its path, and the differences from the expected report. It
// also prints commands that draw the case, or open it in a browser: caulk explore, serve and replay take
// ./pkg.TestName/case in place of an algorithm. With -v, an expected violation prints its path, too. With -artifacts,
// each case writes its report and its diagrams as DOT, and for a violation the path, its sequence diagram and a page; caulk show makes an index of them.
// If the environment variable CAULK_SUMMARY names a file, each case appends its verdict to it. If a search would not end before the deadline of go test, it is
// stopped, and the case fails.
package scenario
