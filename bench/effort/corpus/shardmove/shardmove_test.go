package shardmove

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/internal/replay"
)

// paths has a path to a violation for each mistake. Its notation is replay.ByPrefix.
var paths = map[Mistake]struct{ property, steps string }{
	sessionsStayBehind: {"stored once", `
		5>2 request, 1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision, 5 retry,
		5>2 request, 2>5 notHere, 5>1 lookup, 1>5 routes, 5>4 request, 4>5 response`},
	freezeInMemory: {"one owner", `
		1 rebalance, 1>2 freeze, 2 restarts, 2>4 install, 4>1 staged, 1>4 decision`},
	stagedOfAnyEpoch: {"stored once", `
		1 rebalance, 1>2 freeze, 2>4 install, 1 deadline, 1>2 decision, 2>1 settled, 5>2 request,
		2>5 response, 1 rebalance, 1>2 freeze, 4>1 staged, 1>4 decision {{carts 2}`},
	installRepeats: {"stored once", `
		1 rebalance, 1 resend, 1>2 freeze, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision,
		5>2 request, 2>5 notHere, 5>1 lookup, 1>5 routes, 5>4 request, 4>5 response, 2>4 install,
		1 resend, 1>4 decision`},
	noTombstone: {"one owner", `
		1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1 resend, 1>4 decision, 4>1 settled,
		1 rebalance, 1>4 freeze, 4>2 install, 2>1 staged, 1>2 decision {{carts 2},
		1>4 decision {{carts 2}, 1>4 decision {{carts 1}`},
	recoveryAborts: {"one owner", `
		1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision, 1 restarts,
		1>2 decision {{carts 1} 2}`},
	frozenServesReads: {"reads own writes", `
		5>2 request, 2>5 response, 1 rebalance, 1>2 freeze, 5>2 request, 2>5 notHere, 5>1 lookup,
		2>4 install, 4>1 staged, 1>4 decision, 5 retry, 5>2 request, 2>5 notHere, 5>1 lookup,
		1>5 routes {map[carts:4, 5>4 request, 4>5 response, 1>5 routes, 5>2 request, 2>5 response`},
	leftoverCopyReused: {"stored once", `
		1 rebalance, 1>2 freeze, 2>4 install, 1 deadline, 1>2 decision, 2>1 settled, 5>2 request,
		2>5 response, 1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged {{carts 2},
		1>4 decision {{carts 2}`},
	lastRequestOnly: {"stored once", `
		5 retry, 5>2 request, 2>5 response, 5>2 request {2, 5>2 request {1`},
	decisionOfAnyEpoch: {"stored once", `
		5>2 request, 2>5 response, 1 rebalance, 1>2 freeze, 2>4 install, 4>1 staged, 1>4 decision,
		4>1 settled, 1 rebalance, 1>4 freeze, 4>2 install, 1>2 decision, 2>1 staged, 1>2 decision`},
}

func TestMistakes(t *testing.T) {
	for _, mistake := range Mistakes {
		t.Run(string(mistake), func(t *testing.T) {
			path := paths[mistake]
			steps := strings.Split(path.steps, ",")
			sys := System(mistake)
			notation := replay.ByPrefix(sys.Network)
			failures, untaken := replay.Follow(t, sys, steps, notation)
			if len(untaken) > 0 || len(failures) == 0 || failures[0].Property != path.property {
				t.Fatalf("got %v, want %q; steps not taken: %q", failures, path.property, untaken)
			}
			t.Logf("after %d moves: %v", len(steps), failures[0])
			failures, _ = replay.Follow(t, System(""), steps, notation)
			if len(failures) > 0 {
				t.Errorf("the correct design fails too: %v", failures)
			}
		})
	}
}
