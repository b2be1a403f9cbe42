package merge

import (
	"cmp"
	"iter"
	"slices"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Changes contains, for each value of a fake's data, the values that have followed it directly.
type Changes struct {
	next   map[*fake.Data][]*fake.Data
	worlds worlds
}

// NewChanges returns an empty set of changes.
func NewChanges() *Changes {
	return &Changes{map[*fake.Data][]*fake.Data{}, worlds{known: map[string]*fake.Data{}}}
}

// Add records a change of the data of all fakes.
func (c *Changes) Add(before, after []*fake.Data) {
	for i, from := range before {
		c.add(from, after[i])
	}
	if len(c.worlds.all) < maxWorlds {
		c.add(c.worlds.of(before), c.worlds.of(after))
	}
}

func (c *Changes) add(from, to *fake.Data) {
	if to != from && !slices.Contains(c.next[from], to) {
		c.next[from] = append(c.next[from], to)
	}
}

// Walk yields some data, and all that is known to follow it, breadth first. Most callers stop after a few values.
func (c *Changes) Walk(from ...*fake.Data) iter.Seq[*fake.Data] {
	return func(yield func(*fake.Data) bool) {
		all := slices.Clone(from)
		seen := map[*fake.Data]bool{}
		for _, d := range from {
			seen[d] = true
		}
		for i := 0; i < len(all) && yield(all[i]); i++ {
			for _, next := range c.next[all[i]] {
				if !seen[next] {
					seen[next] = true
					all = append(all, next)
				}
			}
		}
	}
}

// worlds treats the data of all fakes together as that of one more fake, as long as it has few values. A service
// then gets no answers that contradict each other across fakes, at which correct code can rightly panic.
type worlds struct {
	known map[string]*fake.Data
	all   []*fake.Data // the Value of each is a []*fake.Data
}

func (w *worlds) areFew() bool { return len(w.all) > 0 && len(w.all) < maxWorlds }

const maxWorlds = 300

func worldKey(data []*fake.Data) string {
	key := make([]byte, 0, 32)
	for _, d := range data {
		key = value.AppendNumbers(key, d.ID)
	}
	return string(key)
}

func (w *worlds) of(data []*fake.Data) *fake.Data {
	key := worldKey(data)
	if w.known[key] == nil {
		w.known[key] = &fake.Data{ID: -1 - len(w.all), Value: data}
		w.all = append(w.all, w.known[key])
	}
	return w.known[key]
}

// lift returns the changes of worlds that some changes of one fake can be. If the world after one is unknown, no
// execution has continued there, and the world before it stands in.
func (w *worlds) lift(index int, changes []history.Change) (lifted []history.Change) {
	for _, world := range w.all {
		data := world.Value.([]*fake.Data)
		for _, c := range changes {
			if data[index] == c.Before {
				after := slices.Clone(data)
				after[index] = c.After
				lifted = append(lifted, history.Change{Before: world, After: cmp.Or(w.known[worldKey(after)], world)})
			}
		}
	}
	return lifted
}
