package ledger

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type status int

const (
	open status = iota
	inRecovery
	closed
)

// A fragment contains the entries from First up to the start of the next fragment. Entries count from 1.
type fragment struct {
	First    int
	Ensemble []model.ID
}

// replaced returns the fragment's ensemble with another bookie in the place of old.
func (f fragment) replaced(old, replacement model.ID) []model.ID {
	ensemble := slices.Clone(f.Ensemble)
	if i := slices.Index(ensemble, old); i >= 0 {
		ensemble[i] = replacement
	}
	return ensemble
}

type metadata struct {
	Version   int
	Status    status
	Fragments []fragment
	Last      int // the last entry of a closed ledger
}

func (c cluster) newLedger() metadata {
	return metadata{Version: 1, Fragments: []fragment{{First: 1, Ensemble: slices.Clone(c.bookies[:ensembleSize])}}}
}

func (m metadata) current() fragment {
	return m.Fragments[len(m.Fragments)-1]
}

func (m metadata) ensembleOf(entry int) (ensemble []model.ID) {
	for _, f := range m.Fragments {
		if f.First <= entry {
			ensemble = f.Ensemble
		}
	}
	return ensemble
}

// withEnsemble stores the entries from first onwards on another ensemble.
func (m metadata) withEnsemble(first int, ensemble []model.ID) metadata {
	kept := m.Fragments
	if m.current().First == first {
		kept = kept[:len(kept)-1]
	}
	m.Fragments = append(slices.Clone(kept), fragment{First: first, Ensemble: ensemble})
	return m
}

func (m metadata) closedAt(last int) metadata {
	m.Status = closed
	m.Last = last
	return m
}

// end returns the last entry of a fragment, unless the fragment can still grow.
func (m metadata) end(index int) (last int, isSealed bool) {
	if index+1 < len(m.Fragments) {
		return m.Fragments[index+1].First - 1, true
	}
	return m.Last, m.Status == closed
}

type (
	// get asks for a snapshot.
	get struct{}

	// swap replaces the metadata if the store still has Meta.Version. The answer is a snapshot in either case.
	swap struct{ Meta metadata }

	snapshot struct{ Meta metadata }
)

func (s swap) Detail() string     { return fmt.Sprint("v", s.Meta.Version) }
func (s snapshot) Detail() string { return fmt.Sprint("v", s.Meta.Version) }

type store struct{ cluster }

func (a store) Fresh(model.ID, []model.ID, int) (metadata, []message) {
	return a.newLedger(), nil
}

func (store) Receive(meta metadata, m message) (metadata, []message) {
	if request, ok := m.Body.(swap); ok && request.Meta.Version == meta.Version {
		meta = request.Meta
		meta.Version++
	}
	return meta, send(m.From, snapshot{meta})
}
