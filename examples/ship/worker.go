package ship

import "github.com/caulk-go/caulk/model"

// Worker is the state of a worker. It has no disk.
type Worker struct {
	Token     int
	IsGranted bool
	Lease     model.Countdown // begins before that of the desk, so it also ends before
}

// HoldsLease reports whether the worker may begin an upload.
func (s Worker) HoldsLease() bool { return s.IsGranted && s.Lease.Running() }

type worker struct{}

func (worker) Fresh(model.ID, []model.ID, int) (Worker, []envelope) { return Worker{}, nil }

func (worker) Receive(s Worker, m envelope) (Worker, []envelope) {
	switch b := m.Body; {
	case b.Type == "Offer":
		s = Worker{Token: b.Token}
		s.Lease.Start()
		return s, send(DeskID, Msg{Type: "Accept", Token: b.Token})
	case b.Type == "Grant" && b.Token == s.Token && s.Lease.Running():
		s.IsGranted = true
		return s, send(SiteID, Msg{"Upload", b.Token, b.Page})
	case b.Type == "Stored" && b.Token == s.Token:
		return Worker{}, send(DeskID, Msg{"Done", b.Token, b.Page})
	}
	return s, nil
}

func (worker) Actions() []model.Action[Worker, Msg] {
	lease := func(s *Worker) *model.Countdown { return &s.Lease }
	return []model.Action[Worker, Msg]{model.Expiry[Worker, Msg]("lease ends", 2, lease, nil)}
}
