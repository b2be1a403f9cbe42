package canonical

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/values/patch"
)

// Normalize, SizeDifference and a Tracker agree with Append and Decode, on random values each of which resembles the one before.
func TestShortcutsAgreeWithTheEncoding(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	for _, typ := range append(slices.Clone(staticTypes), reflect.TypeFor[map[string]string]()) {
		c := codecOf(t, NewTypes(), typ)
		tracker := c.Tracker()
		seed := make(draws, 60)
		var before []byte
		for round := range 300 {
			seed[random.IntN(1+random.IntN(len(seed)))] = byte(random.Uint32())
			d, second := slices.Clone(seed), slices.Clone(seed)
			v := d.value(typ)
			got, err := c.Normalize(v)
			want := encode(t, c, v)
			if err != nil || !reflect.DeepEqual(got, decode(t, c, want)) || !reflect.DeepEqual(v, second.value(typ)) {
				t.Fatalf("%#v is normalized to %#v, %v", v, got, err)
			}
			if round > 0 && tracker.SizeDifference(v, decode(t, c, before)) != len(want)-len(before) {
				t.Fatalf("the difference of the sizes of %x and %x is wrong", want, before)
			}
			after := before
			p := tracker.Update(got)
			if p != nil {
				after, err = patch.Apply(before, p.Append(nil))
			}
			if err != nil || !bytes.Equal(after, want) || (p == nil) != bytes.Equal(before, want) {
				t.Fatalf("%v: %x is patched to %x, %v, and not to %x", typ, before, after, err, want)
			}
			if whole, err := patch.Apply(nil, tracker.Whole().Append(nil)); err != nil || !bytes.Equal(whole, want) {
				t.Fatalf("%v: the whole encoding is %x, %v, and not %x", typ, whole, err, want)
			}
			before = after
		}
	}
}

func TestNormalize(t *testing.T) {
	c := codecOf(t, NewTypes(), reflect.TypeFor[any]())
	if got, _ := c.Normalize(make([]int, 1, 9)); cap(got.([]int)) != 1 {
		t.Error("a slice has spare capacity")
	}
	if got, _ := c.Normalize(time.Unix(7, 0).In(time.FixedZone("", 60))); got != any(time.Unix(7, 0).UTC()) {
		t.Errorf("a time is %v", got)
	}
	cycle := &chain{}
	cycle.next, cycle.more = cycle, cycle
	for i, v := range []any{cycle, []float64{math.NaN()}, map[int]any{1: func() {}}} {
		_, want := c.Append(nil, v)
		if _, err := c.Normalize(v); err == nil || err.Error() != want.Error() {
			t.Errorf("value %d: the error is %v, not %v", i, err, want)
		}
	}
}

// A patch is about as large as the change, also of a log that moves on, and of a map that is changed in place.
func TestPatchesAreSmall(t *testing.T) {
	var s struct {
		log    [][]entry
		values map[string]string
	}
	s.values = map[string]string{}
	c := codecOf(t, NewTypes(), reflect.TypeOf(s))
	tracker := c.Tracker()
	var patches [][]byte
	for i := range 100 {
		value := strings.Repeat(fmt.Sprintf("%4d", i), 100)
		s.log = append(s.log[max(0, len(s.log)-20):], []entry{{1, value}})
		s.values[fmt.Sprint(i*7%40)] = value
		if i%5 == 0 {
			delete(s.values, fmt.Sprint(i%9))
		}
		patches = append(patches, tracker.Update(s).Append(nil))
		if len(patches[i]) > 2*len(value)+60 {
			t.Fatalf("patch %d has %d bytes", i, len(patches[i]))
		}
	}
	if got, err := patch.Apply(nil, patches...); err != nil || !bytes.Equal(got, encode(t, c, s)) {
		t.Errorf("the patches give another value, %v", err)
	}
}
