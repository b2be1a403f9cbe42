package choice_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/choice"
)

func choose(s *choice.Script, texts ...string) string {
	return texts[s.Answer(len(texts), func(i int) string { return texts[i] })]
}

// ways returns the answers of each call of a handler, or its panic.
func ways(pool *choice.Pool, handler func(s *choice.Script)) (all []string) {
	defer func() {
		if p := recover(); p != nil {
			all = []string{fmt.Sprint(p)}
		}
	}()
	pool.Each(choice.InOrder, func(agent any, s *choice.Script) bool {
		handler(agent.(*choice.Script))
		all = append(all, fmt.Sprint(s.Answers(), s.Text()))
		return true
	})
	return all
}

func newPool() *choice.Pool { return choice.NewPool(func(s *choice.Script) any { return s }) }

func TestEachWayOnce(t *testing.T) {
	pool := newPool()
	var searches sync.WaitGroup
	for range 4 {
		searches.Go(func() {
			got := ways(pool, func(s *choice.Script) {
				if choose(s, "a", "b", "") == "b" && choose(s, "x", "y", "x") == "y" {
					choose(s, "z")
				}
			})
			want := []string{"[0]a", "[1 0]b, then x", "[1 1 0]b, then y, then z", "[1 2]b, then x (alternative 3)", "[2](alternative 3)"}
			if !slices.Equal(got, want) {
				t.Errorf("got %q", got)
			}
			if got := ways(pool, func(*choice.Script) {}); !slices.Equal(got, []string{"[]"}) {
				t.Errorf("without a choice: %q", got)
			}
		})
	}
	searches.Wait()
}

func TestMistakes(t *testing.T) {
	// changing offers other alternatives, or none, from its second call on.
	changing := func(later ...string) func(*choice.Script) {
		offer := []string{"a", "b"}
		return func(s *choice.Script) {
			if offer != nil {
				choose(s, offer...)
			}
			offer = later
		}
	}
	for _, c := range []struct {
		want    string
		handler func(s *choice.Script)
	}{
		{"it is not pure", changing("b", "a")},
		{"it is not pure", changing("a", "b", "c")},
		{"it is not pure", changing()},
		{"model.Choose has no alternative", func(s *choice.Script) { choose(s) }},
		{"model.Choose works only", func(*choice.Script) { choose(nil, "a") }},
		{"after choosing a: a", func(s *choice.Script) { panic(choose(s, "a")) }},
		{"it calls model.Choose more than", func(s *choice.Script) {
			for choose(s, "again", "done") == "again" {
			}
		}},
		{"it calls model.Choose more than", func(s *choice.Script) {
			defer func() { _ = recover() }()
			for choose(s, "again", "done") == "again" {
			}
		}},
		{"its choices have more than", func(s *choice.Script) {
			for range 14 {
				choose(s, "a", "b")
			}
		}},
	} {
		if got := ways(newPool(), c.handler)[0]; !strings.HasPrefix(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
