package main

import (
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/capfs"
	"github.com/caulk-go/caulk/bench/effort/corpus/chainlog"
	"github.com/caulk-go/caulk/bench/effort/corpus/dataflow"
	"github.com/caulk-go/caulk/bench/effort/corpus/isr"
	"github.com/caulk-go/caulk/bench/effort/corpus/keepers"
	"github.com/caulk-go/caulk/bench/effort/corpus/ledger"
	"github.com/caulk-go/caulk/bench/effort/corpus/lessor"
	"github.com/caulk-go/caulk/bench/effort/corpus/locktxn"
	"github.com/caulk-go/caulk/bench/effort/corpus/merge"
	"github.com/caulk-go/caulk/bench/effort/corpus/shardmove"
	"github.com/caulk-go/caulk/bench/effort/queue"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// The rows "recall/" measure what an effort misses in designs that were written as production code,
// and not to show a bug.
//
// Tune on the queue, isr, ledger, dataflow and the natural models. The designs capfs and locktxn are set
// aside: whoever changes a search should not read them, and should run them only at the end. Their tests
// show a path for each mistake, as those of ledger, dataflow, chainlog and shardmove do.

// mustFind makes one effort without an aim, and so without the threefold allowance. Package scenario
// would search a second time after a miss.
func mustFind(t *testing.T, c scenario.Case) {
	if *isDeep {
		c.Options.Aim = explorer.AimAtNoViolation + 1 // AimAtDeepBugs; this module is also built with releases that lack the name
	}
	r, err := explorer.Explore(t.Context(), c.System, c.Options)
	if err != nil {
		t.Fatal(err)
	}
	printResult(r)
	if r.Violation == nil {
		t.Error("the bug is missed")
	}
}

func mistaken() map[string]explorer.Twin {
	all := map[string]explorer.Twin{}
	for _, bug := range queue.Bugs() {
		all["queue/"+bug.Name] = with(&queue.Algorithm, bug.Params)
	}
	for _, m := range chainlog.Mistakes {
		all["chainlog/"+string(m)] = explorer.Twin{System: chainlog.System(m)}
	}
	for _, m := range shardmove.Mistakes {
		all["shardmove/"+string(m)] = explorer.Twin{System: shardmove.System(m)}
	}
	for _, a := range append(natural(), keepers.Algorithm, lessor.Algorithm, merge.Algorithm) {
		all["natural/"+a.Name] = variant(a, 0)
	}
	addMistakes(all, "capfs", &capfs.Algorithm, capfs.Mistakes)
	addMistakes(all, "dataflow", &dataflow.Algorithm, dataflow.Mistakes)
	addMistakes(all, "ledger", &ledger.Algorithm, ledger.Mistakes)
	addMistakes(all, "locktxn", &locktxn.Algorithm, locktxn.Mistakes)
	addMistakes(all, "isr", isr.Algorithm, isr.Mistakes)
	all["isr/move-ends-on-added"] = with(isr.Algorithm, map[string]int{"mistake": int(isr.MoveEndsOnAdded), "move": 1})
	return all
}

// addMistakes adds a row for each mistake of a design. The names are those of the values 1, 2 and so on
// of its parameter "mistake".
func addMistakes(all map[string]explorer.Twin, design string, a *model.Algorithm, names []string) {
	for i, name := range names {
		all[design+"/"+name] = with(a, map[string]int{"mistake": i + 1})
	}
}

// twinned names the mistakes that also have a row "twins/". v0.1.9 finds each with the seed 0.
var twinned = []string{
	"isr/ack-duplicate-at-once", "isr/alter-skips-partition-epoch", "isr/hw-ignores-proposed",
	"isr/progress-before-check", "isr/truncate-to-hw",
	"ledger/complete-add-kept", "ledger/next-version-is-own", "ledger/read-counts-as-ack",
	"ledger/takeover-confirms-pending", "ledger/unknown-is-denial",
	"locktxn/bypass-outlives-snapshot", "locktxn/collects-after-timeout", "locktxn/guard-shadows-value",
	"locktxn/rollback-hides-conflict", "locktxn/stale-secondary-timestamp",
}

// mended returns the tests of twins whose fixed twin is a design without a mistake, by their names.
func mended() map[string]scenario.Twins {
	systems := mistaken()
	all := map[string]scenario.Twins{}
	for _, name := range twinned {
		broken := systems[name]
		pair := scenario.Twins{Name: name, Broken: broken, Fixed: with(broken.Algorithm, nil), MustProve: true}
		if broken.Algorithm == isr.Algorithm { // its liveness needs another network
			pair.Options.Properties = isr.Safety
		}
		all["twins/"+name] = pair
	}
	return all
}
