package model_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/internal/values/patch"
	"github.com/caulk-go/caulk/model"
)

func ExampleMap() {
	var empty model.Map[string, int]
	stock := empty.With("pears", 2).With("apples", 5)
	sold := stock.With("pears", stock.Get("pears")-1).Without("apples")
	fmt.Println(empty, stock, sold)
	// Output: map[] map[apples:5 pears:2] map[pears:1]
}

// A Map has the entries of a Go map with the same changes, and the earlier Maps keep theirs.
func TestMapAgreesWithAGoMap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	versions, wanted := []model.Map[int, int]{{}}, []map[int]int{{}}
	for i := range 400 {
		from := max(0, i-random.IntN(3))
		m, want, key := versions[from], maps.Clone(wanted[from]), random.IntN(60)-30
		if random.IntN(3) == 0 {
			m = m.Without(key)
			delete(want, key)
		} else {
			m, want[key] = m.With(key, i), i
		}
		versions, wanted = append(versions, m), append(wanted, want)
	}
	for i, m := range versions {
		want, key := wanted[i], random.IntN(60)-30
		value, has := want[key]
		if got, ok := m.Lookup(key); got != value || ok != has || m.Get(key) != value || m.Len() != len(want) {
			t.Fatalf("%v has %d entries, and %d, %t for the key %d", m, m.Len(), got, ok, key)
		}
		if !maps.Equal(maps.Collect(m.All()), want) || !reflect.DeepEqual(m, model.MapOf(want)) {
			t.Fatalf("%v differs from %v", m, want)
		}
		var got []int
		for k := range m.From(key) {
			if len(got) == 5 {
				break
			}
			got = append(got, k)
		}
		keys := slices.DeleteFunc(slices.Sorted(maps.Keys(want)), func(k int) bool { return k < key })
		if !slices.Equal(got, keys[:min(5, len(keys))]) {
			t.Fatalf("the first keys of %v from %d on are %v", m, key, got)
		}
	}
}

// ledger has a Map of each sort: with exact values, with values that must be normalized, nested, and as a set.
type ledger struct {
	Names  model.Map[string, string]
	votes  model.Map[model.ID, []model.ID]
	Nested model.Map[int, model.Map[uint8, *int]]
	Seen   model.Map[model.ID, bool]
}

type goLedger struct {
	Names  map[string]string
	votes  map[model.ID][]model.ID
	Nested map[int]map[uint8]*int
	Seen   map[model.ID]bool
}

func (l ledger) withGoMaps() goLedger {
	nested := map[int]map[uint8]*int{}
	for key, inner := range l.Nested.All() {
		nested[key] = maps.Collect(inner.All())
	}
	return goLedger{maps.Collect(l.Names.All()), maps.Collect(l.votes.All()), nested, maps.Collect(l.Seen.All())}
}

