package canonical_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// A time is encoded without its monotonic clock reading and its location.
func TestInstants(t *testing.T) {
	type row struct {
		ID      int
		created time.Time
	}
	codec, err := canonical.NewTypes().Codec(reflect.TypeFor[row]())
	if err != nil {
		t.Fatal(err)
	}
	encode := func(created time.Time) string {
		b, err := codec.Append(nil, row{1, created})
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	now := time.Now()
	for _, at := range []time.Time{now, {}, time.Unix(-1, 999_999_999), time.Date(9999, 12, 31, 23, 59, 59, 1, time.UTC)} {
		b := encode(at)
		v, err := codec.Decode([]byte(b))
		if err != nil {
			t.Fatal(err)
		}
		if got := v.(row); got.ID != 1 || got.created != at.Round(0).UTC() {
			t.Errorf("%v is decoded as %v", at, got.created)
		}
		if b != encode(at.In(time.FixedZone("east", 3600)).Round(0)) {
			t.Errorf("%v elsewhere is something else", at)
		}
		if b == encode(at.Add(1)) {
			t.Errorf("%v is the same a nanosecond later", at)
		}
	}
	if got, want := canonical.Format(row{2, time.Unix(1, 5).UTC()}), "row{ID: 2, created: 1970-01-01T00:00:01.000000005Z}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if _, err := codec.Decode([]byte("\x02\x00\x80\x94\xeb\xdc\x03")); err == nil {
		t.Error("a time with a second of nanoseconds is decoded")
	}
}
