package conformance

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

// This file has a lease protocol for three members. When a client asks, a member starts a new term
// and its lease, and holds the lease once another member has granted that term. Both promise to
// support no other term for a while. The promises begin no earlier than the lease, and outlast it.
// In the broken twin, they are shorter.

const (
	oneHolder  = "at most one member holds the lease"
	clientRole = "client"
)

// style is how the property oneHolder finds the holders.
type style string

const (
	byCountdown style = "countdown" // the role outlasts the lease, so it also asks the countdown
	byRole      style = "role"      // the expiry resets the role
	byObserver  style = "observer"  // the same, but an observer follows the roles
)

type leaseKind int

const (
	acquire leaseKind = iota // from a client
	noted                    // to a client
	request
	grant
)

type leaseNote struct {
	Kind leaseKind
	Term int
}

type leaseMessage = model.Message[leaseNote]

type memberRole int

const (
	follower memberRole = iota
	candidate
	holder
)

type memberState struct {
	Term    int // on disk
	Expired int // on disk: the last term whose lease has expired here, if the variant stores that
	Role    memberRole

	Lease, Promise model.Countdown
}

func (s memberState) holds() bool { return s.Role == holder && s.Lease.Running() }

// variant is a form of the protocol.
type variant struct {
	style        style
	storesExpiry bool // the expiry of the lease changes the persistent state
	isBroken     bool
}

func variants(isBroken bool) (all []variant) {
	for _, s := range []style{byCountdown, byRole, byObserver} {
		all = append(all, variant{s, false, isBroken}, variant{s, true, isBroken})
	}
	return all
}

func (v variant) String() string {
	return fmt.Sprintf("style=%s,stores=%t,broken=%t", v.style, v.storesExpiry, v.isBroken)
}

type member struct {
	variant
	self     model.ID
	lastTerm int
}

func (member) Fresh(model.ID, []model.ID, int) (memberState, []leaseMessage) {
	return memberState{}, nil
}

func (member) Persist(s memberState) memberState {
	return memberState{Term: s.Term, Expired: s.Expired}
}

// Restart makes a promise, because the member can have forgotten one.
func (member) Restart(_ model.ID, _ []model.ID, _ int, s memberState) (memberState, []leaseMessage) {
	s.Promise.Start()
	return s, nil
}

func (m member) Receive(s memberState, in leaseMessage) (memberState, []leaseMessage) {
	isFree := !s.Promise.Running()
	switch n := in.Body; {
	case n.Kind == acquire && isFree && s.Term < m.lastTerm:
		s.Term++
		s.Role = candidate
		s.Lease.Start()
		s.Promise.Start()
		requests := model.ToOthers(m.self, model.IDs(agents), leaseNote{request, s.Term})
		return s, append(requests, leaseMessage{To: in.From, Body: leaseNote{Kind: noted}})
	case n.Kind == request && isFree && n.Term > s.Term:
		s.Term = n.Term
		s.Promise.Start()
		return s, []leaseMessage{{To: in.From, Body: leaseNote{grant, n.Term}}}
	case n.Kind == grant && n.Term == s.Term && s.Lease.Running():
		s.Role = holder
	}
	return s, nil
}

func (m member) Actions() []model.Action[memberState, leaseNote] {
	lease, promise := 1, 3 // the promise also covers a drift of one tick
	if m.isBroken {
		lease, promise = promise, lease
	}
	leaseOf := func(s *memberState) *model.Countdown { return &s.Lease }
	promiseOf := func(s *memberState) *model.Countdown { return &s.Promise }
	return []model.Action[memberState, leaseNote]{
		model.Expiry("lease ends", lease, leaseOf, m.endLease),
		model.Expiry[memberState, leaseNote]("promise ends", promise, promiseOf, nil),
	}
}

func (m member) endLease(s memberState) (memberState, []leaseMessage) {
	if m.style != byCountdown {
		s.Role = follower
	}
	if m.storesExpiry {
		s.Expired = s.Term
	}
	return s, nil
}

// client stands in for all clients. The network is a set, so it repeats the requests at any time.
type client struct{}

func (client) Fresh(model.ID, []model.ID, int) (struct{}, []leaseMessage) {
	return struct{}{}, model.ToAll(model.IDs(agents), leaseNote{Kind: acquire})
}

func (client) Receive(s struct{}, _ leaseMessage) (struct{}, []leaseMessage) { return s, nil }

func (v variant) system(lastTerm int) model.System {
	members := model.IDs(agents)
	sys := model.System{Name: "lease", Network: model.Set, Restart: members, Drift: 1}
	for _, id := range members {
		sys.Agents = append(sys.Agents, model.Of(member{v, id, lastTerm}))
	}
	sys.Agents = append(sys.Agents, model.Named(clientRole, model.Of(client{})))
	if v.style == byObserver {
		sys.Observer = model.Observe(model.IDSet{}, seeHolders, members...)
	}
	sys.Properties = []model.Property{
		v.oneHolder(),
		model.EachChange("the disk never goes back", checkDisk),
		model.Sometimes("a member holds the lease in a later term", hasLaterHolder),
	}
	return sys
}

func (v variant) oneHolder() model.Property {
	switch v.style {
	case byCountdown:
		return model.EachPair(oneHolder, func(a model.ID, s memberState, b model.ID, t memberState) error {
			if s.holds() && t.holds() {
				return checkHolders([]model.ID{a, b})
			}
			return nil
		})
	case byRole:
		return model.Always(oneHolder, func(view model.View) error {
			var holders []model.ID
			for _, id := range model.IDs(agents) {
				if model.StateOf[memberState](view, id).Role == holder {
					holders = append(holders, id)
				}
			}
			return checkHolders(holders)
		})
	}
	return model.Always(oneHolder, func(view model.View) error {
		return checkHolders(slices.Sorted(maps.Keys(model.ObserverOf[model.IDSet](view))))
	})
}

func checkHolders(holders []model.ID) error {
	if len(holders) > 1 {
		return fmt.Errorf("the members %v hold the lease", holders)
	}
	return nil
}

func seeHolders(holders model.IDSet, e model.Event) model.IDSet {
	if e.After.(memberState).Role == holder {
		return holders.With(e.Agent)
	}
	holders = maps.Clone(holders)
	delete(holders, e.Agent)
	return holders
}

// checkDisk fails if validate assumes an expiry that a restart then shows not to have happened.
func checkDisk(id model.ID, before, after memberState) error {
	if after.Term < before.Term || after.Expired < before.Expired {
		return fmt.Errorf("member %d goes from %+v back to %+v", id, before, after)
	}
	return nil
}

func hasLaterHolder(view model.View) bool {
	return slices.ContainsFunc(model.IDs(agents), func(id model.ID) bool {
		s := model.StateOf[memberState](view, id)
		return s.holds() && s.Term > 1
	})
}

func TestLeaseProtocolIsProved(t *testing.T) {
	longtest.RequireOrRace(t)
	var cases []scenario.Case
	for _, v := range slices.Concat(variants(false), variants(true)) {
		want := scenario.Want{Verdict: explorer.Holds, Strict: true}
		if v.isBroken {
			want = scenario.Want{Verdict: explorer.Violated, Property: oneHolder}
		}
		cases = append(cases, scenario.Case{Name: v.String(), System: v.system(2), Want: want})
	}
	scenario.Run(t, cases)
}
