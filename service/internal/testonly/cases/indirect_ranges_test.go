package cases

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func twoKeys() map[string]int { return map[string]int{"a": 1, "b": 2} }

func marshalV2(v any, options ...jsonv2.Options) string {
	text, err := jsonv2.Marshal(v, options...)
	if err != nil {
		panic(err)
	}
	return string(text)
}

func marshalGob(v any) string {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(v); err != nil {
		panic(err)
	}
	return b.String()
}

// nested returns a value within some slices.
func nested(v any, depth int) any {
	for range depth {
		v = []any{v}
	}
	return v
}

// storesTwice is a job that makes the same key twice, and stores both.
func storesTwice(key func() string) plain {
	keys := service.NewTable("keys", map[string]bool{})
	store := func(ctx context.Context) error {
		for range 2 {
			if err := keys.Put(ctx, key(), true); err != nil {
				return err
			}
		}
		return nil
	}
	return plain{
		New:        func(testing.TB) none { return none{} },
		Fakes:      fakes{keys},
		Jobs:       jobs{job("store", store)},
		Properties: always("one key", func(v model.View) bool { return len(keys.In(v)) <= 1 }),
	}
}

func TestControlledIndirectRangesVary(t *testing.T) {
	requireCheck(t)
	const here = "indirect_ranges_test.go:"
	for _, c := range []struct {
		name, line string
		key        func() string
	}{
		{"gob", here, func() string { return marshalGob(twoKeys()) }},
		{"MapKeys", here, func() string { return fmt.Sprint(reflect.ValueOf(twoKeys()).MapKeys()) }},
		{"MapRange", here, func() string {
			entries := reflect.ValueOf(twoKeys()).MapRange()
			entries.Next()
			return entries.Key().String()
		}},
		{"Seq", here, func() string { return fmt.Sprint(slices.Collect(reflect.ValueOf(twoKeys()).Seq())) }},
		{"json", here, func() string { return marshalV2(twoKeys()) }},
		{"json deep in a value", here, func() string { return marshalV2(nested(map[string]any{"a": 1, "b": nil}, 20)) }},
		{"json deeper than caulk reads", "", func() string { return marshalV2(nested(twoKeys(), 200)) }},
		{"json with an embedded map", here, func() string {
			return marshalV2(struct {
				Rest map[string]int `json:",embed"`
			}{twoKeys()})
		}},
		{"json as a whole goroutine", "", func() string {
			r, w := io.Pipe()
			go jsonv2.MarshalWrite(w, twoKeys())
			text := make([]byte, 100)
			n, _ := r.Read(text)
			return string(text[:n])
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, story := service.Explore(t, storesTwice(c.key))
			if r.Verdict != explorer.Violated {
				t.Fatalf("%s:\n%s", r.Verdict, story)
			}
			showsChoice := func(line string) bool {
				return strings.Contains(line, "keys in the order 2, 1") && strings.Contains(line, c.line)
			}
			if !slices.ContainsFunc(strings.Split(story, "\n"), showsChoice) {
				t.Errorf("the story has no order at %q:\n%s", c.line, story)
			}
		})
	}
}

func TestControlledIndirectRangesAreOnlySampled(t *testing.T) {
	requireCheck(t)
	want, _ := service.Explore(t, storesTwice(func() string { return "25" }))
	r, notes := service.Explore(t, storesTwice(func() string {
		return fmt.Sprint(len(marshalV2(map[string]int{"a": 1, "b": 2, "c": 3, "d": 4})))
	}))
	if r.Verdict != explorer.Holds || r.States != want.States {
		t.Errorf("%s with %d states, want %d", r.Verdict, r.States, want.States)
	}
	for _, text := range []string{"not checked: some orders in which reflect", "only sampled: maps that reflect or an encoder visits"} {
		if !strings.Contains(notes, text) {
			t.Errorf("%q is missing in:\n%s", text, notes)
		}
	}
}

func TestControlledSortedRangesAreNoChoice(t *testing.T) {
	requireCheck(t)
	r, notes := service.Explore(t, storesTwice(func() string {
		members := map[string]any{"a": map[int]int{1: 1, 2: 2}, "b": twoKeys()}
		text, _ := json.Marshal(members)
		return fmt.Sprint(text, marshalV2(members, jsonv2.Deterministic(true)), members, reflect.DeepEqual(twoKeys(), twoKeys()))
	}))
	if r.Verdict != explorer.Holds || strings.Contains(notes, "reflect") {
		t.Errorf("%s:\n%s", r.Verdict, notes)
	}
}

func TestControlledIndirectRangesOfALibraryNeedItsName(t *testing.T) {
	requireCheck(t)
	const library = "github.com/google/go-cmp/cmp"
	test := storesTwice(func() string { return fmt.Sprint(cmp.Equal(twoKeys(), twoKeys())) })
	_, notes := service.Explore(t, test)
	if !strings.Contains(notes, "such as "+library) || strings.Contains(notes, "reflect") {
		t.Errorf("without its name:\n%s", notes)
	}
	test.Packages = []string{library}
	_, notes = service.Explore(t, test)
	if !strings.Contains(notes, "their orders were tried in") {
		t.Errorf("with its name:\n%s", notes)
	}
}

func TestControlledPathRecordsItsIndirectRanges(t *testing.T) {
	test := storesTwice(func() string { return marshalGob(twoKeys()) })
	checkPathWithExtra(t, test, "this path also chooses the order", "one key", "keys in the order 2, 1")
}
