// Package capfs models a file system with coherent client caches in the style of CephFS, with ten mistakes that a parameter
// selects.
//
// Clients read, extend and truncate two files. Each file is one object in an object store, which clients access directly. A
// metadata server issues capabilities: a shared one lets a client cache a file, and an exclusive one lets it buffer writes.
// The server revokes capabilities that conflict, and keeps them only in memory, so clients claim them again after its restart.
// To evict a client that may still run, the server has a monitor put the session on the blocklist of a new cluster map.
// Capabilities then carry the epoch of that map as a barrier, and a store waits for the map before it serves their holders.
// A truncation starts a new generation of a file, and the store drops the old content when it learns of that generation.
// Messages are reordered, lost and duplicated, and every process but the monitor can restart.
//
// The model leaves out directories, striping, the replication of stores and of the monitor, several metadata servers,
// snapshots, the expiry of the blocklist, and progress. An evicted client may read stale data and lose its buffered writes.
package capfs

import "github.com/caulk-go/caulk/model"

// Mistakes contains the names of the mistakes. The name at index i belongs to mistake i+1.
var Mistakes = []string{
	"redirtied-page-cleaned",
	"truncation-skips-recovery",
	"applied-writes-forgotten",
	"claim-omits-revoked",
	"release-of-old-term",
	"barrier-not-persisted",
	"late-reply-lowers-barrier",
	"waiting-not-rechecked",
	"read-of-old-session",
	"blocklist-entry-replaced",
}

// A mistake is a value of the parameter "mistake", in the order of Mistakes.
type mistake int

const (
	redirtiedPageCleaned mistake = iota + 1
	truncationSkipsRecovery
	appliedWritesForgotten
	claimOmitsRevoked
	releaseOfOldTerm
	barrierNotPersisted
	lateReplyLowersBarrier
	waitingNotRechecked
	readOfOldSession
	blocklistEntryReplaced
)

const (
	serverID model.ID = iota + 1
	monitorID
	firstStoreID
	firstClientID = firstStoreID + files
)

const files = 2

func storeOf(file int) model.ID {
	return firstStoreID + model.ID(file)
}

type message = model.Message[any]

func send(to model.ID, body any) []message {
	return model.Send(to, body)
}

// cluster is the configuration that all agents share.
type cluster struct {
	clients     []model.ID
	calls       int
	truncations int
	mistake     mistake
}

// A sessionID names one mount of a client. The sessions of a client have increasing numbers.
type sessionID struct {
	Client model.ID
	Number int
}

// A record is what one call appends to a file.
type record struct {
	Client     model.ID
	Call       int
	File       int
	Generation int
}

// Algorithm is the file system with its faults. The parameter "mistake" is 0 for the correct design, and i+1 for Mistakes[i].
var Algorithm = model.Algorithm{
	Name:    "capfs",
	Summary: "a file system with write-back caches, capabilities, eviction and recovery",
	Source:  "Weil and others, Ceph: A Scalable, High-Performance Distributed File System",
	Params: []model.Param{
		{Name: "clients", Doc: "how many clients mount the file system", Default: 3, Min: 2, Max: 5, IsSize: true},
		{Name: "calls", Doc: "how many calls each client makes", Default: 4, Min: 1, Max: 9, IsSize: true},
		{Name: "truncations", Doc: "how many calls of a client can be truncations", Default: 1, Max: 9, IsSize: true},
		{Name: "timeouts", Doc: "how many timers can expire", Default: 3, Min: 1, Max: 9, IsSize: true},
		{Name: "mistake", Doc: "0 for the correct design, or the number of a mistake", Max: len(Mistakes)},
	},
	Make: system,
}

func system(config model.Config) model.System {
	c := cluster{
		calls:       config.Params["calls"],
		truncations: config.Params["truncations"],
		mistake:     mistake(config.Params["mistake"]),
	}
	for i := range config.Params["clients"] {
		c.clients = append(c.clients, firstClientID+model.ID(i))
	}
	agents := []model.Node{model.Of(server{c}), model.Of(monitor{c})}
	restarting := []model.ID{serverID}
	for file := range files {
		agents = append(agents, model.Of(store{c}))
		restarting = append(restarting, storeOf(file))
	}
	for _, id := range c.clients {
		agents = append(agents, model.Of(client{c}))
		restarting = append(restarting, id)
	}
	return model.System{
		Agents:  agents,
		Network: model.Bag,
		Lossy:   true,
		Restart: restarting,
		Budgets: map[model.Budget]int{
			model.Timeouts:   config.Params["timeouts"],
			model.Drops:      1,
			model.Duplicates: 1,
			model.Restarts:   1,
		},
		Properties: []model.Property{
			model.Always("synced records are stored", c.syncedAreStored),
			model.Always("caches are coherent", c.cachesAreCoherent),
			model.Sometimes("a client caches a record of another", c.sharesRecord),
		},
	}
}
