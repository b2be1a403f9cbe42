package capfs

import "github.com/caulk-go/caulk/model"

// A clusterMap is the state of the monitor. Each store has a copy, which may be old.
type clusterMap struct {
	Epoch     int
	Blocklist map[model.ID]int // for each client, the number up to which its sessions are blocked
}

func (m clusterMap) blocks(id sessionID) bool {
	return id.Number <= m.Blocklist[id.Client]
}

type (
	block   struct{ Session sessionID }
	blocked struct {
		Session sessionID
		Epoch   int
	}
	getMap struct{}
)

type monitor struct{ cluster }

func (monitor) Fresh(model.ID, []model.ID, int) (clusterMap, []message) {
	return clusterMap{}, nil
}

func (a monitor) Receive(s clusterMap, m message) (clusterMap, []message) {
	switch body := m.Body.(type) {
	case block:
		return a.onBlock(s, body.Session)
	case getMap:
		return s, send(m.From, s)
	}
	return s, nil
}

func (a monitor) onBlock(s clusterMap, id sessionID) (_ clusterMap, sent []message) {
	isListed := s.blocks(id)
	if a.mistake == blocklistEntryReplaced {
		isListed = s.Blocklist[id.Client] == id.Number
	}
	if !isListed {
		s = clusterMap{s.Epoch + 1, with(s.Blocklist, id.Client, id.Number)}
		for file := range files {
			sent = append(sent, message{To: storeOf(file), Body: s})
		}
	}
	return s, append(sent, message{To: serverID, Body: blocked{id, s.Epoch}})
}
