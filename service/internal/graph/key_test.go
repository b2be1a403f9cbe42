package graph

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
		Marks: []rules.Mark{{Call: &process.Call{Operation: &process.Operation{}}}},
		Loops: []rules.Loop{{}},
	}
	s := &rules.State{Processes: []rules.Process{p}, Jobs: []rules.Job{{}}, Outages: rules.Outages{{}}, Messages: []rules.Message{{}}, Strays: []rules.Stray{{Node: p.Node, Call: p.Marks[0].Call}}}
	keys := Keys{Test: &rules.Test{Jobs: []rules.JobSpec{{}}}, Lives: true}
	before := string(keys.Of(s))
	for _, part := range []any{s, &s.Used, &s.Pause, &s.Returns, &s.Outages[0], &s.Messages[0], &s.Strays[0], &s.Jobs[0], &s.Processes[0], &p.Marks[0], &p.Loops[0]} {
		for field, v := range reflect.ValueOf(part).Elem().Fields() {
			switch {
			case field.Name == "Abandoned" || field.Name == "Met" || part == &s.Strays[0] && field.Name == "Number": // they change no move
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
			if string(keys.Of(s)) == before {
				t.Errorf("the key lacks %s of %T", field.Name, part)
			}
			v.SetZero()
		}
	}
}
