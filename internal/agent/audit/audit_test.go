package audit

import (
	"reflect"
	"testing"
)

type recorder struct{ causes []any }

func (*recorder) ReadsSoFar() int                 { return 3 }
func (*recorder) LoopsOver(reflect.Type)          {}
func (r *recorder) FoundNothing(cause any, _ int) { r.causes = append(r.causes, cause) }

func TestOf(t *testing.T) {
	r := &recorder{}
	Of(r).FoundNothing("empty", 0)
	if len(r.causes) != 1 || Of(r).ReadsSoFar() != 3 {
		t.Errorf("an auditor has recorded %v", r.causes)
	}

	plain := Of("a view of a replay")
	plain.FoundNothing("empty", 0)
	if plain.ReadsSoFar() != 0 {
		t.Errorf("a plain view counts %d reads", plain.ReadsSoFar())
	}
}
