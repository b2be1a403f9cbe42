package canonical_test

import (
	"errors"
	"io"
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

func errorsCodec(t *testing.T) *canonical.Codec {
	t.Helper()
	c, err := canonical.NewTypes().Codec(reflect.TypeFor[[]error]())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// settled returns the encoding of what a function returns, and the number of its calls.
func settled(t *testing.T, c *canonical.Codec, ids *canonical.Identities, f func() []error) (encoding string, calls int) {
	t.Helper()
	encode := func() string {
		calls++
		b, err := c.With(ids).Append(nil, f())
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	encoding, difference := canonical.Settle(ids, encode, func(first, later string) canonical.Agreement {
		if first != later {
			return canonical.Different
		}
		return canonical.Same
	})
	if difference != nil {
		t.Fatal(difference)
	}
	return encoding, calls
}

func TestMarksOfConstants(t *testing.T) {
	plain, ids, sameText := errorsCodec(t), canonical.NewIdentities(), errors.New("EOF")
	all := func() []error { return []error{io.EOF, sameText, errors.New("EOF")} }
	encoding, _ := settled(t, plain, ids, all)
	got := plain.With(ids).MustDecode(encoding).([]error)
	if got[0] != io.EOF || got[1] != sameText || got[2] == io.EOF || got[2] == sameText {
		t.Errorf("the decoded errors are %p, %p and %p", got[0], got[1], got[2])
	}
	if !plain.IsEncoding(plain.With(ids).Unmarked(encoding), all()) {
		t.Error("without its marks, it is not the plain encoding")
	}
	for _, c := range []*canonical.Codec{plain, plain.With(canonical.NewStoredIdentities())} {
		if _, err := c.Decode([]byte(encoding)); err == nil {
			t.Error("a codec for stored values accepts marks")
		}
	}
	if _, calls := settled(t, plain, ids, func() []error { return []error{sameText, nil} }); calls != 1 {
		t.Errorf("a function that returns only known constants is called %d times", calls)
	}
}

// A node keeps what Normalize returns, and the validation of its trace gets what Decode returns.
func TestNormalizeAgreesAboutConstants(t *testing.T) {
	plain, ids := errorsCodec(t), canonical.NewStoredIdentities()
	ids.Hold(plain, []error{io.EOF})
	c := plain.With(ids.Fixed())
	original := []error{io.EOF, errors.New("EOF"), io.ErrClosedPipe}
	for name, copyOf := range map[string]func(any) (any, error){"Normalize": c.Normalize, "Decode": c.Copy} {
		v, err := copyOf(original)
		if err != nil {
			t.Fatal(err)
		}
		if got := v.([]error); got[0] != io.EOF || got[1] != io.EOF || got[2] == io.ErrClosedPipe {
			t.Errorf("%s gives %p, %p and %p", name, got[0], got[1], got[2])
		}
	}
}
