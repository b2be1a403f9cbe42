package locktxn

import "github.com/caulk-go/caulk/model"

// Collector is the state of the garbage collector. In each round, it takes a timestamp as the safe point, waits for the
// lifetime of a transaction, resolves all older locks, and lets the stores collect. No store may collect while an older
// lock remains anywhere, because that lock needs the record of its primary key.
type Collector struct {
	Rounds    int
	SafePoint TS // 0 between rounds
	Calls     calls
}

type collector struct{ config }

func (collector) Fresh(model.ID, []model.ID, int) (Collector, []message) {
	return Collector{Calls: calls{Open: map[int]call{}}}, nil
}

func (a collector) Actions() []model.Action[Collector, packet] {
	return []model.Action[Collector, packet]{
		{Name: "tick", Kind: model.Timer, Do: a.tick},
		{Name: "timeout", Kind: model.Timer, Do: a.timeout},
	}
}

func (a collector) tick(s Collector) (Collector, []message, bool) {
	var sent []message
	switch {
	case len(s.Calls.Open) > 0:
		return s, nil, false
	case s.SafePoint != 0:
		for i := range model.ID(a.stores) {
			sent = append(sent, s.Calls.send(call{To: firstStore + i, Request: scanLocks{s.SafePoint}})...)
		}
	case s.Rounds < a.collections:
		s.Rounds++
		sent = s.Calls.send(call{To: oracleID, Request: getTS{}})
	default:
		return s, nil, false
	}
	return s, sent, true
}

func (a collector) timeout(s Collector) (Collector, []message, bool) {
	if len(s.Calls.Open) == 0 {
		return s, nil, false
	}
	if s.Calls.Retries == a.retries {
		var sent []message
		if a.mistake == collectsAfterTimeout && s.SafePoint != 0 {
			sent = a.collectAt(s.SafePoint)
		}
		s.endRound()
		return s, sent, true
	}
	sent := s.Calls.resend()
	return s, sent, true
}

// collectAt expects no replies, because a store that misses the request catches up in the next round.
func (a collector) collectAt(safePoint TS) (sent []message) {
	for i := range model.ID(a.stores) {
		sent = append(sent, message{To: firstStore + i, Body: packet{Body: collect{safePoint}}})
	}
	return sent
}

func (s *Collector) endRound() {
	s.SafePoint = 0
	s.Calls.reset()
}

func (a collector) Receive(s Collector, m message) (Collector, []message) {
	c, ok := s.Calls.take(m)
	if !ok {
		return s, nil
	}
	var sent []message
	switch r := m.Body.Body.(type) {
	case timestamp:
		s.SafePoint = r.TS
		return s, nil
	case lockList:
		for _, l := range r.Locks {
			req := checkStatus{Primary: l.Primary, Start: l.Start, UndoMissing: true, Force: a.mistake != collectorSparesLiveLocks}
			sent = append(sent, s.Calls.send(call{To: a.storeOf(l.Primary), Request: req, Lock: l})...)
		}
	case decided:
		sent = s.Calls.send(a.resolution(c.Lock, r.At, nil))
	}
	if len(s.Calls.Open) == 0 {
		sent = a.collectAt(s.SafePoint)
		s.endRound()
	}
	return s, sent
}
