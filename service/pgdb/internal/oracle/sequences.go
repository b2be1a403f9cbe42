package oracle

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
)

// The state of a sequence is the number that it has returned last, or the one that it will return, followed by isNext.
const isNext = " is next"

// queueSequences asks for the state of each sequence. One that is unchanged can be NULL: the quick query does not tell the
// next number, and the exact one does not wait for a TRUNCATE, whose restart of a sequence counts only after its commit.
func (m *machine) queueSequences(isExact bool) {
	oids := make([]string, len(m.sequences))
	for i, s := range m.sequences {
		oids[i] = s.oid
	}
	query := "SELECT pg_sequence_last_value(unnest($1::oid[]))"
	if isExact {
		query = "SELECT caulk.sequence_state(unnest($1::oid[]))"
	}
	m.admin.Queue(query, "{"+strings.Join(oids, ",")+"}")
}

// sequencesAfter completes the result of queueSequences.
func sequencesAfter(before *dump, rows cluster.Rows) []string {
	states := slices.Concat(rows...)
	for i, state := range states {
		if state == cluster.Null {
			states[i] = before.sequences[i]
		}
	}
	return states
}

func (m *machine) queueSetval(s sequence, state string) {
	if next, isUnused := strings.CutSuffix(state, isNext); isUnused {
		m.admin.Queue("SELECT setval($1::oid, $2, false)", s.oid, next)
	} else {
		m.admin.Queue("SELECT setval($1::oid, $2)", s.oid, state)
	}
}

// setBack gives some sequences the states that they had after the script.
func (m *machine) setBack(sequences []int) error {
	if len(sequences) == 0 {
		return nil
	}
	for _, i := range sequences {
		m.queueSetval(m.sequences[i], m.initial.sequences[i])
	}
	_, err := m.admin.Results()
	return err
}
