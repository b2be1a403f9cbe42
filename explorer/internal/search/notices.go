package search

import (
	"maps"
	"math/bits"

	"github.com/caulk-go/caulk/model"
)

// Notices is the evidence about a system whose agents are told of broken connections.
type Notices struct {
	HasRun    bool                 // Disconnected was called
	HasEffect bool                 // it has done something, or the observer has seen it
	Used      map[[2]model.ID]bool // the connections with a message; the lower ID is first

	// SeesOrder says that a property can tell in which order two agents have made their steps: it
	// relates a state to a later one, and has read several agents, other than each by itself.
	SeesOrder bool
}

func (n *Notices) add(other Notices) {
	n.HasRun = n.HasRun || other.HasRun
	n.HasEffect = n.HasEffect || other.HasEffect
	n.SeesOrder = n.SeesOrder || other.SeesOrder
	if n.Used == nil && other.Used != nil {
		n.Used = map[[2]model.ID]bool{}
	}
	maps.Copy(n.Used, other.Used)
}

// noticesSoFar leaves out SeesOrder, which calls user code.
func (s *Search) noticesSoFar() (n Notices) {
	if s.Sys.Connections == nil {
		return n
	}
	n.HasRun, n.HasEffect = s.Sys.HasNotice()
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
