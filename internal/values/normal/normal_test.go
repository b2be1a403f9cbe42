package normal

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/clone"
)

type tree struct {
	small  int8
	Text   string
	floats [2]float64
	ints   []int
	List   []tree
	byName map[string]tree
	next   *tree
	boxed  any
	at     time.Time
}

// vary returns a value with some other fields, as a handler does: the rest shares its memory.
func vary(r *rand.Rand, v tree, depth int) tree {
	for n := r.IntN(3); n > 0 && depth > 0; n-- {
		inner := vary(r, tree{}, depth-1)
		switch r.IntN(10) {
		case 0:
			v.small = int8(r.IntN(2))
		case 1:
			v.Text = fmt.Sprint(10 + r.IntN(2))
		case 2:
			v.floats[r.IntN(2)] = math.Copysign(float64(r.IntN(2)), -1)
		case 3:
			v.ints = make([]int, r.IntN(2), 4)
		case 4:
			v.List = append(v.List, inner)[r.IntN(2):]
		case 5:
			v.byName = map[string]tree{fmt.Sprint(r.IntN(2)): inner, "kept": v.byName["kept"]}
		case 6:
			v.next = &inner
		case 7:
			v.boxed = []any{inner, 1, []int{}, &inner}[r.IntN(4)]
		case 8:
			v.at = time.Unix(r.Int64N(2), 0).In(time.FixedZone("east", 3600))
		default:
			v = tree{small: v.small}
		}
	}
	return v
}

func TestACopyIsLikeADecodedValue(t *testing.T) {
	codec, err := canonical.NewTypes().Codec(reflect.TypeFor[tree]())
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 2))
	cloner := clone.New(func(reflect.Value) bool { return false })
	var c Copier
	old, _ := c.Copy(tree{}, nil)
	for range 3000 {
		v := vary(r, old.(tree), 3)
		before := cloner.Exact(v)
		got, differs := c.Copy(v, old)
		decoded, err := codec.Copy(v)
		if err != nil || !clone.AreAlike(got, decoded) || !clone.AreAlike(v, before) {
			t.Fatalf("the copy of %#v is %#v; the error is %v", before, got, err)
		}
		unshared, decodedDiffers := c.Copy(decoded, old)
		if differs == codec.Equal(v, old) || differs != decodedDiffers {
			t.Fatalf("%#v differs from %#v: %v, and without shared memory: %v", v, old, differs, decodedDiffers)
		}
		if outline, want := c.Outline(got, old, nil, nil), c.Outline(unshared, old, nil, nil); outline != want {
			t.Fatalf("from %#v to %#v, the outline is %v, and without shared memory %v", old, v, outline, want)
		}
		old = got
	}
}

func TestACopySharesOnlyWhatCanBeAConstant(t *testing.T) {
	type value struct {
		list   []int
		table  map[int]int
		err    error
		config *int
	}
	v := value{make([]int, 1, 4), map[int]int{0: 0}, io.EOF, new(1)}
	copied, _ := new(Copier).Copy(v, nil)
	v.list[0], v.table[0] = 1, 1
	got := copied.(value)
	if got.list[0] != 0 || cap(got.list) != 1 || got.table[0] != 0 || got.err != io.EOF || got.config != v.config {
		t.Errorf("the copy is %#v", got)
	}
}

func TestACyclicValuePanics(t *testing.T) {
	type ring struct{ next *ring }
	defer func() {
		if recover() == nil {
			t.Error("the copy has ended")
		}
	}()
	r := &ring{}
	r.next = r
	new(Copier).Copy(r, nil)
}
