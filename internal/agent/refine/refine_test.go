package refine

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/engine"
)

type colour int

func (c colour) String() string { return [...]string{"red", "green"}[c] }

type crossing struct {
	Light colour
	Cars  map[int]bool
}

func TestReasons(t *testing.T) {
	m := New(reflect.TypeFor[crossing](), []any{crossing{}}, func(state any, step func(string, any)) {
		if c := state.(crossing); c.Light == 0 {
			step("switch", crossing{1, c.Cars})
		}
	})
	red, green := m.Encode(crossing{Cars: map[int]bool{}}), m.Encode(crossing{Light: 1})
	for _, c := range []struct {
		err  error
		want string
	}{
		{m.CheckStart(red), "<nil>"},
		{m.CheckStep(red, green), "<nil>"},
		{m.CheckStep(green, green), "<nil>"},
		{m.CheckStart(green), `the specification does not allow the start: Light green, Cars {}
The starts of the specification:
  Light red, Cars {} (the difference: Light red → green)`},
		{m.CheckStep(red, m.Encode(crossing{1, map[int]bool{7: true}})), `the specification does not allow the last move: Light red → green, Cars {} → {7}
The state of the specification
  before the last move: Light red, Cars {}
  after the last move:  Light green, Cars {7}
The steps that it allows before the last move:
  switch (Light red → green)`},
		{m.CheckStep(green, m.Encode(crossing{1, map[int]bool{7: false}})), `the specification does not allow the last move: Cars[7] nothing → false
The state of the specification
  before the last move: Light green, Cars {}
  after the last move:  Light green, Cars {}
The steps that it allows before the last move: none`},
	} {
		if got := fmt.Sprint(c.err); got != c.want {
			t.Errorf("got\n%s\nwant\n%s", got, c.want)
		}
	}
}

func TestMisuse(t *testing.T) {
	modify := func(state any, step func(string, any)) {
		state.([]int)[0]++
		step("add", state)
	}
	for _, c := range []struct {
		m    *Machine
		want string
	}{
		{New(reflect.TypeFor[[]int](), nil, modify), "modifies the state"},
		{New(reflect.TypeFor[func()](), nil, nil), "not a plain value"},
		{New(reflect.TypeFor[any](), []any{modify, 1}, nil), "not a plain value"},
	} {
		func() {
			defer func() {
				if got, _ := recover().(engine.Misuse); !strings.Contains(got.Misuse(), c.want) {
					t.Errorf("got %q, want %q", got, c.want)
				}
			}()
			_ = c.m.CheckStep(c.m.Encode([]int{0}), c.m.Encode([]int{1}))
		}()
	}
}

func TestStepsAreRememberedWithinALimit(t *testing.T) {
	calls, name := 0, strings.Repeat("x", mostBytes/8)
	m := New(reflect.TypeFor[int](), nil, func(state any, step func(string, any)) {
		calls++
		step(name, state.(int)+1)
	})
	for i := range 200 {
		if m.CheckStep(m.Encode(i/2), m.Encode(i/2+1)) != nil {
			t.Fatalf("%d has no step", i/2)
		}
	}
	if calls != 100 || len(m.steps) > 8 {
		t.Errorf("%d calls, and %d states remain", calls, len(m.steps))
	}
}

func TestLongListsAreCut(t *testing.T) {
	if got := list(make([]colour, 25), colour.String); got != strings.Repeat("\n  red", 20)+"\n  and 5 more" {
		t.Error(got)
	}
}
