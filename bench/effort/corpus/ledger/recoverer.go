package ledger

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

type recoveryPhase int

const (
	idle    recoveryPhase = iota
	opening               // marks the ledger as in recovery, which stops the writer's ensemble changes
	fencing
	reading
	draining // has found the end, and waits for the entries that it writes back
	sealing
	recovered
)

// A recovery keeps its ensemble changes in its own copy of the metadata, and publishes them when it closes the ledger.
// Another recovery would otherwise look for the writer's entries on bookies that the writer has never used.
type recovererState struct {
	pipeline
	Phase   recoveryPhase
	Sources []model.ID  // the writer's last ensemble
	Sealed  int         // the number of fragments before the writer's last one
	Fenced  model.IDSet // the sources that have answered the fence
	Missing model.IDSet // the sources that lack the next entry
}

type recoverer struct{ cluster }

func (recoverer) Fresh(model.ID, []model.ID, int) (recovererState, []message) {
	return recovererState{}, nil
}

func (a recoverer) Actions() []model.Action[recovererState, any] {
	return append(forEachBookie(a.cluster, "replace", model.Timer, a.replace),
		model.Action[recovererState, any]{Name: "recover", Kind: model.Input, Do: a.begin},
		model.Action[recovererState, any]{Name: "retry", Kind: model.Timer, Do: a.retry},
	)
}

func (recoverer) begin(s recovererState) (recovererState, []message, bool) {
	return recovererState{Phase: opening}, send(storeID, get{}), s.Phase == idle
}

// retry starts again. Late answers to the earlier attempt do no harm, because acknowledgements and denials rest on synced data.
func (recoverer) retry(s recovererState) (recovererState, []message, bool) {
	if s.Phase == idle || s.Phase == recovered {
		return s, nil, false
	}
	return recovererState{Phase: opening}, send(storeID, get{}), true
}

func (a recoverer) replace(s recovererState, slow model.ID) (recovererState, []message, bool) {
	ch, ok := a.replacement(s.pipeline, slow)
	if !ok {
		return s, nil, false
	}
	s.Meta = s.changed(ch)
	if a.mistake == readsFollowChange {
		s.Sources = s.Meta.current().Ensemble
	}
	sent := a.redirect(&s.pipeline, ch)
	return s, sent, true
}

func (a recoverer) Receive(s recovererState, m message) (recovererState, []message) {
	switch body := m.Body.(type) {
	case snapshot:
		return a.onSnapshot(s, body.Meta)
	case fenced:
		return a.onFenced(s, m.From, body.Confirmed)
	case found:
		return a.onFound(s, m.From, body.Entry)
	case missing:
		return a.onMissing(s, m.From, body.ID)
	case unknown:
		if a.mistake == unknownIsDenial {
			return a.onMissing(s, m.From, body.ID)
		}
	case added:
		s.acknowledge(m.From, body.ID)
		s.confirm()
		return s.sealIfDrained()
	}
	return s, nil
}

func (a recoverer) onSnapshot(s recovererState, meta metadata) (recovererState, []message) {
	switch {
	case s.Phase != opening && s.Phase != sealing:
		return s, nil
	case meta.Status == closed:
		return recovererState{pipeline: pipeline{Meta: meta}, Phase: recovered}, nil
	case s.Phase == sealing:
		return a.onConflict(s, meta)
	case meta.Version > s.Meta.Version:
		s.Meta = meta
	}
	if s.Meta.Status == open {
		marked := s.Meta
		marked.Status = inRecovery
		return s, send(storeID, swap{marked})
	}
	s.Phase = fencing
	s.Sources = s.Meta.current().Ensemble
	s.Sealed = len(s.Meta.Fragments) - 1
	// The writer starts a fragment only after it has confirmed all earlier entries.
	s.Confirmed = s.Meta.current().First - 1
	return s, model.ToAll[any](s.Sources, fence{})
}

// onConflict closes the ledger again after the replicator has changed a sealed fragment.
func (a recoverer) onConflict(s recovererState, meta metadata) (recovererState, []message) {
	if meta.Version <= s.Meta.Version {
		return s, nil
	}
	if a.mistake != conflictDropsChanges {
		meta.Fragments = slices.Concat(meta.Fragments[:s.Sealed], s.Meta.Fragments[s.Sealed:])
	}
	s.Meta = meta
	return s, send(storeID, swap{s.Meta.closedAt(s.Confirmed)})
}

func (a recoverer) onFenced(s recovererState, from model.ID, confirmed int) (recovererState, []message) {
	if s.Phase != fencing || !slices.Contains(s.Sources, from) {
		return s, nil
	}
	s.Fenced = s.Fenced.With(from)
	s.Confirmed = max(s.Confirmed, confirmed)
	if len(s.Fenced) < coverage {
		return s, nil
	}
	s.Phase = reading
	s.Fenced = nil
	return s, a.readNext(s)
}

// readNext also fences, because a bookie that denies an entry must not accept it from the writer afterwards.
func (a recoverer) readNext(s recovererState) []message {
	return model.ToAll[any](s.Sources, read{ID: s.next(), Fences: a.mistake != readsDoNotFence})
}

func (a recoverer) onFound(s recovererState, from model.ID, e entry) (recovererState, []message) {
	if s.Phase != reading || e.ID != s.next() {
		return s, nil
	}
	if a.mistake != denialsCarryOver {
		s.Missing = nil
	}
	sent := s.push(add{Entry: e, IsCopy: true})
	if a.mistake == readCountsAsAck {
		s.acknowledge(from, e.ID)
	}
	return s, append(sent, a.readNext(s)...)
}

func (recoverer) onMissing(s recovererState, from model.ID, id int) (recovererState, []message) {
	if s.Phase != reading || id != s.next() || !slices.Contains(s.Sources, from) {
		return s, nil
	}
	s.Missing = s.Missing.With(from)
	if len(s.Missing) < coverage {
		return s, nil
	}
	s.Phase = draining
	s.Missing = nil
	return s.sealIfDrained()
}

func (s recovererState) sealIfDrained() (recovererState, []message) {
	if s.Phase != draining || len(s.Pending) > 0 {
		return s, nil
	}
	s.Phase = sealing
	return s, send(storeID, swap{s.Meta.closedAt(s.Confirmed)})
}