func (l ledger) changed(random *rand.Rand) ledger {
	n := random.IntN(12)
	name, id := fmt.Sprint(n*n), model.ID(1+n*n)
	switch random.IntN(7) {
	case 0, 1:
		l.Names = l.Names.With(name, fmt.Sprint(random.IntN(2)))
	case 2, 3:
		l.votes = l.votes.With(id, append(slices.Grow(l.votes.Get(id), 3), 1+id%3))
	case 4:
		l.Nested = l.Nested.With(n%3-1, l.Nested.Get(n%3-1).With(uint8(n*20), new(n)))
	case 5:
		l.Seen = l.Seen.With(id, n%2 == 0)
	default:
		l = ledger{l.Names.Without(name), l.votes.Without(id), l.Nested.Without(n - 1), l.Seen.Without(id)}
	}
	return l
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func codecFor[T any]() *canonical.Codec {
	return must(canonical.NewTypes().Codec(reflect.TypeFor[T]()))
}

// caulk encodes, converts, renames, prints and compares a Map as a Go map.
func TestMapLooksLikeAGoMap(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	codec, goCodec := codecFor[ledger](), codecFor[goLedger]()
	var before ledger
	for range 60 {
		l := before.changed(random).changed(random)
		g := l.withGoMaps()
		encoding := must(goCodec.Append(nil, g))
		renamed := func(c *canonical.Codec) []byte {
			b, _ := c.AppendReplaced(nil, string(encoding), reflect.TypeFor[model.ID](), func(id int) int { return 200 - id })
			return b
		}
		for name, pair := range map[string][2]any{
			"encoding":   {must(codec.Append(nil, l)), encoding},
			"decoding":   {must(codec.Decode(encoding)), l},
			"conversion": {must(codec.Convert(goCodec.Schema(), encoding)), l},
			"schema":     {codec.Schema(), goCodec.Schema()},
			"renaming":   {renamed(codec), renamed(goCodec)},
			"text":       {canonical.FormatBare(l), canonical.FormatBare(g)},
			"named text": {canonical.Format(l.Names), canonical.Format(g.Names)},
			"short text": {canonical.Namer(nil).BriefValue(reflect.ValueOf(l)), canonical.Namer(nil).BriefValue(reflect.ValueOf(g))},
			"fields":     {canonical.Brief(l), canonical.Brief(g)},
			"changes":    {diff.Fields(before, l), diff.Fields(before.withGoMaps(), g)},
			"short diff": {diff.Brief(before, l), diff.Brief(before.withGoMaps(), g)},
			"fmt":        {fmt.Sprintf("%v %#[1]v %[1]q", l.Names), fmt.Sprintf("%v %#[1]v %[1]q", g.Names)},
			"JSON":       {must(json.Marshal(l)), must(json.Marshal(g))},
		} {
			if !reflect.DeepEqual(pair[0], pair[1]) {
				t.Fatalf("%s: %v, not %v", name, pair[0], pair[1])
			}
		}
		var read ledger
		if err := json.Unmarshal(must(json.Marshal(g)), &read); err != nil || !reflect.DeepEqual(read.Nested, l.Nested) {
			t.Fatalf("the JSON of %v is read as %v, %v", l, read, err)
		}
		before = l
	}
}

// Nodes whose messages differ only in the type of a map accept each other's packets.
func TestMapHasTheFingerprintOfAGoMap(t *testing.T) {
	got := must(canonical.NewTypes().Fingerprint(reflect.TypeFor[model.Map[string, []int]]()))
	if want := must(canonical.NewTypes().Fingerprint(reflect.TypeFor[map[string][]int]())); got != want {
		t.Errorf("the fingerprint is %s, not %s", got, want)
	}
}

func TestUnusualMaps(t *testing.T) {
	type folder struct{ Children model.Map[string, folder] }
	type defined model.Map[int, int]
	type embedding struct{ model.Map[int, int] }
	codec, one := codecFor[any](), model.MapOf(map[int]int{1: 2})
	for want, v := range map[string]any{
		`folder{Children: map["a": {Children: map[]}]}`: folder{model.MapOf(map[string]folder{"a": {}})},
		`map[int]int{1: 2}`:                             defined(one),
		`embedding{Map: map[1: 2]}`:                     embedding{one},
		`map[float64]int{0: 2}`:                         model.Map[float64, int]{}.With(0, 1).With(math.Copysign(0, -1), 2),
	} {
		if copied := must(codec.Copy(v)); !reflect.DeepEqual(copied, v) || canonical.Format(copied) != want {
			t.Errorf("the copy of %s is %s", want, canonical.Format(copied))
		}
	}
	for _, v := range []any{model.MapOf(map[int]any{7: func() {}}), model.Map[float64, int]{}.With(math.NaN(), 1), model.Map[int, chan int]{}} {
		_, err := codec.Append(nil, v)
		if _, again := codec.Normalize(v); err == nil || again == nil {
			t.Errorf("%T is accepted: %v, %v", v, err, again)
		}
	}
	if reflect.TypeOf(one).Comparable() {
		t.Error("== compiles")
	}
}

// A node keeps its state as a value, and writes patches of its encoding.
func TestMapOnANode(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	codec := codecFor[ledger]()
	tracker := codec.Tracker()
	var l ledger
	var stored []byte
	for range 300 {
		before := l
		for range random.IntN(4) {
			l = l.changed(random)
		}
		l = must(codec.Normalize(l)).(ledger)
		for _, votes := range l.votes.All() {
			if cap(votes) > len(votes) {
				t.Fatal("two handlers that append to a value would share its memory")
			}
		}
		want := must(codec.Append(nil, l))
		if got := tracker.SizeDifference(l, before); got != len(want)-len(must(codec.Append(nil, before))) {
			t.Fatalf("the size changes by %d from %v to %v", got, before, l)
		}
		p := tracker.Update(l)
		if (p == nil) != bytes.Equal(stored, want) {
			t.Fatalf("the patch from %v to %v is %v", before, l, p)
		}
		if p != nil {
			stored = must(patch.Apply(stored, p.Append(nil)))
		}
		if !bytes.Equal(stored, want) || !bytes.Equal(must(patch.Apply(nil, tracker.Whole().Append(nil))), want) {
			t.Fatalf("%v is stored as %v", l, must(codec.Decode(stored)))
		}
	}
}

// Allocations stand for time here: whatever reads a whole Map allocates for each of its slices.
func TestAStepCostsWhatItChanges(t *testing.T) {
	cost := func(size int) float64 {
		var l ledger
		for id := range model.ID(size) {
			l.votes = l.votes.With(id, []model.ID{id})
		}
		codec := codecFor[ledger]()
		tracker := codec.Tracker()
		var id model.ID
		return testing.AllocsPerRun(20, func() { // it does not count the first call
			id++
			l.votes = l.votes.With(id, nil)
			l = must(codec.Normalize(l)).(ledger)
			tracker.Update(l)
			tracker.SizeDifference(l, ledger{})
		})
	}
	if small, large := cost(30), cost(3000); large > 2*small {
		t.Errorf("a step allocates %.0f times with 30 keys, and %.0f times with 3,000", small, large)
	}
}
