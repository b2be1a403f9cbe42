// Package master is the election of a master, as in Arakoon. Leases ensure that there is
// at most one master (Cary Gray and David Cheriton, "Leases", SOSP 1989), and campaigns
// ensure that one is elected.
package master

import (
	"fmt"
	"maps"

	"github.com/caulk-go/caulk/model"
)

const docLease = `A master holds a lease: a majority has promised not to elect another node for a
fixed time. The master answers clients without contacting other nodes, so there
must never be two masters.

Each node measures the lease on its own clock: a voter from its vote, the master
from its request for votes. Clocks advance independently, but any two are
assumed to differ by at most the drift. The master's lease is shorter than the
voters' promise by twice the drift, because its clock can lose that much against
a voter's. In master-drift both have the same length.

Runs in which clocks differ by more are also explored. An observer records that
the drift was exceeded, and the properties no longer apply.

Labels: M for a master, c for a candidate, v for a node that has voted; then the
time on its clock.`

// Node is the state of a node. All times refer to its own clock.
type Node struct {
	Self   model.ID
	Others []model.ID `caulk:"sorted"`
	Clock  int

	Voted    bool
	Promised int // until this time, it votes for no other node

	Campaign int  // how often it was a candidate
	Asks     bool // it is a candidate
	Asked    int  // the start of its campaign
	Votes    int
	Master   int // the end of its lease; 0 if it is not the master
}

// lease is a node that takes part in elections with leases.
type lease struct {
	length    int // of a voter's promise
	margin    int // the master's lease is this much shorter
	time      int // clocks stop at this time
	campaigns int
}

func (lease) Fresh(self model.ID, population []model.ID, _ int) (Node, []Message) {
	n := Node{Self: self}
	for _, id := range population {
		if id != self {
			n.Others = append(n.Others, id)
		}
	}
	return n, nil
}

func (l lease) Actions() []model.Action[Node, Body] {
	return []model.Action[Node, Body]{
		{Name: "tick", Kind: model.Step, Do: l.tick},
		{Name: "ask", Kind: model.Timer, Do: l.campaign},
	}
}

func (l lease) tick(n Node) (Node, []Message, bool) {
	if n.Clock == l.time {
		return n, nil, false
	}
	n.Clock++
	if n.Clock >= n.Promised {
		n.Voted, n.Promised = false, 0
	}
	if n.Clock >= n.Master {
		n.Master = 0
	}
	return n, nil, true
}

// campaign makes a node that may vote a candidate: it votes for itself.
func (l lease) campaign(n Node) (Node, []Message, bool) {
	if n.Voted || n.Campaign == l.campaigns {
		return n, nil, false
	}
	n.Voted, n.Promised = true, n.Clock+l.length
	n.Campaign, n.Asks, n.Asked, n.Votes = n.Campaign+1, true, n.Clock, 1
	return n, model.ToAll[Body](n.Others, Ask{n.Campaign}), true
}

func (l lease) Receive(n Node, m Message) (Node, []Message) {
	switch b := m.Body.(type) {
	case Ask:
		if n.Voted {
			return n, nil
		}
		n.Voted, n.Promised = true, n.Clock+l.length
		return n, []Message{{To: m.From, Body: Grant(b)}}
	case Grant:
		if !n.Asks || b.Campaign != n.Campaign {
			return n, nil
		}
		n.Votes++
		if until := n.Asked + l.length - l.margin; n.Votes > (len(n.Others)+1)/2 {
			n.Asks, n.Asked, n.Votes = false, 0, 0
			if until > n.Clock {
				n.Master = until
			}
		}
	}
	return n, nil
}

// Label is the node's role and its time.
func (lease) Label(n Node) string {
	switch {
	case n.Master > 0:
		return fmt.Sprintf("M%d", n.Clock)
	case n.Asks:
		return fmt.Sprintf("c%d", n.Clock)
	case n.Voted:
		return fmt.Sprintf("v%d", n.Clock)
	}
	return fmt.Sprint(n.Clock)
}

// Clocks is the state of the observer: the times of the nodes.
type Clocks struct {
	At      map[model.ID]int
	Drifted bool // two clocks have differed by more than the allowed drift
}

func recordClocks(drift int) model.Observer {
	return model.Observe(Clocks{At: map[model.ID]int{}}, func(c Clocks, e model.Event) Clocks {
		c.At = maps.Clone(c.At)
		c.At[e.Agent] = e.After.(Node).Clock
		for _, at := range c.At { //tidy:unordered any two will do
			c.Drifted = c.Drifted || at-c.At[e.Agent] > drift || c.At[e.Agent]-at > drift
		}
		if c.Drifted {
			clear(c.At) // the properties no longer apply to this run
		}
		return c
	})
}

// oneMaster requires that no two nodes consider themselves the master at the same time.
func oneMaster() model.Property {
	p := model.Always("one master", func(v model.View) error {
		var first model.ID
		for id, n := range model.StatesOf[Node](v) {
			if n.Master > 0 && first != 0 {
				return fmt.Errorf("agents %d and %d are both masters, while their clocks show %d and %d",
					first, id, model.StateOf[Node](v, first).Clock, n.Clock)
			}
			if n.Master > 0 {
				first = id
			}
		}
		return nil
	}).When(func(v model.View) bool { return !model.ObserverOf[Clocks](v).Drifted })
	p.Doc = "if clocks differ by at most the drift, no two nodes are masters at once"
	return p
}

// twoCampaigns reports whether there is a master after at least two campaigns.
func twoCampaigns(v model.View) bool {
	campaigns := 0
	master := false
	for _, n := range model.StatesOf[Node](v) {
		campaigns += n.Campaign
		master = master || n.Master > 0
	}
	return master && campaigns > 1 && !model.ObserverOf[Clocks](v).Drifted
}
