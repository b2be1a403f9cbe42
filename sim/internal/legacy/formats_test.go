package legacy

import (
	"reflect"
	"slices"
	"testing"
)

func TestTodaysFormatHasNoOldBehaviour(t *testing.T) {
	var today Format
	got := today.Behaviours()
	if got != (Behaviours{}) {
		t.Errorf("new plans are simulated with %+v", got)
	}
}

func TestEachBehaviourBelongsToAFormat(t *testing.T) {
	for field := range reflect.TypeFor[Behaviours]().Fields() {
		hasIt := func(f Format) bool {
			return reflect.ValueOf(f.Behaviours()).FieldByIndex(field.Index).Bool()
		}
		if !slices.ContainsFunc(Formats(), hasIt) {
			t.Errorf("no format has %s: add it to Format.Behaviours", field.Name)
		}
	}
}
