//lint:file-ignore SA1019 this file tests the deprecated names

package algos_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/algos/cache"
	"github.com/caulk-go/caulk/algos/mutex"
	"github.com/caulk-go/caulk/algos/paxos"
	"github.com/caulk-go/caulk/algos/paxosregister"
	"github.com/caulk-go/caulk/algos/paxossynod"
	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/algos/synod"
	"github.com/caulk-go/caulk/algos/twophase"
	"github.com/caulk-go/caulk/model"
)

func TestDeprecatedFunctions(t *testing.T) {
	for i, tt := range []struct{ got, want []model.Algorithm }{
		{[]model.Algorithm{raft.Algorithm(), raft.OldTerm(), raft.ForgetsVote(), raft.Membership(), raft.Reconfig()}, raft.Algorithms()},
		{[]model.Algorithm{
			synod.Mark4(), synod.Mark4Forgets(), synod.Mark4BelowPromise(),
			synod.Mark5(), synod.Mark5ForgetsPromise(), synod.Mark5ForgetsVote(),
			synod.Mark6(), synod.Mark6Promises(), synod.Mark6Nonce(),
		}, synod.Marks()},
		{append(paxossynod.Algorithms(), paxosregister.Algorithm()), synod.Algorithms()},
		{twophase.Variants(), twophase.Algorithms()[1:4]},
	} {
		if !slices.EqualFunc(tt.got, tt.want, func(a, b model.Algorithm) bool { return a.Name == b.Name && a.Hole == b.Bug }) {
			t.Errorf("row %d: the functions do not return the algorithms from %s on", i, tt.want[0].Name)
		}
	}
}

func TestDeprecatedFields(t *testing.T) {
	for _, a := range slices.Concat(algos.All(), cache.Algorithms(), mutex.Algorithms()) {
		if a.Hole != a.Bug || a.HoleFlags != a.BugFlags {
			t.Errorf("%s: Hole is %q with %q, but Bug is %q with %q", a.Name, a.Hole, a.HoleFlags, a.Bug, a.BugFlags)
		}
	}
	if paxos.Mark0.Hole != paxos.Mark0.Bug || paxos.Mark2.HoleFlags != "--wipe 3" {
		t.Error("the marks lack their deprecated fields")
	}
	if a := (paxos.Variant{Hole: "forgets", HoleFlags: "--lossy"}).Algorithm(); a.Bug != "forgets" || a.BugFlags != "--lossy" {
		t.Errorf("a variant with deprecated fields has the bug %q with %q", a.Bug, a.BugFlags)
	}
}
