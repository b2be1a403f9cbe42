package locktxn

import "github.com/caulk-go/caulk/model"

// window is the number of timestamps that the oracle reserves with one write to its disk.
const window = 4

// Oracle is the state of the timestamp oracle.
type Oracle struct {
	Last  TS // in memory
	Limit TS // on disk; no higher timestamp has been issued
}

type oracle struct{}

func (oracle) Fresh(model.ID, []model.ID, int) (Oracle, []message) {
	return Oracle{Last: loadedAt, Limit: loadedAt}, nil
}

func (oracle) Receive(s Oracle, m message) (Oracle, []message) {
	if s.Last == s.Limit {
		s.Limit += window
	}
	s.Last++
	return s, reply(m, timestamp{s.Last})
}

func (oracle) Persist(s Oracle) Oracle { return Oracle{Limit: s.Limit} }

func (oracle) Restart(_ model.ID, _ []model.ID, _ int, s Oracle) (Oracle, []message) {
	s.Last = s.Limit
	return s, nil
}
