// Report: https://github.com/scylladb/scylla-operator/pull/683, for Scylla Operator 1.3 to 1.4.
//
// Cause: the lock for the leader election got another name. An old and a new controller each
// acquire their own lock, and both manage the same clusters.
//
// Fix: the same pull request restores the old name.
//
// Left out: the work of a leader, and the renewal and expiry of locks. A controller keeps its
// identity in an upgrade, whereas Kubernetes starts another pod. The locks' names are invented.

package upgrades

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

const lockServerID model.ID = 3

// lockMessage is an "Acquire" or a "Granted".
type lockMessage struct{ Type, Lock string }

func (m lockMessage) Kind() string { return m.Type }

type lockTable struct{ Holders model.Map[string, model.ID] }

// lockServer stands in for the API server of Kubernetes.
type lockServer struct{}

func (lockServer) Fresh(model.ID, []model.ID, int) (lockTable, []model.Message[lockMessage]) {
	return lockTable{}, nil
}

func (lockServer) Receive(s lockTable, m model.Message[lockMessage]) (lockTable, []model.Message[lockMessage]) {
	holder, isHeld := s.Holders.Lookup(m.Body.Lock)
	if isHeld && holder != m.From {
		return s, nil
	}
	s.Holders = s.Holders.With(m.Body.Lock, m.From)
	granted := lockMessage{Type: "Granted", Lock: m.Body.Lock}
	return s, []model.Message[lockMessage]{{To: m.From, Body: granted}}
}

type leadership struct{ IsLeader bool }

// controller has no disk, so it requests its lock again after an upgrade.
type controller struct{ lock string }

func (c controller) Fresh(model.ID, []model.ID, int) (leadership, []model.Message[lockMessage]) {
	acquire := lockMessage{Type: "Acquire", Lock: c.lock}
	return leadership{}, []model.Message[lockMessage]{{To: lockServerID, Body: acquire}}
}

func (controller) Receive(leadership, model.Message[lockMessage]) (leadership, []model.Message[lockMessage]) {
	return leadership{IsLeader: true}, nil
}

func controllers(lock string) model.System {
	c := model.Named("controller", model.Of(controller{lock: lock}))
	return model.System{
		Agents:  []model.Node{c, c, model.Named("server", model.Of(lockServer{}))},
		Network: model.TCP, // a new process gets no replies that were meant for the old one
		Wipe:    []model.ID{1, 2},
		Budgets: map[model.Budget]int{model.Wipes: 1},
		Properties: []model.Property{
			model.EachPair("one leader", func(a model.ID, s leadership, b model.ID, t leadership) error {
				if s.IsLeader && t.IsLeader {
					return fmt.Errorf("controllers %d and %d both lead", a, b)
				}
				return nil
			}),
			model.Sometimes("a controller leads", func(v model.View) bool {
				return model.StateOf[leadership](v, 1).IsLeader
			}),
		},
	}
}

func TestLocks(t *testing.T) {
	older := controllers("original")
	newer := controllers("renamed")
	fixed := controllers("original") // the model has no other difference between the versions

	rollout := scenario.Rollout{Outside: []string{"server"}}
	scenario.Run(t, []scenario.Case{
		holds("older alone", older),
		holds("newer alone", newer),
		violates("mix", rolling(t, older, newer, rollout), "one leader", 6),
		holds("fix", rolling(t, older, fixed, rollout)),
	})
}
