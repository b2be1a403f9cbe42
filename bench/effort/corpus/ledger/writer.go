package ledger

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

type writerPhase int

const (
	writing  writerPhase = iota
	changing             // the store has not yet accepted a new ensemble, so nothing can be confirmed
	closing
	finished
)

type writerState struct {
	pipeline
	Phase  writerPhase
	Change change
}

type writer struct{ cluster }

func (a writer) Fresh(model.ID, []model.ID, int) (writerState, []message) {
	return writerState{pipeline: pipeline{Meta: a.newLedger()}}, nil
}

func (a writer) Actions() []model.Action[writerState, any] {
	return append(forEachBookie(a.cluster, "replace", model.Timer, a.replace),
		model.Action[writerState, any]{Name: "append", Kind: model.Input, Do: a.append},
		model.Action[writerState, any]{Name: "close", Kind: model.Input, Do: a.close},
		model.Action[writerState, any]{Name: "retry", Kind: model.Timer, Do: a.retry},
	)
}

func (a writer) append(s writerState) (writerState, []message, bool) {
	if s.Phase != writing || s.next() > a.entries {
		return s, nil, false
	}
	sent := s.push(add{Entry: entry{ID: s.next(), Confirmed: s.Confirmed}})
	return s, sent, true
}

func (a writer) replace(s writerState, slow model.ID) (writerState, []message, bool) {
	ch, ok := a.replacement(s.pipeline, slow)
	if s.Phase != writing || !ok {
		return s, nil, false
	}
	s.Phase = changing
	s.Change = ch
	return s, s.update(), true
}

func (a writer) close(s writerState) (writerState, []message, bool) {
	if s.Phase != writing || s.Confirmed < a.entries {
		return s, nil, false
	}
	s, sent := s.stop()
	return s, sent, true
}

func (writer) retry(s writerState) (writerState, []message, bool) {
	if s.Phase != changing && s.Phase != closing {
		return s, nil, false
	}
	return s, s.update(), true
}

// stop fails the pending entries, and starts to close the ledger after the confirmed ones.
func (s writerState) stop() (writerState, []message) {
	s.Phase = closing
	s.Pending = nil
	s.Change = change{}
	return s, s.update()
}

// update asks the store for the change that the writer waits for.
func (s writerState) update() []message {
	if s.Phase == changing {
		return send(storeID, swap{s.changed(s.Change)})
	}
	return send(storeID, swap{s.Meta.closedAt(s.Confirmed)})
}

func (a writer) Receive(s writerState, m message) (writerState, []message) {
	switch body := m.Body.(type) {
	case added:
		s.acknowledge(m.From, body.ID)
		if s.Phase == writing {
			s.confirm()
		}
	case refused:
		if s.Phase == writing || s.Phase == changing {
			return s.stop()
		}
	case snapshot:
		// A newer version decides every swap in flight: the swap is part of that version, or it will fail.
		if body.Meta.Version > s.Meta.Version && (s.Phase == changing || s.Phase == closing) {
			if a.mistake == nextVersionIsOwn && s.Phase == changing && body.Meta.Version == s.Meta.Version+1 {
				body.Meta = s.changed(s.Change)
				body.Meta.Version++
			}
			s.Meta = body.Meta
			return a.resume(s)
		}
	}
	return s, nil
}

// resume continues an update of the metadata with a newer version.
func (a writer) resume(s writerState) (writerState, []message) {
	switch {
	case s.Meta.Status == closed:
		return writerState{pipeline: pipeline{Meta: s.Meta, Confirmed: s.Confirmed}, Phase: finished}, nil
	case s.Phase == closing || s.Meta.Status == inRecovery:
		if a.mistake == takeoverConfirmsPending {
			s.confirm()
		}
		return s.stop()
	case slices.Contains(s.Meta.current().Ensemble, s.Change.Old):
		return s, s.update()
	}
	sent := a.redirect(&s.pipeline, s.Change)
	s.Phase = writing
	s.Change = change{}
	s.confirm()
	return s, sent
}
