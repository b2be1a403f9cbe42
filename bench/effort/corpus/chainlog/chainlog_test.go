package chainlog

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/internal/replay"
)

// paths has a path to a violation for each mistake. Its notation is replay.ByPrefix.
var paths = map[Mistake]struct{ property, steps string }{
	batchOfOldEpoch: {"commits agree", `
		5>2 write, 1 suspect 3, 1 suspect 2, 1>4 config, 1>4 config, 1>6 config, 1>6 config,
		6>4 write, 1 admit 3, 1>3 config, 1>3 config, 1>3 config, 2>3 batch`},
	rejoinKeepsSuffix: {"commits agree", `
		5>2 write, 1 suspect 2, 1>3 config, 1>6 config, 6>3 write, 3>4 batch, 1 admit 2,
		1>2 config, 1>2 config`},
	truncateOnEviction: {"commits agree", `
		5>2 write, 1 suspect 2, 1-2 breaks, 1>3 config, 1>6 config, 6>3 write, 3>4 batch,
		1 admit 2, 1 notices 2, 2 notices 1, 1>2 config`},
	readyOfOldEpoch: {"receipts hold", `
		1 suspect 3, 1 suspect 4, 1 admit 3, 1>3 config, 1>3 config, 1>3 config, 3>2 fetch,
		2>3 batch, 1 suspect 3, 1>2 config, 1>2 config, 1>2 config, 1>2 config, 5>2 write,
		2>5 written, 1 admit 3, 3>1 ready, 1 suspect 2`},
	gapNotChecked: {"commits agree", `
		5>2 write, 2-3 breaks, 2 notices 3, 6>2 write, 3 notices 2, 2>3 batch, 3>4 batch, 4>3 ack,
		3>2 fetch, 3>2 ack`},
	overlapNotSkipped: {"committed once", `
		2-3 breaks, 2 notices 3, 3 notices 2, 5>2 write, 3>2 fetch, 2>3 batch, 2>3 batch,
		3>4 batch, 3>4 batch`},
	retryAnsweredEarly: {"receipts hold", `
		5>2 write, 5 retry, 5>2 write, 2>5 written, 1 suspect 2`},
	joinerInMemory: {"receipts hold", `
		1 suspect 4, 1>2 config, 5>2 write, 2>3 batch, 3>2 fetch, 3>2 ack, 2>5 written, 1 admit 4,
		1 restarts, 1 suspect 3, 1 suspect 2`},
	indexNotTruncated: {"receipts hold", `
		5>2 write, 1 suspect 2, 1>3 config, 1>6 config, 6>3 write, 3>4 batch, 1 admit 2,
		1>2 config, 1>2 config, 2>4 fetch, 4>2 batch, 2>1 ready, 1 suspect 3, 1 suspect 4,
		1>2 config, 1>2 config, 5 retry, 5>2 write, 2>5 written`},
	configInMemory: {"commits agree", `
		1 suspect 3, 1 suspect 4, 1>2 config, 1>2 config, 1 admit 3, 1>3 config, 1>3 config,
		1>3 config, 3>2 fetch, 2>3 batch, 3>1 ready, 1 admit 4, 1>2 config, 1>2 config, 5>2 write,
		2>3 batch, 3>4 batch, 3 restarts, 1 suspect 2, 1 suspect 4, 1 notices 3, 1>3 config,
		1>6 config, 1>6 config, 1>6 config, 1>6 config, 1>6 config, 6>3 write`},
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
