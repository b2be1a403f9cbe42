// Package algos lists the algorithms that caulk comes with.
//
// Paxos has three packages:
//
//   - paxos (mark0 to mark3) shows the method: it completes an algorithm rule by rule,
//     and keeps the mistakes of the article that it follows.
//   - synod (mark4 to mark6, paxossynod, paxosregister) is Lamport's algorithm for one
//     value. Start here to learn Paxos.
//   - paxoslog (mark7) chooses a log of values, and runs as a store on a real network.
package algos

import (
	"slices"

	"github.com/caulk-go/caulk/algos/abd"
	"github.com/caulk-go/caulk/algos/alternatingbit"
	"github.com/caulk-go/caulk/algos/benor"
	"github.com/caulk-go/caulk/algos/cache"
	"github.com/caulk-go/caulk/algos/chandylamport"
	"github.com/caulk-go/caulk/algos/echo"
	"github.com/caulk-go/caulk/algos/election"
	"github.com/caulk-go/caulk/algos/gearman"
	"github.com/caulk-go/caulk/algos/internal/former"
	"github.com/caulk-go/caulk/algos/lww"
	"github.com/caulk-go/caulk/algos/master"
	"github.com/caulk-go/caulk/algos/mutex"
	"github.com/caulk-go/caulk/algos/orset"
	"github.com/caulk-go/caulk/algos/orswot"
	"github.com/caulk-go/caulk/algos/paxos"
	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/algos/queue"
	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/algos/rsync"
	"github.com/caulk-go/caulk/algos/search"
	"github.com/caulk-go/caulk/algos/stream"
	"github.com/caulk-go/caulk/algos/synod"
	"github.com/caulk-go/caulk/algos/twophase"
	"github.com/caulk-go/caulk/algos/userfunction"
	"github.com/caulk-go/caulk/algos/xsync"
	"github.com/caulk-go/caulk/algos/zab"
	"github.com/caulk-go/caulk/model"
)

// All returns a new slice of all algorithms, in the order in which they are shown. Their
// names are unique.
func All() []model.Algorithm {
	return former.Fields(slices.Concat([]model.Algorithm{
		paxos.Mark0.Algorithm(),
		paxos.Mark1.Algorithm(),
		paxos.Mark2.Algorithm(),
		paxos.Mark2b.Algorithm(),
		paxos.Mark3.Algorithm(),
	},
		synod.Marks(),
		paxoslog.Algorithms(),
		synod.Algorithms(),
		synod.Refinements(),
		twophase.Algorithms(),
		abd.Algorithms(),
		mutex.Algorithms(),
		chandylamport.Algorithms(),
		alternatingbit.Algorithms(),
		lww.Algorithms(),
		orset.Algorithms(),
		raft.Algorithms(),
		queue.Algorithms(),
		userfunction.Algorithms(),
		cache.Algorithms(),
		master.Algorithms(),
		orswot.Algorithms(),
		gearman.Algorithms(),
		xsync.Algorithms(),
		search.Algorithms(),
		rsync.Algorithms(),
		stream.Algorithms(),
		zab.Algorithms(),
		election.Algorithms(),
		echo.Algorithms(),
		benor.Algorithms(),
	))
}
