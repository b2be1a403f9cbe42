package heap_test

import (
	"errors"
	"io"
	"log"
	"math"
	"math/rand"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/internal/values/heap"
)

func digest(t *testing.T, w *heap.Walker, v any) [32]byte {
	t.Helper()
	d, err := w.Digest(v)
	if err != nil {
		t.Fatalf("%T: %v", v, err)
	}
	return d
}

type inner struct{ n int }

type node struct {
	value int
	next  *node
}

type counter struct {
	n    int
	tick func()
	step func(*counter)
}

func (c *counter) up()     { c.n++ }
func (c *counter) down()   { c.n-- }
func (c counter) get() int { return c.n }

func stepUp(c *counter)   { c.n++ }
func stepDown(c *counter) { c.n-- }

type guarded struct {
	sync.Mutex
	data int
}

type colour int

func (c colour) String() string { return [...]string{"red", "green"}[c] }

// ways contains all ways in which state can be hidden in an object. Each function returns an object
// that differs if other is true.
var ways = map[string]func(other bool) any{
	"unexported field":   func(o bool) any { return &inner{one(o)} },
	"unexported pointer": func(o bool) any { return &node{next: &node{value: one(o)}} },
	"embedded lock":      func(o bool) any { return &guarded{data: one(o)} },
	"atomic number":      func(o bool) any { a := new(atomic.Int64); a.Store(int64(one(o))); return a },
	"atomic bool":        func(o bool) any { a := new(atomic.Bool); a.Store(o); return a },
	"atomic value":       func(o bool) any { a := new(atomic.Value); a.Store(inner{one(o)}); return a },
	"atomic pointer":     func(o bool) any { a := new(atomic.Pointer[inner]); a.Store(&inner{one(o)}); return a },
	"sync.Map value":     func(o bool) any { m := new(sync.Map); m.Store("a", one(o)); return m },
	"sync.Map key":       func(o bool) any { m := new(sync.Map); m.Store(one(o), "a"); return m },
	"sync.Once": func(o bool) any {
		d := new(sync.Once)
		if o {
			d.Do(func() {})
		}
		return d
	},
	"map value":   func(o bool) any { return &map[string]*inner{"a": {one(o)}} },
	"map key":     func(o bool) any { return &map[inner]bool{{one(o)}: true} },
	"pointer key": func(o bool) any { return &map[*inner]bool{{one(o)}: true} },
	"one NaN key": func(o bool) any { return &map[float64]int{math.NaN(): one(o)} },
	"interface":   func(o bool) any { var v any = inner{one(o)}; return &v },
	"type in an interface": func(o bool) any {
		v := any(int32(1))
		if o {
			v = uint32(1)
		}
		return &v
	},
	"nil or empty slice": func(o bool) any {
		var v []int
		if o {
			v = []int{}
		}
		return &v
	},
	"nil or empty map": func(o bool) any {
		var v map[int]int
		if o {
			v = map[int]int{}
		}
		return &v
	},
	"nil pointer": func(o bool) any {
		var v *inner
		if o {
			v = &inner{}
		}
		return &v
	},
	"function": func(o bool) any {
		if o {
			return &counter{step: stepUp}
		}
		return &counter{step: stepDown}
	},
	"method value": func(o bool) any {
		c := &counter{}
		c.tick = c.up
		if o {
			c.tick = c.down
		}
		return c
	},
	"closed channel": func(o bool) any {
		c := make(chan int, 1)
		if o {
			close(c)
		}
		return &c
	},
	"time":      func(o bool) any { v := time.Unix(int64(one(o)), 0); return &v },
	"time zone": func(o bool) any { v := time.Unix(0, 0).In(time.FixedZone("x", one(o))); return &v },
	"random generator": func(o bool) any {
		r := rand.New(rand.NewSource(1))
		if o {
			r.Int()
		}
		return r
	},
	"reflect.Type": func(o bool) any {
		v := reflect.TypeFor[int]()
		if o {
			v = reflect.TypeFor[node]()
		}
		return &v
	},
	"logger's prefix": func(o bool) any { return log.New(os.Stderr, strings.Repeat("x", one(o)), 0) },
	"logger's writer": func(o bool) any {
		if o {
			return log.New(os.Stdin, "", 0) // not os.Stderr, which go test -json sets to os.Stdout
		}
		return log.New(os.Stdout, "", 0)
	},

	"one variable or two equal ones": func(o bool) any {
		a, b := &inner{1}, &inner{1}
		if o {
			b = a
		}
		return &[]*inner{a, b}
	},
	"which of the pointers are the same": func(o bool) any {
		a, b := &inner{1}, &inner{1}
		if o {
			return &[]*inner{a, b, a}
		}
		return &[]*inner{a, b, b}
	},
	"a receiver": func(o bool) any {
		a, b := &counter{}, &counter{}
		a.tick = a.up
		if o {
			a.tick = b.up
		}
		return &[]*counter{a, b}
	},
	"a pointer to an element": func(o bool) any {
		s, p := []int{1, 1}, new(1)
		if o {
			p = &s[1]
		}
		return &struct {
			s []int
			p *int
		}{s, p}
	},
	"a pointer to an element, met before the slice": func(o bool) any {
		s, p := []int{1, 1}, new(1)
		if o {
			p = &s[1]
		}
		return &struct {
			p *int
			s []int
		}{p, s}
	},
	"slices that share an array": func(o bool) any {
		s := []int{1, 2, 3}
		if o {
			return &[][]int{s[:2:2], s[1:]}
		}
		return &[][]int{{1, 2}, {2, 3}}
	},
	"slices of which one overwrites the other when it grows": func(o bool) any {
		s := []int{1, 2, 3}
		if o {
			return &[][]int{s[:2], s[2:]}
		}
		return &[][]int{s[:2:2], s[2:]}
	},
	"the same, the other way round": func(o bool) any {
		s := []int{1, 2, 3}
		if o {
			return &[][]int{s[2:], s[:2]}
		}
		return &[][]int{s[2:], s[:2:2]}
	},
	"slices that both grow into the same room": func(o bool) any {
		s, r := make([]int, 1, 4), make([]int, 1, 4)
		if o {
			return &[][]int{s, s}
		}
		return &[][]int{s, s[:1:1], r}
	},
	"one map or two": func(o bool) any {
		a, b := map[int]int{}, map[int]int{}
		if o {
			b = a
		}
		return &[]map[int]int{a, b}
	},
	"a cycle": func(o bool) any {
		a := &node{value: 1, next: &node{value: 1}}
		a.next.next = a
		if o {
			a.next.next = a.next
		}
		return a
	},
}

