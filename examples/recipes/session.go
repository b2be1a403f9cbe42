package recipes

import "github.com/caulk-go/caulk/model"

const registryID model.ID = 1

// login begins a session.
type login struct{}

// registry knows who has a session.
type registry struct{}

func (registry) Fresh(model.ID, []model.ID, int) (model.IDSet, []model.Message[login]) {
	return nil, nil
}

func (registry) Receive(sessions model.IDSet, m model.Message[login]) (model.IDSet, []model.Message[login]) {
	return sessions.With(m.From), nil
}

func (registry) Disconnected(sessions model.IDSet, b model.Break) (model.IDSet, []model.Message[login]) {
	return sessions.Without(b.Peer), nil
}

// visitor keeps a session at the registry.
type visitor struct{}

func (visitor) Fresh(model.ID, []model.ID, int) (struct{}, []model.Message[login]) {
	return struct{}{}, model.Send(registryID, login{})
}

func (visitor) Receive(s struct{}, _ model.Message[login]) (struct{}, []model.Message[login]) {
	return s, nil
}

func (visitor) Disconnected(s struct{}, b model.Break) (struct{}, []model.Message[login]) {
	if b.Peer != registryID {
		return s, nil
	}
	return s, model.Send(registryID, login{})
}
