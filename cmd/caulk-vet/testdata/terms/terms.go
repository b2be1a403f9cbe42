// Package terms uses counters.
package terms

import "github.com/caulk-go/caulk/model"

type term = model.Counter

type state struct {
	Term term
	Seen []term
	N    int
}

const last = 100

func sizes(s state) []any {
	next := s.Term + 1
	var highest term
	switch s.Term { // want `note: a model.Counter is compared with 7`
	case 0, 7:
	}
	s.Term %= 3 // want `is divided`
	return []any{
		s.Term == 10,        // want `compared with 10`
		last <= s.Seen[0],   // want `compared with 100`
		next > 1000,         // want `compared with 1000`
		highest != 5,        // want `compared with 5`
		s.Term%10 == 3,      // want `is divided`
		int(s.Term) % s.N,   // want `is divided`
		(s.Term - 1) / 2,    // want `is divided`
		s.Term&1 == 0,       // want `is divided`
		min(s.Term, last),   // want `compared with 100`
		max(s.Term, 0) == 4, // want `compared with 4`
	}
}

func differences(s state, other term) []any {
	lag := s.Term - other
	switch s.Term {
	case 0, other:
	}
	return []any{
		s.Term == 0,
		s.Term > other+2,
		s.Term-other > 2,
		lag == 1,
		int(lag) % 2,
		max(s.Term, other)-other <= 3,
		min(lag, 3),
		term(s.N) == 3,
		s.N%2 == 1,
	}
}