func one(o bool) int {
	if o {
		return 1
	}
	return 0
}

// Every part of an object is detected, and can be excluded by name.
func TestNothingIsDropped(t *testing.T) {
	w := heap.New()
	for name, make := range ways {
		t.Run(name, func(t *testing.T) {
			a, again, b := make(false), make(false), make(true)
			if digest(t, w, a) != digest(t, w, again) {
				t.Errorf("two objects made in the same way differ: %v", w.Diff(a, again))
			}
			if digest(t, w, a) == digest(t, w, b) {
				t.Error("the objects have the same digest")
			}
			if len(w.Diff(a, again)) > 0 || len(w.Diff(a, b)) == 0 {
				t.Errorf("what differs is %v, and between equal ones %v", w.Diff(a, b), w.Diff(a, again))
			}
		})
	}
}

// Parts that are not content are ignored.
func TestWhatDoesNotCount(t *testing.T) {
	w := heap.New()
	locked := &guarded{}
	locked.Lock()
	pool := &sync.Pool{}
	pool.Put(new(int))
	for name, pair := range map[string][2]any{
		"lock":     {&guarded{}, locked},
		"pool":     {&sync.Pool{}, pool},
		"capacity": {&[]int{1}, new(append(make([]int, 0, 9), 1))},
		"map order": {
			&map[int]int{1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 6: 6, 7: 7, 8: 8, 9: 9},
			&map[int]int{9: 9, 8: 8, 7: 7, 6: 6, 5: 5, 4: 4, 3: 3, 2: 2, 1: 1},
		},
	} {
		if digest(t, w, pair[0]) != digest(t, w, pair[1]) {
			t.Errorf("%s: the digests differ", name)
		}
	}
}

// Slices that share an array have the same values as copies. The comparison ends even if a slice
// contains itself.
func TestSameValues(t *testing.T) {
	w := heap.New()
	s := []int{1, 2, 3}
	shared, copied, other := &[][]int{s[:2], s[1:]}, &[][]int{{1, 2}, {2, 3}}, &[][]int{{1, 2}, {2, 4}}
	if !w.SameValues(shared, copied) || w.SameValues(shared, other) || digest(t, w, shared) == digest(t, w, copied) {
		t.Error("the values of shared slices are not compared")
	}
	itself := []any{nil}
	itself[0] = itself
	if !w.SameValues(&itself, &itself) {
		t.Error("a slice that holds itself differs from itself")
	}
}

type holder struct {
	Name string
	part any
}

