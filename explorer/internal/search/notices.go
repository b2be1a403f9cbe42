package search

import (
	"maps"
	"math/bits"

	"github.com/caulk-go/caulk/model"
)

// Notices is the evidence about a system whose agents are told of broken connections.
type Notices struct {
	HasRun bool                 // Disconnected was called
	Used   map[[2]model.ID]bool // the connections with a message; the lower ID is first

	// Watched has an agent and its peer, in this order, if Disconnected has done something at a
	// break between them, or the observer has seen it.
	Watched map[[2]model.ID]bool

	// SeesOrder says that a property can tell in which order two agents have made their steps: it
	// relates a state to a later one, and has read several agents, other than each by itself.
	SeesOrder bool
}

func (n *Notices) add(other Notices) {
	n.HasRun = n.HasRun || other.HasRun
	n.SeesOrder = n.SeesOrder || other.SeesOrder
	if n.Used == nil && other.Used != nil {
		n.Used = map[[2]model.ID]bool{}
		n.Watched = map[[2]model.ID]bool{}
	}
	maps.Copy(n.Used, other.Used)
	maps.Copy(n.Watched, other.Watched)
}

// noticesSoFar leaves out SeesOrder, which calls user code.
func (s *Search) noticesSoFar() (n Notices) {
	if s.Sys.Connections == nil {
		return n
	}
	n.Watched = map[[2]model.ID]bool{}
	s.Sys.KnownNotices(func(agent, peer model.ID, hasEffect bool) {
		n.HasRun = true
		if hasEffect {
			n.Watched[[2]model.ID{agent, peer}] = true
		}
	})
	n.Used = map[[2]model.ID]bool{}
	for _, m := range s.Sys.Messages[s.Sys.Signals:] {
		if m.From != m.To {
			n.Used[[2]model.ID{min(m.From, m.To), max(m.From, m.To)}] = true
		}
	}
	return n
}

func (s *Search) seesOrder(e *Evidence) bool {
	for i := range s.Checker.Properties {
		p := &s.Checker.Properties[i]
		looks := e.Properties[p.Name]
		if bits.OnesCount64(looks.ReadAgents|looks.WhenAgents) < 2 {
			continue
		}
		comparesMoves := p.Kind == model.KindStep && !s.Checker.IsEachChange(i, &s.Starts[0])
		hasTrigger := p.Kind == model.KindLeadsTo && looks.WhenAgents != 0 // AlwaysEventually has none
		if comparesMoves || hasTrigger {
			return true
		}
	}
	return false
}
