package sqldb

import "testing"

func FuzzTranslate(f *testing.F) {
	for _, query := range []string{"", ")) now() (", "SELECT 'now', 'it''s now()' -- FOR UPDATE", "date('now') for /**/ update", "strftime('now')", "'"} {
		f.Add(query)
	}
	f.Fuzz(func(t *testing.T, query string) {
		got := translate(query)
		if !got.locks && !got.readsClock && got.sql != query {
			t.Errorf("%q becomes %q", query, got.sql)
		}
	})
}
