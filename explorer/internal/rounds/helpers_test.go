package rounds

import "testing"

func TestHasRoom(t *testing.T) {
	const plenty = 1 << 40
	for _, test := range []struct {
		name              string
		workers           int
		memory            int64
		isAfterFirst      bool
		searches, helpers int // the most helpers that fit
	}{
		{"the parent has a core", 4, plenty, true, 1, 3},
		{"parallel searches share the cores", 4, plenty, true, 3, 1},
		{"one core", 1, plenty, true, 1, 0},
		{"the first effort keeps its memory", 64, ofFirstEffort + 2*ofRound, false, 1, 2},
		{"a byte is missing", 64, ofFirstEffort + 2*ofRound - 1, false, 1, 1},
		{"the parent needs less afterwards", 64, 6 * ofRound, true, 1, 4},
		{"parallel searches share the memory", 64, 6 * ofRound, true, 2, 2},
	} {
		h := &helpers{plan: Plan{Workers: test.workers}, memory: test.memory}
		h.isAfterFirst.Store(test.isAfterFirst)
		u := usage{searches: test.searches}
		for range 100 {
			u.take(h.hasRoom)
		}
		if u.helpers != test.helpers || !u.fits(h.hasRoom) {
			t.Errorf("%s: %d helpers start, want %d that fit", test.name, u.helpers, test.helpers)
		}
		u.add(1, 0)
		if u.fits(h.hasRoom) {
			t.Errorf("%s: no helper must make room for a further search", test.name)
		}
	}
}