// Parts that cannot be compared cause an error with their path, and the name that excludes them.
func TestWhatCannotBeSeen(t *testing.T) {
	w := heap.New()
	full := make(chan int, 1)
	full <- 1
	n := 0
	file, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	lonely := &counter{}
	for name, c := range map[string]struct {
		part any
		want string
	}{
		"channel":          {full, "part is a channel that contains values"},
		"closure":          {func() { n++ }, "part is the function github.com/caulk-go/caulk/internal/values/heap_test.TestWhatCannotBeSeen.func1 with captured variables"},
		"value receiver":   {counter.get, ""},
		"bound value":      {counter{}.get, "with captured variables"},
		"lonely receiver":  {lonely.up, "part is a method of an object that nothing else points to"},
		"timer":            {time.NewTimer(time.Hour), "part is a timer"},
		"ticker":           {time.NewTicker(time.Hour), "part is a timer"},
		"file":             {file, "part is an open file"},
		"pointer keys":     {map[*inner]int{{1}: 1, {1}: 2}, "part is a map with two keys of equal content"},
		"NaN keys":         {map[float64]int{math.NaN(): 1, -math.NaN(): 2, math.NaN(): 3}, "part is a map with two keys of equal content"},
		"deep":             {[]any{1, map[string]any{"a": full}}, `part[1]["a"] is a channel that contains values`},
		"unbuffered":       {make(chan int), ""},
		"plain function":   {stepUp, ""},
		"literal function": {func() {}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := w.Digest(&holder{part: c.part})
			var unseen *heap.UnseenError
			switch {
			case c.want == "" && err == nil:
			case !errors.As(err, &unseen) || c.want == "":
				t.Errorf("the error is %v", err)
			case !strings.Contains(err.Error(), c.want) || !strings.HasSuffix(err.Error(), `exclude it by name: "holder.part"`):
				t.Errorf("the error is\n%v\nwant\n%s", err, c.want)
			}
		})
	}
}

func TestAllIsListedAtOnce(t *testing.T) {
	type server struct {
		clock  *time.Timer
		queues []chan int
	}
	full := func() chan int { c := make(chan int, 1); c <- 1; return c }
	_, err := heap.New().Digest(&server{time.NewTimer(time.Hour), []chan int{nil, full(), full()}})
	const want = `clock is a timer, whose expiry time is unknown: create none in the constructor, and model its expiry as an action; if it never makes a difference, exclude it by name: "server.clock"
queues[1] is a channel that contains values, which cannot be read: let the adapter receive them in the same step; if it never makes a difference, exclude it by name: "server.queues"`
	if err == nil || err.Error() != want {
		t.Errorf("the error is\n%v\nwant\n%s", err, want)
	}
}

func TestIgnore(t *testing.T) {
	for _, c := range []struct {
		ignore []string
		same   bool
		unused []string
	}{
		{nil, false, nil},
		{[]string{"inner"}, true, nil},
		{[]string{"heap_test.inner"}, true, nil},
		{[]string{"inner.n"}, true, nil},
		{[]string{"node"}, false, []string{"node"}},
		{[]string{"inner.m", "Inner"}, false, []string{"inner.m", "Inner"}},
	} {
		w := heap.New(c.ignore...)
		a, b := &holder{part: []*inner{{1}}}, &holder{part: []*inner{{2}}}
		if same := digest(t, w, a) == digest(t, w, b); same != c.same {
			t.Errorf("%v: the digests are the same: %t", c.ignore, same)
		}
		if got := w.Unused(); !reflect.DeepEqual(got, c.unused) {
			t.Errorf("%v: not met were %v, want %v", c.ignore, got, c.unused)
		}
	}
}

func TestFieldsAndDiff(t *testing.T) {
	type machine struct {
		*node
		Colour colour
		log    []*inner
		data   []byte
		seen   map[string]int
		out    io.Writer
		then   func(*counter)
	}
	w := heap.New()
	a := &machine{&node{value: 3}, 1, []*inner{{0}, {4}}, []byte("hi"), map[string]int{"b": 2, "a": 0}, io.Discard, stepUp}
	const want = `{node.value: 3, Colour: green, log[1].n: 4, data: "hi", seen["b"]: 2, then: heap_test.stepUp}`
	if got := canonical.Format(w.Parts(a)); got != want {
		t.Errorf("the fields are\n%s\nwant\n%s", got, want)
	}
	b := &machine{&node{value: 3}, 0, []*inner{{1}}, []byte("hi"), map[string]int{"a": 1, "c": 0, "d": 5}, io.Discard, stepDown}
	const changes = `Colour: green → red
log[0].n: 0 → 1
log[1].n: 4 → nothing
seen["a"]: 0 → 1
seen["b"]: 2 → nothing
then: heap_test.stepUp → heap_test.stepDown
seen["d"]: nothing → 5
`
	if got := diff.Lines(w.Diff(a, b), ""); got != changes {
		t.Errorf("the changes are\n%s\nwant\n%s", got, changes)
	}
}

// Objects can be compared concurrently, also with new types.
func TestConcurrentUse(t *testing.T) {
	w := heap.New()
	a := &holder{part: []any{&node{value: 1}, &guarded{data: 2}, map[inner]int{{1}: 2}}}
	want := digest(t, heap.New(), a)
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			for range 100 {
				if got, err := w.Digest(a); got != want || err != nil {
					t.Errorf("the digest is %x, %v", got, err)
				}
			}
		})
	}
	all.Wait()
}
