package story

import "testing"

func TestResemble(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"a: db.get '2000-01-01 00:00:01'", "a: db.get '2000-01-02 07:00:00'", true},
		{"a: tries again", "a: begins", true},
		{"a: db.begin; UPDATE t SET n = 1 returns 1 row", "a: db.UPDATE t SET n = 1 returns 1 row", true},
		{"a: db.BEGIN READ WRITE; SELECT 1", "a: db.SELECT 1", true},
		{"a: db.begin; SELECT 1", "a: db.begin", false},
		{"a: db.commit returns error: could not serialize access", "a: db.commit returns error: deadlock detected", true},
		{"a: db.commit returns error: deadlock detected", "a: db.commit returns ok", false},
		{"a: db.SELECT a, b, c FR…= 1", "a: db.SELECT a, b, c FROM t WHERE k = 1", true},
		{"a: db.SELECT a, b, c FR…= 1", "a: db.SELECT a, …, c FROM t WHERE k = 1", true},
		{"a: db.SELECT a, b, c FR…= 1", "a: db.SELECT a, b, c FROM t WHERE k = 2", false},
		{"a: db.SELECT a, b, c FR…= 1", "b: db.SELECT a, b, c FROM t WHERE k = 1", false},
		{"a: redis.SET abc…(70 bytes) 1", "a: redis.SET abcdef 1", true},
		{"a: api.POST / abc… (170 bytes) returns 200", "a: api.POST / abcdef returns 200", true},
		{"a: db.SELECT 1", "a: db.SELECT 11", false},
	} {
		if Resemble(c.a, c.b) != c.want || Resemble(c.b, c.a) != c.want {
			t.Errorf("%q and %q: want %t", c.a, c.b, c.want)
		}
	}
}
