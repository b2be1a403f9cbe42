package scenario_test

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/heartbeat"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/prevote"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/serialread"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/transfer"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/zyzzyva"
)

// These cases retell public bugs of protocols, each with a broken and a fixed twin. The verdicts are model-labelled.

var holds = scenario.Want{Verdict: explorer.Holds}

func violates(property string) scenario.Want {
	return scenario.Want{Verdict: explorer.Violated, Property: property}
}

func upTo(states int64) explorer.Options { return explorer.Options{MaxStates: states} }

func TestTwins(t *testing.T) {
	longtest.Require(t)
	withoutTimeout := holds // the timer of the reader is for a setting with faults
	withoutTimeout.Accept = []explorer.Caveat{{Kind: explorer.CaveatIdleTimer, Timer: "times out"}}
	walks := explorer.Options{Search: explorer.Random, Seed: 1, MaxStates: 30_000}
	scenario.Run(t, []scenario.Case{
		{Name: "serialread broken", System: serialread.System(false, false), Want: violates("a read settles the write")},
		{Name: "serialread fixed", System: serialread.System(true, false), Want: withoutTimeout},
		{Name: "transfer broken", System: transfer.System(false, 2, 1), Want: violates("no stale read")},
		{Name: "transfer fixed", System: transfer.System(true, 2, 1), Want: holds},
		{Name: "prevote broken", System: prevote.ByHand(false, prevote.Reported), Want: violates("there is a leader")},
		{Name: "prevote fixed", System: prevote.ByHand(true, prevote.Reported), Want: holds},
		{Name: "zyzzyva broken", System: zyzzyva.Lean(false), Options: walks, Want: violates("agreement")},
	})
}

// Without the removal of dead messages, these searches do not end within their limits.
func TestOpen(t *testing.T) {
	longtest.Require(t)
	scenario.Run(t, []scenario.Case{
		{Name: "heartbeat", System: heartbeat.System(model.Bag), Options: upTo(3000), Want: violates("a beat is heard")},
		{Name: "prevote broken", System: prevote.System(false, prevote.Reported), Options: upTo(300_000), Want: violates("there is a leader")},
		{Name: "prevote fixed", System: prevote.System(true, prevote.Reported), Options: upTo(300_000), Want: holds},
		{Name: "transfer fixed", System: transfer.System(true, 3, 1), Options: upTo(3_000_000), Want: holds},
	})
}
