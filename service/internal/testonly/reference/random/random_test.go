package random

import (
	"slices"
	"testing"
)

func TestSeedDecides(t *testing.T) {
	first, again, other := Small(1).String(), Small(1).String(), Small(2).String()
	if first != again || first == other {
		t.Errorf("the seeds 1, 1 and 2 give\n%s\n%s\n%s", first, again, other)
	}
}

func TestShrink(t *testing.T) {
	p := Program{codes: [][]statement{{{op: get}}, {{op: set}, {op: await}, {op: add}}}}
	left := slices.Concat(p.Shrink(func(p Program) bool { return p.Features()["ErrWait"] }).codes...)
	if len(left) != 1 || left[0].op != await {
		t.Errorf("%v is left, want only await", left)
	}
}
