// Package locktxn models transactions with snapshot isolation, in the style of Percolator and TiKV.
//
// The package is set aside to measure searches on a design that they were not tuned for.
// Whoever tunes a search should not read it, nor its tests.
//
// The model has a timestamp oracle, stores with three multi-version keys, clients and a garbage
// collector. A client reads a snapshot, prewrites its keys in parallel, and commits the primary key
// and then the secondary keys. Whoever meets a lock asks the primary key for the fate of its
// transaction, and finishes that transaction, rolls it back if the lock has expired, or pushes its
// minimum commit timestamp and reads past it. Rollback records fence late prewrites. Messages can be
// lost, duplicated and reordered, the oracle and the stores can restart, and a client can crash.
//
// The model leaves out replication, the movement of keys, batches, range scans, heartbeats,
// pessimistic locks, async commit and one-phase commit. It has no clocks, so a lock can expire at any
// moment. A value is the start timestamp of its writer.
package locktxn

import "github.com/caulk-go/caulk/model"

// mistake selects a faulty variant of the design. The zero value is the correct design.
type mistake int

const (
	bypassOutlivesSnapshot mistake = iota + 1
	guardShadowsValue
	collectsAfterTimeout
	unprotectedExpiry
	staleSecondaryTimestamp
	volatilePush
	rollbackHidesConflict
	trustsOldRollback
	unfencedMissingPrimary
	collectorSparesLiveLocks
)

// Mistakes contains the names of the mistakes. Index i is the value i+1 of the parameter "mistake".
var Mistakes = []string{
	"bypass-outlives-snapshot",
	"guard-shadows-value",
	"collects-after-timeout",
	"unprotected-expiry",
	"stale-secondary-timestamp",
	"volatile-push",
	"rollback-hides-conflict",
	"trusts-old-rollback",
	"unfenced-missing-primary",
	"collector-spares-live-locks",
}

// Algorithm creates the system, with its faults and their budgets.
var Algorithm = model.Algorithm{
	Name:    "locktxn",
	Summary: "transactions with snapshot isolation, locks and garbage collection",
	Source:  "Peng and Dabek, Large-scale Incremental Processing Using Distributed Transactions and Notifications",
	Params: []model.Param{
		{Name: "stores", Doc: "the number of storage servers", Default: 2, Min: 1, Max: 3, IsSize: true},
		{Name: "clients", Doc: "the number of clients", Default: 3, Min: 1, Max: 5, IsSize: true},
		{Name: "transactions", Doc: "how many transactions a client starts", Default: 2, Min: 1, Max: 9, IsSize: true},
		{Name: "retries", Doc: "how often a transaction or a collection resends", Default: 2, Min: 0, Max: 9, IsSize: true},
		{Name: "collections", Doc: "the rounds of garbage collection", Default: 2, Min: 0, Max: 9, IsSize: true},
		{Name: "mistake", Doc: "the number of a mistake, or 0 for the correct design", Max: len(Mistakes)},
	},
	Make: newSystem,
}

// config is what every agent knows about the cluster.
type config struct {
	stores, transactions, retries, collections int
	mistake                                    mistake
}

// The oracle is the first agent, and the stores follow it.
const (
	oracleID   model.ID = 1
	firstStore model.ID = 2
)

func (c config) storeOf(k Key) model.ID { return firstStore + model.ID(int(k-keys[0])%c.stores) }

func newSystem(c model.Config) model.System {
	cfg := config{
		stores:       c.Params["stores"],
		transactions: c.Params["transactions"],
		retries:      c.Params["retries"],
		collections:  c.Params["collections"],
		mistake:      mistake(c.Params["mistake"]),
	}
	sys := model.System{
		Network:    model.Bag,
		Lossy:      true,
		Budgets:    map[model.Budget]int{model.Drops: 2, model.Duplicates: 2, model.Restarts: 2, model.Crashes: 1},
		Properties: properties(),
	}
	add := func(role string, n model.Node) model.ID {
		sys.Agents = append(sys.Agents, model.Named(role, n))
		return model.ID(len(sys.Agents))
	}
	sys.Restart = append(sys.Restart, add("oracle", model.Of(oracle{})))
	for range cfg.stores {
		sys.Restart = append(sys.Restart, add("store", model.Of(store{cfg})))
	}
	add("collector", model.Of(collector{cfg}))
	newClient := func(workload model.Chooser) model.Node { return model.Of(client{cfg, workload}) }
	for range c.Params["clients"] {
		sys.Crash = append(sys.Crash, add("client", model.Choosing(newClient)))
	}
	return sys
}
