package canonical_test

import (
	"bytes"
	"reflect"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

func TestExactEncoder(t *testing.T) {
	type inner struct {
		a [2]int16
		b string
	}
	type outer struct {
		Flag  bool
		Inner [2]inner
		n     uint64
	}
	for _, c := range []struct {
		value any
		exact bool
	}{
		{uint32(1 << 20), true},
		{"text", true},
		{[3]byte{1, 2, 255}, true},
		{outer{true, [2]inner{{[2]int16{-1, 300}, "x"}}, 1 << 40}, true},
		{1.5, false},
		{[]int{1}, false},
		{time.Unix(1, 0), false},
		{struct{ A, _ int }{}, false},
		{[100]int{}, false},
	} {
		codec, err := canonical.NewTypes().Codec(reflect.TypeOf(c.value))
		if err != nil {
			t.Fatal(err)
		}
		x := codec.Exact()
		if (x != nil) != c.exact {
			t.Fatalf("%T: the encoder is %v", c.value, x)
		}
		if x == nil {
			continue
		}
		want, _ := codec.Append(nil, c.value)
		if got := x.Append(nil, c.value); !bytes.Equal(got, want) || codec.MustDecode(string(got)) != c.value {
			t.Errorf("%#v is encoded as %q, not as %q", c.value, got, want)
		}
	}
}
