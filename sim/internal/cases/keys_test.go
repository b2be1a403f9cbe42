package cases

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// An execution is refused if it marks other states when it is repeated.
func TestOrdersDoNotDependOnAddresses(t *testing.T) {
	type named struct {
		name    string
		address *int
	}
	for name, order := range map[string]func() []int{
		"pointers":   func() []int { return orderOf(40, func() *int { return new(int) }) },
		"a few left": func() []int { return orderOf(5, func() *int { return new(int) }) },
		"channels":   func() []int { return orderOf(40, func() chan int { return make(chan int) }) },
		"interfaces": func() []int { return orderOf(40, func() any { return new(int) }) },
		"structs":    func() []int { return orderOf(1000, func() named { return named{"a", new(int)} }) },
		"sync.Map":   orderOfSyncMap,
		"contexts":   orderOfCancellations,
	} {
		t.Run(name, func(t *testing.T) {
			orders := map[string]bool{}
			passes(t, isolated(0, 3), alone(func(w *sim.World) {
				text := fmt.Sprint(order())
				orders[text] = true
				w.Cover(text)
			}))
			if len(orders) == 1 && name != "contexts" { // the standard library has no choices
				t.Error("all executions have the same order")
			}
		})
	}
}

// orderOf returns the order of a map that has once been larger.
func orderOf[K comparable](size int, newKey func() K) (order []int) {
	m := map[K]int{}
	for i := range size + 20 {
		m[newKey()] = i
	}
	maps.DeleteFunc(m, func(_ K, i int) bool { return i >= size })
	for _, i := range maps.Clone(m) {
		order = append(order, i)
	}
	if len(order) != size {
		panic(fmt.Sprintf("the range has %d of %d keys", len(order), size))
	}
	return order
}

func orderOfSyncMap() (order []int) {
	var m sync.Map
	for i := range 20 {
		m.Store(new(int), i)
		m.LoadOrStore(new(int), 20+i)
		m.Swap(fmt.Sprint(i), 40+i)
	}
	for _, i := range m.Range {
		order = append(order, i.(int))
	}
	if len(order) != 60 {
		panic(fmt.Sprintf("the range has %d of 60 keys", len(order)))
	}
	return order
}

func orderOfCancellations() (order []int) {
	ctx, cancel := context.WithCancel(context.Background())
	for i := range 40 {
		context.AfterFunc(ctx, func() { order = append(order, i) })
	}
	cancel()
	time.Sleep(time.Second)
	return order
}

func TestARangeOverPointersSeesChanges(t *testing.T) {
	first := map[int]bool{}
	passes(t, isolated(0, 20), alone(func(w *sim.World) {
		m, keys := map[*int]int{}, make([]*int, 40)
		for i := range keys {
			keys[i] = &i
			m[keys[i]] = 0
		}
		visits := 0
		for key, value := range m {
			if *key < 0 {
				continue
			}
			if value != visits {
				w.Fail("values are current", "%d after %d visits", value, visits)
			}
			if visits == 0 {
				first[*key] = true
			}
			visits++
			delete(m, keys[*key^1])
			for range 100 { // so that the map grows
				m[new(-1)] = 0
			}
			for other := range m {
				m[other] = visits
			}
		}
		if visits != len(keys)/2 {
			w.Fail("deleted keys are skipped", "%d visits", visits)
		}
	}))
	if len(first) < 10 {
		t.Errorf("only %v come first", first)
	}
}

// franz-go waits for two contexts, which can be the same.
func TestSelectWithOneChannelInTwoCases(t *testing.T) {
	passes(t, only(0, 1), alone(func(w *sim.World) {
		cases := []int{selectTwice(0), selectTwice(1), selectTwice(2), selectTwice(3)}
		if slices.Min(cases) != slices.Max(cases) {
			w.Fail("addresses do not matter", "the selects of one instant take the cases %v", cases)
		}
	}))
	passes(t, only(0, 30), func(w *sim.World) {
		goals := []func(){w.Sometimes("the first case"), w.Sometimes("the second case")}
		w.Node(func(*sim.Node) { goals[selectTwice(0)]() })
	})
}

// selectTwice returns the case that wakes a select. The address of its channel has a rank among four.
func selectTwice(rank int) int {
	c := []chan int{make(chan int), make(chan int), make(chan int), make(chan int)}
	slices.SortFunc(c, func(a, b chan int) int {
		return cmp.Compare(reflect.ValueOf(a).Pointer(), reflect.ValueOf(b).Pointer())
	})
	c[0], c[rank] = c[rank], c[0]
	go func() { close(c[0]) }()
	select {
	case <-c[0]:
		return 0
	case <-c[0]:
		return 1
	case <-c[1]:
	case <-c[2]:
	case <-c[3]:
	}
	return -1
}
