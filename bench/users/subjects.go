package main

import (
	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/bench/users/dbft"
	"github.com/caulk-go/caulk/bench/users/ewd998"
	"github.com/caulk-go/caulk/bench/users/lease"
	"github.com/caulk-go/caulk/bench/users/prevote"
	"github.com/caulk-go/caulk/bench/users/txn"
	"github.com/caulk-go/caulk/examples/etcdraft"
	"github.com/caulk-go/caulk/examples/etcdraft/v36"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// subject is a search to measure.
type subject struct {
	name    string
	system  func() (model.System, error)
	options explorer.Options
}

type params = map[string]int

var million = explorer.Options{MaxStates: 1_000_000}

var subjects = []subject{
	{"lease", own(lease.Algorithm, params{"fixed": 1}), million},
	{"txn", own(txn.Algorithm, params{"fixed": 1}), million},
	{"dbft", own(dbft.Algorithm, params{"fixed": 1}), million},
	{"prevote", own(prevote.Algorithm, params{"fixed": 1, "plainlog": 1}), explorer.Options{MaxStates: 1_000_000, Shift: true, Properties: []string{"a leader"}}},
	{"election", own(prevote.Algorithm, params{"fixed": 1}), million},
	{"raft", raftWithRestarts, million},
	{"mark7", included("mark7", model.Config{}), explorer.Options{MaxStates: 1_000_000, NoReduction: true}},
	{"ewd998", func() (model.System, error) { return allowConcurrency(ewd998.System()), nil }, million},
	{"liveness", mutexOnFifo, million},
	{"etcd", etcdReplication, million},
}

// own returns a model that a user has written.
func own(a model.Algorithm, p params) func() (model.System, error) {
	return func() (model.System, error) {
		sys, err := a.System(model.Config{Params: p})
		return allowConcurrency(sys), err
	}
}

// allowConcurrency lets the workers call the system's code, unless the flag -serial is set.
func allowConcurrency(sys model.System) model.System {
	if !*serial {
		sys.AllowConcurrentCalls()
	}
	return sys
}

// included returns an algorithm that caulk comes with.
func included(name string, c model.Config) func() (model.System, error) {
	return func() (model.System, error) {
		a, err := model.FindAlgorithm(algos.All(), name)
		if err != nil {
			return model.System{}, err
		}
		return a.System(c)
	}
}

func raftWithRestarts() (model.System, error) {
	sys, err := included("raft", model.Config{Params: params{"candidates": 3, "terms": 3}})()
	sys.Network = model.TCP
	sys.Restart = sys.Population()
	sys.Budgets = map[model.Budget]int{model.Restarts: 2}
	return sys, err
}

// mutexOnFifo has a property of infinite runs for each agent.
func mutexOnFifo() (model.System, error) {
	sys, err := included("lamportmutex", model.Config{Agents: 4})()
	sys.Network = model.Fifo
	return sys, err
}

func etcdReplication() (model.System, error) {
	return etcdraft.System(v36.Release, etcdraft.Scenario{
		Nodes: 3, Network: model.Fifo, Leader: 1, Campaign: []model.ID{2}, Timeouts: 1, Propose: 1, Restarts: 1,
	}), nil
}
