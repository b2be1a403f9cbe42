package sweep

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/symbolic"
	"github.com/caulk-go/caulk/model"
)

// Two local states are in one class if no site can tell them apart. The projection of an AllAgents says that at once. Any other site is
// evaluated for all combinations of the table's states. Two states are then alike if their results are equal beside all states of the others.

// The most combinations of one site. A whole property takes far longer than a part.
const (
	mostOfParts = 1 << 28
	mostOfWhole = 1 << 21
)

// classify sets the classes of the sites and of the table.
func (w *sweep) classify() {
	for _, s := range w.sites {
		w.result.Ending, w.result.Property = Unclassified, w.Checker.Properties[s.property].Name // if a limit ends the sweep here
		s.class = make([][]uint32, len(w.steps))
		switch {
		case s.projection != nil:
			w.classifyProjected(s)
		case s.parts != nil:
			w.classifyParts(s)
		default:
			for !w.classifyWhole(s) {
			}
		}
	}
	w.result.Ending, w.result.Property = Unfinished, ""
	for a, states := range w.states {
		class := identity(len(w.Sys.Agents[a].States) + 1)
		first := firsts{}
		var key []byte
		for _, state := range states {
			key = key[:0]
			for _, s := range w.sites {
				if s.class[a] != nil {
					key = binary.AppendUvarint(key, uint64(s.class[a][state]))
				}
			}
			w.spend(ofLookup + len(w.sites))
			class[state] = first.with(key, state)
		}
		w.class = append(w.class, class)
	}
}

func (w *sweep) classifyProjected(s *site) {
	for _, a := range s.agents {
		s.class[a] = make([]uint32, len(w.Sys.Agents[a].States))
		for _, state := range w.states[a] {
			s.class[a][state] = s.projection.Class(a, state)
			w.poll(0)
		}
	}
}

func (w *sweep) classifyParts(s *site) {
	a, b := s.agents[0], s.agents[len(s.agents)-1]
	w.requireAtMost(s, mostOfParts)
	var others []any
	for _, state := range w.states[b] {
		others = append(others, w.Sys.Value(b, state))
	}
	w.classifyByRows(s, func(state uint32, row []byte) bool {
		value := w.Sys.Value(a, state)
		if a == b {
			others = []any{value}
		}
		w.checkParts(s.parts, a, value, b, others, row)
		return true
	})
}

// classifyWhole classifies for the agents that a property is known to read. If it reads others, it adds them, and returns false.
func (w *sweep) classifyWhole(s *site) bool {
	w.requireAtMost(s, mostOfWhole)
	preview, f := w.Checker.Preview(s.property), w.unsetState()
	evaluate := func() (outcome byte, isKnown bool) {
		number, reads, err := preview.Outcome(&f)
		symbolic.StopAt(err)
		w.poll(0)
		if reads.Network || number > math.MaxUint8 {
			w.end(Uncovered, "")
		}
		agents := len(s.agents)
		for a, isRead := range reads.Agents {
			if isRead && !slices.Contains(s.agents, a) {
				s.agents = append(s.agents, a)
			}
		}
		return byte(number), len(s.agents) == agents
	}
	if s.agents == nil {
		evaluate()
		f = w.starts[0].Clone() // a whole state shows more agents at once
		evaluate()
		return s.agents == nil
	}
	first, others := s.agents[0], s.agents[1:]
	return w.classifyByRows(s, func(state uint32, row []byte) (isKnown bool) {
		f.Agents[first] = state
		for column := range row {
			rest := column
			for _, a := range others {
				f.Agents[a] = w.states[a][rest%len(w.states[a])]
				rest /= len(w.states[a])
			}
			row[column], isKnown = evaluate()
			if !isKnown {
				return false
			}
		}
		return true
	})
}

// requireAtMost ends the sweep if the agents of a site have more combinations of states. It also does if their states have pointers: only
// the other searches test whether a property can tell those from their copies.
func (w *sweep) requireAtMost(s *site, most float64) {
	combinations := 1.0
	for _, a := range s.agents {
		combinations *= float64(len(w.states[a]))
		if w.Sys.Caller.Prober.CanTellAgent(model.ID(a + 1)) {
			combinations = math.Inf(1)
		}
	}
	if combinations > most {
		w.end(Unclassified, w.Checker.Properties[s.property].Name)
	}
}

// classifyByRows sets the classes of a site from its results. fill sets the results for a state of the first agent. The column of a
// combination of the others has a digit for each, the lowest first. If fill returns false, so does classifyByRows.
func (w *sweep) classifyByRows(s *site, fill func(state uint32, row []byte) bool) bool {
	columns := 1
	for _, a := range s.agents {
		s.class[a] = make([]uint32, len(w.Sys.Agents[a].States))
	}
	first, others := s.agents[0], s.agents[1:]
	for _, a := range others {
		columns *= len(w.states[a])
	}
	var distinct [][]byte
	row, firstWith := make([]byte, columns), firsts{}
	for _, state := range w.states[first] {
		if !fill(state, row) {
			return false
		}
		s.class[first][state] = firstWith.with(row, state)
		if s.class[first][state] == state {
			distinct = append(distinct, slices.Clone(row))
		}
	}
	stride := 1
	for _, a := range others {
		states := w.states[a]
		clear(firstWith)
		var results []byte
		for digit, state := range states {
			results = results[:0]
			for _, row := range distinct {
				for column := digit * stride; column < columns; column += stride * len(states) {
					results = append(results, row[column:column+stride]...)
				}
			}
			w.spend(ofLookup + len(results))
			s.class[a][state] = firstWith.with(results, state)
		}
		stride *= len(states)
	}
	return true
}
