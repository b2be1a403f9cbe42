package ledger

import (
	"slices"

	"github.com/caulk-go/caulk/model"
)

type repairPhase int

const (
	resting repairPhase = iota
	scanning
	fetching
	storing
	publishing
)

// The replicator copies the sealed fragments of one suspected bookie to a spare, one entry after another.
type replicatorState struct {
	Phase    repairPhase
	Suspect  model.ID
	Meta     metadata
	Fragment int // an index into Meta.Fragments
	Target   model.ID
	Entry    int // the entry that is being copied
}

type replicator struct{ cluster }

func (replicator) Fresh(model.ID, []model.ID, int) (replicatorState, []message) {
	return replicatorState{}, nil
}

func (a replicator) Actions() []model.Action[replicatorState, any] {
	return append(forEachBookie(a.cluster, "suspect", model.Input, a.suspect),
		model.Action[replicatorState, any]{Name: "rescan", Kind: model.Timer, Do: a.rescan},
	)
}

func (replicator) suspect(s replicatorState, id model.ID) (replicatorState, []message, bool) {
	return replicatorState{Phase: scanning, Suspect: id}, send(storeID, get{}), s.Suspect == 0
}

func (replicator) rescan(s replicatorState) (replicatorState, []message, bool) {
	return replicatorState{Phase: scanning, Suspect: s.Suspect}, send(storeID, get{}), s.Suspect != 0
}

func (a replicator) Receive(s replicatorState, m message) (replicatorState, []message) {
	switch body := m.Body.(type) {
	case snapshot:
		if s.Phase == scanning {
			return a.scan(s.Suspect, body.Meta)
		}
		if s.Phase == publishing && body.Meta.Version > s.Meta.Version {
			return a.onNewerVersion(s, body.Meta)
		}
	case found:
		if s.Phase == fetching && body.Entry.ID == s.Entry {
			s.Phase = storing
			return s, send(s.Target, add{Entry: body.Entry, IsCopy: true})
		}
	case added:
		if s.Phase == storing && m.From == s.Target && body.ID == s.Entry {
			s.Entry++
			return a.proceed(s)
		}
	}
	return s, nil
}

// scan starts to copy the first sealed fragment that is on the suspect.
func (a replicator) scan(suspect model.ID, meta metadata) (replicatorState, []message) {
	for i, f := range meta.Fragments {
		_, isSealed := meta.end(i)
		target, hasSpare := a.spare(f.Ensemble)
		if isSealed && hasSpare && slices.Contains(f.Ensemble, suspect) {
			return a.proceed(replicatorState{Suspect: suspect, Meta: meta, Fragment: i, Target: target, Entry: f.First})
		}
	}
	return replicatorState{Suspect: suspect}, nil
}

// proceed fetches the next entry or, after the last one, puts the target into the fragment's ensemble.
func (replicator) proceed(s replicatorState) (replicatorState, []message) {
	f := s.Meta.Fragments[s.Fragment]
	last, _ := s.Meta.end(s.Fragment)
	if s.Entry <= last {
		s.Phase = fetching
		return s, model.ToOthers[any](s.Suspect, f.Ensemble, read{ID: s.Entry})
	}
	s.Phase = publishing
	meta := s.Meta
	meta.Fragments = slices.Clone(meta.Fragments)
	meta.Fragments[s.Fragment].Ensemble = f.replaced(s.Suspect, s.Target)
	return s, send(storeID, swap{meta})
}

// onNewerVersion publishes the copy again if another client's swap came first.
func (a replicator) onNewerVersion(s replicatorState, meta metadata) (replicatorState, []message) {
	if !slices.Contains(meta.Fragments[s.Fragment].Ensemble, s.Suspect) {
		return a.scan(s.Suspect, meta)
	}
	s.Meta = meta
	return a.proceed(s)
}
