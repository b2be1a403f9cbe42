package canonical

import (
	"reflect"
	"testing"
)

// While these types are compiled, the plan of the outer one is incomplete inside a struct or an array.
type (
	outer struct {
		Before int
		List   []inStruct
		After  int
	}
	inStruct struct{ Outer outer }

	pairTree struct {
		Pairs [][2]pairTree
		N     int
	}

	bare   struct{ List []holder }
	holder struct{ Bare bare }
)

func TestTypesThatContainThemselves(t *testing.T) {
	for _, v := range []any{
		outer{List: []inStruct{{outer{Before: 1, List: []inStruct{{}}, After: 2}}}},
		pairTree{Pairs: [][2]pairTree{{{N: 1}, {N: 2}}}},
		bare{[]holder{{bare{[]holder{{}}}}}},
	} {
		c := codecOf(t, NewTypes(), reflect.TypeOf(v))
		got, err := c.Decode(encode(t, c, v))
		if err != nil || !reflect.DeepEqual(got, v) {
			t.Errorf("%s is decoded as %s (%v)", Format(v), Format(got), err)
		}
	}
}

// All releases write the last byte, so stored values have it.
func TestPadOfARecursiveType(t *testing.T) {
	c := codecOf(t, NewTypes(), reflect.TypeFor[bare]())
	if got := encode(t, c, bare{[]holder{{}}}); string(got) != "\x01\x00\x00" {
		t.Errorf("the encoding is %x", got)
	}
}
