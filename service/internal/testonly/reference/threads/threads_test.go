package threads

import (
	"slices"
	"testing"
)

func TestInterpret(t *testing.T) {
	type code = []Statement
	lock := func(l int) Statement { return Statement{Op: Lock, Arg: l} }
	unlock := func(l int) Statement { return Statement{Op: Unlock, Arg: l} }
	send := func(op Op) Statement { return Statement{Op: op, Arg: 1, Cases: []Case{{Sends: true}}} }
	receive := func(op Op) Statement { return Statement{Op: op, Cases: []Case{{}}} }
	for _, c := range []struct {
		name            string
		a, b            code
		ends, deadlocks int
	}{
		{"orders of calls", code{{Op: Mix, Arg: 1}, {Op: Mix, Arg: 1}}, code{{Op: Mix, Arg: 2}, {Op: Mix, Arg: 2}}, 6, 0},
		{"opposite orders", code{lock(0), lock(1), unlock(1), unlock(0)}, code{lock(1), lock(0), unlock(0), unlock(1)}, 1, 1},
		{"a writer blocks readers", code{lock(Reader), lock(Reader), unlock(Reader), unlock(Reader)}, code{lock(Writer), unlock(Writer)}, 1, 1},
		{"TryLock", code{lock(0), unlock(0)}, code{{Op: TryLock}, unlock(0)}, 2, 0},
		{"a late receiver", code{send(TrySelect)}, code{receive(Select)}, 1, 1},
		{"two defaults never meet", code{send(TrySelect)}, code{receive(TrySelect)}, 1, 0},
		{"a ready select does not wait", code{{Op: Select, Cases: []Case{{0, true}, {1, true}}}}, code{receive(TrySelect)}, 1, 0},
		{"close ends a send", code{send(Select)}, code{{Op: Close}}, 1, 0},
		{"Wait", code{{Op: Add, Arg: 1}, {Op: Done}}, code{{Op: Wait}, {Op: Load}}, 1, 0},
		{"chance", code{{Op: Range, Arg: 3}}, code{{Op: IntN, Arg: 2}}, 12, 0},
	} {
		o := Interpret(Program{Threads: []Thread{{0, c.a}, {1, c.b}}, OneProcess: true, Capacities: [2]int{0, 1}})
		if len(o.Ends) != c.ends || len(o.Deadlocks) != c.deadlocks {
			t.Errorf("%s: %+v, want %d ends and %d deadlocks", c.name, o, c.ends, c.deadlocks)
		}
	}
}

func TestSeedDecides(t *testing.T) {
	first, again, other := Generate(1, 6).String(), Generate(1, 6).String(), Generate(2, 6).String()
	if first != again || first == other {
		t.Errorf("the seeds 1, 1 and 2 give\n%s\n%s\n%s", first, again, other)
	}
}

func TestShrink(t *testing.T) {
	p := Program{Threads: []Thread{{0, []Statement{{Op: Load}, {Op: Wait}}}, {1, []Statement{{Op: Get}}}}}
	p = p.Shrink(func(p Program) bool { return p.Features()[string(Wait)] })
	if left := slices.Concat(p.Threads[0].Code, p.Threads[1].Code); len(left) != 1 || left[0].Op != Wait {
		t.Errorf("%v is left, want only Wait", left)
	}
}
