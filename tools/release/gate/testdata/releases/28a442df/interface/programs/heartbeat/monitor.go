package heartbeat

import (
	"time"

	"github.com/caulk-go/caulk/model"
)

type monitor struct{}

type lastSeen map[model.ID]time.Time

func (monitor) Fresh(model.ID, []model.ID, int) (lastSeen, []model.Message[string]) {
	return lastSeen{}, nil
}

func (monitor) Receive(s lastSeen, m model.Message[string]) (lastSeen, []model.Message[string]) {
	s[m.From] = time.Now()
	return s, nil
}
