package master

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

const docElection = `The election of a master. A node whose timer expires becomes a candidate: it
votes for itself and requests votes from the others. A node that has already
voted refuses. A candidate with a majority becomes the master. A candidate that
has all answers but no majority releases its votes.

In master-duel any node may become a candidate. All nodes may then vote for
themselves, refuse each other, and retry forever. In this run every message is
delivered and every timer expires, but no master is elected. Random timeouts
make such a run unlikely, but not impossible.

In master-oracle an additional agent, the last one, is an oracle. It names a
leader, and may name another one later. Only a named leader becomes a candidate.
Once the oracle stops changing, a master is eventually elected. No weaker
failure detector is sufficient (Chandra, Hadzilacos and Toueg, "The weakest
failure detector for solving consensus", JACM 43, 1996).

Labels: M for the master, c for a candidate, v for a node that has voted.`

// Voter is the state of a node that takes part in campaigns.
type Voter struct {
	Self    model.ID
	Others  []model.ID `caulk:"sorted"`
	Leader  Trust      // the latest that it has received; zero without an oracle
	Voted   bool       // it has voted, and waits for the result
	Asks    bool       // it is a candidate
	Votes   []model.ID `caulk:"sorted"` // the other nodes that have voted for it
	Answers int
	Master  bool
}

// voter is a node. With an oracle, it becomes a candidate only if the oracle names it.
type voter struct {
	nodes  int
	oracle bool
}

func (c voter) Fresh(self model.ID, _ []model.ID, _ int) (Voter, []Message) {
	v := Voter{Self: self}
	for id := model.ID(1); int(id) <= c.nodes; id++ {
		if id != self {
			v.Others = append(v.Others, id)
		}
	}
	return v, nil
}

// Actions makes the node a candidate when its timer expires.
func (c voter) Actions() []model.Action[Voter, Body] {
	return []model.Action[Voter, Body]{{Name: "campaign", Kind: model.Timer, Fair: true, AwaitsSilence: true, Do: func(v Voter) (Voter, []Message, bool) {
		if v.Voted || v.Master || c.oracle && v.Leader.Leader != v.Self {
			return v, nil, false
		}
		v.Voted, v.Asks = true, true
		return v, model.ToAll[Body](v.Others, Ask{}), true
	}}}
}

func (c voter) Receive(v Voter, m Message) (Voter, []Message) {
	switch b := m.Body.(type) {
	case Trust:
		if b.N > v.Leader.N {
			v.Leader = b
		}
	case Ask:
		if v.Voted || v.Master {
			return v, []Message{{To: m.From, Body: Refuse{}}}
		}
		v.Voted = true
		return v, []Message{{To: m.From, Body: Grant{}}}
	case Release:
		v.Voted = false
	case Grant:
		v.Votes = append(slices.Clone(v.Votes), m.From)
		slices.Sort(v.Votes)
		return v.countAnswer()
	case Refuse:
		return v.countAnswer()
	}
	return v, nil
}

// countAnswer ends a campaign when a majority has voted for the node, or all have answered.
func (v Voter) countAnswer() (Voter, []Message) {
	v.Answers++
	if v.Asks && len(v.Votes)+1 > (len(v.Others)+1)/2 {
		v.Asks, v.Master = false, true
	}
	if v.Answers < len(v.Others) {
		return v, nil
	}
	v.Answers = 0
	if v.Master {
		v.Votes = nil
		return v, nil
	}
	sent := model.ToAll[Body](v.Votes, Release{})
	v.Voted, v.Asks, v.Votes = false, false, nil
	return v, sent
}

// Label is the node's role.
func (voter) Label(v Voter) string {
	switch {
	case v.Master:
		return "M"
	case v.Asks:
		return "c"
	case v.Voted:
		return "v"
	}
	return "-"
}

// oracle names a leader, and can name another one later.
type oracle struct{ nodes, changes int }

func (o oracle) Fresh(model.ID, []model.ID, int) (Trust, []Message) {
	t := Trust{1, 1}
	return t, model.ToAll[Body](model.IDs(o.nodes), t)
}

func (o oracle) Receive(t Trust, _ Message) (Trust, []Message) { return t, nil }

func (o oracle) Actions() []model.Action[Trust, Body] {
	return []model.Action[Trust, Body]{{Name: "change", Kind: model.Input, Do: func(t Trust) (Trust, []Message, bool) {
		next := Trust{t.N + 1, model.ID(int(t.Leader)%o.nodes + 1)}
		return next, model.ToAll[Body](model.IDs(o.nodes), next), t.N <= o.changes
	}}}
}

// Label is the leader.
func (oracle) Label(t Trust) string { return fmt.Sprintf(" %d", t.Leader) }

// oneElected requires that at most one node is elected.
func oneElected() model.Property {
	p := model.Always("one master", func(v model.View) error {
		var first model.ID
		for id, n := range model.StatesOf[Voter](v) {
			if n.Master && first != 0 {
				return fmt.Errorf("agents %d and %d are both masters", first, id)
			}
			if n.Master {
				first = id
			}
		}
		return nil
	})
	p.Doc = "no two nodes are masters"
	return p
}

func elected(v model.View) bool {
	for _, n := range model.StatesOf[Voter](v) {
		if n.Master {
			return true
		}
	}
	return false
}
