package oracle

import "testing"

func TestCosts(t *testing.T) {
	const insert, sum = "a: INSERT INTO beats VALUES (1)", "b: SELECT sum(v) FROM cells"
	steps := []struct {
		lines []string
		want  int64
	}{
		{[]string{sum}, computeWork},
		{[]string{sum}, 0},
		{[]string{sum, "b: COMMIT"}, 0},
		{[]string{insert}, computeWork},
		{[]string{insert, sum}, 0},
		{[]string{insert, "a: COMMIT"}, computeWork + 2*markWork},
		{[]string{"a: LOCK beats", "b: TABLE beats", "c: SELECT 1"}, computeWork + 2*markWork + waitWork},
		{[]string{"a: SELECT pg_advisory_lock(1)", "a: COMMIT", "b: TABLE beats"}, computeWork + markWork + idleWork},
	}
	o := mustNew(t, lookupSchema)
	for search := range 2 { // the second finds all transitions known
		o.OpenAccount()
		for _, s := range steps {
			o.Charge(perform(t, o, s.lines...).Cost)
			if got := o.TakeWork(); got != s.want {
				t.Errorf("search %d: %q costs %d, want %d", search, s.lines, got, s.want)
			}
		}
	}
}
