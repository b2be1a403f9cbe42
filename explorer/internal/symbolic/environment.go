package symbolic

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/model"
)

// This file translates the moves of local.Environment. They belong to no agent, so each is one
// chain that begins at the root.

// newTick returns the tick. Its chain changes nothing if no countdown runs.
func (s *space) newTick() *move {
	m := &move{Move: local.MoveName{Message: noMessage, Kind: model.Tick}.Move()}
	if s.Sys.Model.TimersLast {
		m.gate = waits
	}
	for at, lv := range slices.Backward(s.levels) {
		if lv.kind == ofCountdown {
			m.whole = s.chainOf(edit{level: at, ticks: true, next: m.whole})
		}
	}
	return m
}

// learnCuts adds the partitions and healings that some states can have to s.environment.
func (s *space) learnCuts(n node) {
	if s.levels[0].kind != ofCuts {
		return
	}
	for _, e := range s.edges(n) {
		if s.knownCuts[e.value] {
			continue
		}
		s.knownCuts[e.value] = true
		for _, m := range s.Sys.Env.AppendMoves(nil, s.contents.lists[e.value], false) {
			s.environment = append(s.environment, &move{Move: m, gate: s.gateOf(m), whole: s.cutChain(e.value, m)})
		}
	}
}

// cutChain returns the chain of a partition or a healing, given the list of the active cuts.
func (s *space) cutChain(cuts content, m local.Move) chain {
	env, before := s.Sys.Env, s.contents.lists[cuts]
	after := slices.Clone(before)
	env.Apply(after, m.Agent, m.Effect)
	c := s.guardOf(m)
	for at, lv := range slices.Backward(s.levels) {
		if lv.kind != ofLink {
			continue
		}
		was, is := s.cutFlags(before, lv.link), s.cutFlags(after, lv.link)
		e := edit{level: at, needs: noMessage, raises: is &^ was, lowers: was &^ is, next: c}
		s.fillConnection(&e, m)
		if was != is || e.changesConnection() {
			c = s.chainOf(e)
		}
	}
	s.meter.countVisit(len(s.levels))
	return s.chainOf(edit{cutsBefore: cuts, cutsAfter: s.contents.inOrder(after), next: c})
}

// cutFlags returns those that some cuts give a link.
func (s *space) cutFlags(cuts []uint32, l link) (flags uint32) {
	if s.keepsSent {
		return 0
	}
	if s.Sys.Env.Severs(cuts, l.from, l.to) {
		flags |= severed
	}
	if s.routes.endOf(l) != nil && s.Sys.Env.Severs(cuts, l.to, l.from) {
		flags |= severedBack
	}
	return flags
}
