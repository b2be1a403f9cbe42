package capfs

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

type (
	// An access reads or replaces the whole object. The tags of a session increase from 1.
	access struct {
		Tag        int
		Session    sessionID
		Barrier    int
		Generation int
		IsWrite    bool
		Records    []record
	}
	fetched struct {
		Tag     int
		Session sessionID
		Records []record
	}
	written struct {
		Tag     int
		Session sessionID
	}
	trim struct{ Generation int }
)

type object struct {
	Generation int
	Records    []record
}

// at returns the object as it is after the truncations up to a generation.
func (o object) at(generation int) object {
	if generation > o.Generation {
		return object{Generation: generation}
	}
	return o
}

type storeState struct {
	Map     clusterMap
	Object  object
	Applied map[sessionID]int // the tag of the last write of each session
	Waiting []access          // the accesses that need a later map; lost in a restart
}

type store struct{ cluster }

func (store) Fresh(model.ID, []model.ID, int) (storeState, []message) {
	return storeState{}, nil
}

func (a store) Persist(s storeState) storeState {
	s.Waiting = nil
	if a.mistake == appliedWritesForgotten {
		s.Applied = nil
	}
	return s
}

func (store) Restart(_ model.ID, _ []model.ID, _ int, s storeState) (storeState, []message) {
	return s, nil
}

func (a store) Receive(s storeState, m message) (_ storeState, sent []message) {
	switch body := m.Body.(type) {
	case access:
		sent = s.admit(body)
	case clusterMap:
		sent = a.onMap(&s, body)
	case trim:
		s.Object = s.Object.at(body.Generation)
	}
	return s, sent
}

func (s *storeState) admit(m access) []message {
	if s.Map.blocks(m.Session) {
		return send(m.Session.Client, closed{m.Session})
	}
	if m.Barrier > s.Map.Epoch {
		s.Waiting = append(slices.Clone(s.Waiting), m)
		return send(monitorID, getMap{})
	}
	return s.execute(m)
}

func (a store) onMap(s *storeState, next clusterMap) (sent []message) {
	if next.Epoch <= s.Map.Epoch {
		return nil
	}
	s.Map = next
	waiting := s.Waiting
	s.Waiting = nil
	for _, m := range waiting {
		switch {
		case m.Barrier > next.Epoch:
			s.Waiting = append(s.Waiting, m)
		case a.mistake == waitingNotRechecked:
			sent = append(sent, s.execute(m)...)
		default:
			sent = append(sent, s.admit(m)...)
		}
	}
	return sent
}

// execute confirms a write without applying it if it is a repetition, or if a truncation has overtaken it.
func (s *storeState) execute(m access) []message {
	if !m.IsWrite {
		return send(m.Session.Client, fetched{m.Tag, m.Session, s.Object.at(m.Generation).Records})
	}
	if m.Tag > s.Applied[m.Session] && m.Generation >= s.Object.Generation {
		s.Object = object{m.Generation, m.Records}
		s.Applied = with(s.Applied, m.Session, m.Tag)
	}
	return send(m.Session.Client, written{m.Tag, m.Session})
}
