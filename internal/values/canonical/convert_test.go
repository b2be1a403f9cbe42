package canonical

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"
)

// stored returns the schema of a codec as another process reads it.
func stored(t testing.TB, c *Codec) *Schema {
	t.Helper()
	text, err := json.Marshal(c.Schema())
	if err != nil {
		t.Fatal(err)
	}
	s := new(Schema)
	if err := json.Unmarshal(text, s); err != nil || s.Check() != nil {
		t.Fatalf("%s: %v, %v", text, err, s.Check())
	}
	return s
}

// With the same type, Convert agrees with Decode. With another one, it does not panic.
func FuzzConvert(f *testing.F) {
	ts := knowing(f)
	rng := rand.NewChaCha8([32]byte{})
	var schemas []*Schema
	for i, typ := range staticTypes {
		schemas = append(schemas, stored(f, codecOf(f, ts, typ)))
		for other := range staticTypes {
			d := make(draws, 200)
			rng.Read(d)
			f.Add(uint8(i), uint8(other), encode(f, codecOf(f, ts, typ), d.value(typ)))
		}
	}
	f.Fuzz(func(t *testing.T, which, other uint8, b []byte) {
		i := int(which) % len(staticTypes)
		c := codecOf(t, ts, staticTypes[i])
		_, _ = codecOf(t, ts, staticTypes[int(other)%len(staticTypes)]).Convert(schemas[i], b)
		v, err := c.Convert(schemas[i], b)
		if _, invalid := c.Decode(b); invalid != nil || err != nil && strings.Contains(err.Error(), "without content") {
			return
		}
		if err != nil || !bytes.Equal(encode(t, c, v), b) {
			t.Fatalf("%x is converted to %s, %v", b, Format(v), err)
		}
	})
}

type (
	Month         int
	fieldA[T any] struct{ A T }
	fieldB[T any] struct{ B T }
	fieldsAB      struct{ A, B int }
	fieldsBAC     struct{ B, A, c int }
	oldPut        struct{ Val string }
	newPut        struct{ Value string }
)

func TestConvert(t *testing.T) {
	type names = map[string]string
	for _, c := range []struct {
		name      string
		old, want any
		rename    names
		refusal   string
	}{
		{name: "reordered and added", old: fieldsAB{1, 2}, want: fieldsBAC{2, 1, 0}},
		{name: "zero removed", old: fieldsAB{1, 0}, want: fieldA[int]{1}},
		{name: "zero changes its type", old: fieldA[map[int]int]{}, want: fieldA[string]{}},
		{name: "zero time removed", old: fieldA[time.Time]{}, want: struct{}{}},
		{name: "time", old: fieldA[time.Time]{time.Unix(5, 6)}, want: struct{ A time.Time }{time.Unix(5, 6)}},
		{name: "wider", old: []byte{200}, want: []int64{200}},
		{name: "narrower", old: []int{200}, want: []byte{200}},
		{name: "float", old: float32(0.5), want: 0.5},
		{name: "embedded type renamed", old: struct{ fieldsAB }{fieldsAB{1, 2}}, want: struct{ fieldsBAC }{fieldsBAC{2, 1, 0}}},
		{name: "swapped", old: fieldsAB{1, 2}, want: fieldsAB{2, 1}, rename: names{"A": "B", "B": "A", "Absent.A": "C"}},
		{name: "discarded", old: fieldsAB{1, 2}, want: fieldsAB{1, 0}, rename: names{"B": "_"}},
		{name: "nested", old: fieldA[[]*oldPut]{[]*oldPut{{"x"}}}, want: fieldB[[]*newPut]{[]*newPut{{"x"}}}, rename: names{"A": "B", "A.Val": "Value"}},
		{name: "key", old: map[oldPut]int{{"x"}: 1}, want: map[newPut]int{{"x"}: 1}, rename: names{"[key].Val": "Value"}},
		{name: "interface", old: []any{oldPut{"x"}}, want: []any{newPut{"x"}}, rename: names{"(oldPut)": "newPut", "(oldPut).Val": "Value"}},
		{name: "type moved", old: []any{time.Month(1)}, want: []any{Month(1)}},

		{name: "namesake", old: []any{time.Month(1), Month(1)}, want: []any{Month(1)}, refusal: "the type Month is in an interface"},
		{name: "removed", old: fieldA[[]oldPut]{[]oldPut{{}, {"x"}}}, want: fieldA[[]newPut]{}, refusal: "the field A.Val has a value, but newPut has no such field"},
		{name: "1970 removed", old: fieldA[time.Time]{time.Unix(0, 0)}, want: struct{}{}, refusal: "the field A has a value"},
		{name: "zeros removed", old: fieldA[[]byte]{[]byte{0}}, want: struct{}{}, refusal: "the field A has a value"},
		{name: "pointer to zero removed", old: fieldA[*int]{new(0)}, want: struct{}{}, refusal: "the field A has a value"},
		{name: "another kind", old: fieldA[int]{65}, want: fieldA[string]{}, refusal: "the field A holds an int that does not fit the type string"},
		{name: "too large", old: 300, want: int8(0), refusal: "does not fit"},
		{name: "negative", old: -1, want: uint64(0), refusal: "does not fit"},
		{name: "too large for a sign", old: uint64(math.MaxUint64), want: int64(0), refusal: "does not fit"},
		{name: "rounded", old: 0.1, want: float32(0), refusal: "does not fit"},
		{name: "shorter", old: [2]int{1, 2}, want: [1]int{}, refusal: "does not fit"},
		{name: "merged fields", old: fieldsAB{1, 2}, want: fieldsAB{}, rename: names{"A": "B"}, refusal: "another field is renamed to it"},
		{name: "merged keys", old: map[fieldsAB]int{{1, 1}: 1, {1, 2}: 2}, want: map[fieldsAB]int{}, rename: names{"[key].B": "_"}, refusal: "would become equal"},
		{name: "unknown type", old: fieldA[any]{oldPut{}}, want: fieldA[any]{newPut{}}, refusal: "the type oldPut is in an interface"},
		{name: "two names", old: struct{ A, B oldPut }{}, want: 0, rename: names{"A.Val": "X", "B.Val": "Y"}, refusal: "renamed to both X and Y"},
	} {
		t.Run(c.name, func(t *testing.T) {
			from, to := codecOf(t, NewTypes(), reflect.TypeOf(c.old)), codecOf(t, NewTypes(), reflect.TypeOf(c.want))
			old, want := encode(t, from, c.old), encode(t, to, c.want)
			schema := stored(t, from)
			var got any
			err := schema.Rename(c.rename)
			if err == nil {
				got, err = to.Convert(schema, old)
			}
			switch {
			case c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)):
				t.Errorf("got %s, %v; want the error %q", Format(got), err, c.refusal)
			case c.refusal == "" && (err != nil || !to.IsEncoding(string(want), got)):
				t.Errorf("got %s, %v; want %s", Format(got), err, Format(c.want))
			}
		})
	}
}

