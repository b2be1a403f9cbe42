package canonical

//lint:file-ignore U1000 fields are there to be encoded, not to be read

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// Each pair of types differs in one respect, but not in the name.
func TestFingerprint(t *testing.T) {
	variants := map[string]reflect.Type{}
	{
		type s struct{ a, b int }
		variants["plain"] = reflect.TypeFor[s]()
	}
	{
		type s struct{ a, c int }
		variants["field name"] = reflect.TypeFor[s]()
	}
	{
		type s struct {
			a int
			b uint
		}
		variants["field type"] = reflect.TypeFor[s]()
	}
	{
		type s struct {
			a int
			b struct{ c int }
		}
		variants["nested"] = reflect.TypeFor[s]()
	}
	{
		type s struct {
			a int
			b struct{}
			c int
		}
		variants["not nested"] = reflect.TypeFor[s]()
	}
	{
		type s struct {
			a int
			b *s
		}
		variants["recursive"] = reflect.TypeFor[s]()
	}
	{
		type s struct {
			a int
			b **s
		}
		variants["recursive otherwise"] = reflect.TypeFor[s]()
	}
	{
		type s struct{ _ int }
		variants["padded"] = reflect.TypeFor[s]()
	}
	{
		type s struct{}
		variants["empty"] = reflect.TypeFor[s]()
	}
	seen := map[string]string{}
	for name, typ := range variants {
		a, err := NewTypes().Fingerprint(typ)
		if err != nil {
			t.Fatal(err)
		}
		if b, _ := knowing(t).Fingerprint(typ); a != b || len(a) != 64 {
			t.Errorf("%s: %s, then %s", name, a, b)
		}
		if other := seen[a]; other != "" {
			t.Errorf("%s and %s have one fingerprint", name, other)
		}
		seen[a] = name
	}
}

// Fingerprints must not change, because files and other processes contain them.
func TestFingerprintStays(t *testing.T) {
	types, typ := NewTypes(), reflect.TypeFor[server]()
	c, err := types.Codec(typ)
	if err != nil {
		t.Fatal(err)
	}
	var description strings.Builder
	d := describer{w: &description, name: types.name, met: map[*plan]int{}}
	d.describe(c.plan)
	hash := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

	// The name of a type contains the path of its package, and the releases had this type under another path.
	released := strings.ReplaceAll(description.String(), typ.PkgPath(), "github.com/caulk-go/caulk/internal/canonical")
	if want := "2ad7c73593dc4acbc3b0bd3eb3a45a5c49b4a15cd80fcdb04c02a1a3ed66feca"; hash(released) != want {
		t.Errorf("the hash of this description is not %s:\n%s", want, released)
	}
	got, err := types.Fingerprint(typ)
	if want := hash(description.String()); err != nil || got != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}

func TestFingerprintOfWhatIsNotPlain(t *testing.T) {
	_, err := NewTypes().Fingerprint(reflect.TypeFor[waiting]())
	if e := (*NotPlainError)(nil); !errors.As(err, &e) {
		t.Errorf("got %v", err)
	}
}
