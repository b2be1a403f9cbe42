package search

import (
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Random services rarely notice that a key lacks a field which the other fields almost determine.
func TestKeyHasEveryField(t *testing.T) {
	p := rules.Process{
		Node:  &history.Node{Status: &process.Status{}},
		Marks: []rules.Mark{{Call: &process.Call{}}},
		Loops: []rules.Loop{{}},
	}
	s := &rules.State{Processes: []rules.Process{p}, Jobs: []rules.Job{{}}}
	keys := keyer{test: &rules.Test{Jobs: []rules.JobSpec{{}}}, lives: true}
	before := string(keys.of(s))
	for _, part := range []any{s, &s.Used, &s.Rest, &s.Jobs[0], &s.Processes[0], &p.Marks[0], &p.Loops[0]} {
		for field, v := range reflect.ValueOf(part).Elem().Fields() {
			switch {
			case field.Name == "Abandoned": // it only names strays
				continue
			case v.CanInt():
				v.SetInt(1)
			case v.CanUint():
				v.SetUint(1)
			case v.Kind() == reflect.Bool:
				v.SetBool(true)
			default:
				continue
			}
			if string(keys.of(s)) == before {
				t.Errorf("the key lacks %s of %T", field.Name, part)
			}
			v.SetZero()
		}
	}
}