func TestOnlyAMessageSkipsOptionalFields(t *testing.T) {
	type tagged struct {
		A int
		B int `caulk:"optional"`
	}
	from, err := NewTypes().Codec(reflect.TypeFor[[]tagged]())
	if err != nil {
		t.Fatal(err)
	}
	text, err := from.Append(nil, []tagged{{1, 2}, {3, 4}, {5, 0}})
	if err != nil {
		t.Fatal(err)
	}
	to, _ := NewTypes().Codec(reflect.TypeFor[[]fieldA[int]]())
	got, skipped, err := to.ConvertMessage(from.MessageSchema(), text)
	if err != nil || !reflect.DeepEqual(got, []fieldA[int]{{1}, {3}, {5}}) || !reflect.DeepEqual(skipped, []string{"B"}) {
		t.Errorf("it gives %v without %v, and the error %v", got, skipped, err)
	}
	if _, err := to.Convert(from.MessageSchema(), text); err == nil {
		t.Error("Convert skips the field")
	}
	if from.Schema().HasOptional() {
		t.Error("the schema of a stored state has the tag")
	}
	lacksA, _ := NewTypes().Codec(reflect.TypeFor[[]fieldB[int]]())
	if _, _, err := lacksA.ConvertMessage(from.MessageSchema(), text); err == nil {
		t.Error("a field without the tag is skipped")
	}
	otherB, _ := NewTypes().Codec(reflect.TypeFor[[]struct {
		A int
		B bool
	}]())
	if _, _, err := otherB.ConvertMessage(from.MessageSchema(), text); err == nil {
		t.Error("a field that does not fit is skipped")
	}
}

func TestTheTagOptionalChangesNoFingerprint(t *testing.T) {
	fingerprint := func(v any) string {
		text, err := NewTypes().Fingerprint(reflect.TypeOf(v))
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	plain := func() any {
		type note struct{ A int }
		return note{}
	}
	tagged := func() any {
		type note struct {
			A int `caulk:"optional"`
		}
		return note{}
	}
	if fingerprint(plain()) != fingerprint(tagged()) {
		t.Error("the fingerprints differ")
	}
}

func TestInvalidSchemasAreRefused(t *testing.T) {
	c := codecOf(t, NewTypes(), reflect.TypeFor[fieldsAB]())
	for _, text := range []string{
		`{}`,
		`{"shapes":[{"kind":"slice","elem":1}]}`,
		`{"shapes":[{"kind":"interface"}],"dynamic":{"x":{"shape":-1}}}`,
		`{"shapes":[{"kind":"chan"}]}`,
		`{"shapes":[{"kind":"struct","fields":[{"name":"A","shape":0}]}]}`,
	} {
		var s Schema
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			t.Fatal(err)
		}
		err := s.Check()
		if err == nil {
			_, err = c.Convert(&s, nil)
		}
		if err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
