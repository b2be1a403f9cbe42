package validate

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Each script of converse ends with its violation, and has a delivery after the wipe of its sender.
func TestAPathWithALateEnd(t *testing.T) {
	for _, c := range []struct{ told, script, history string }{
		{"", "swr", "wr"},
		{"", "swsrr", "wrr"},
		{"", "sswsrlr", "wrr"},
		{"", "swswswsrrrr", "wwwrrrr"}, // further behind than a search
		{"2", "swr2", "wr2"},
		{"2", "swsr2r", "wr2r"},
		{"2", "swwsr22r", "wwr22r"},
		{"2", "swwsr2r", "wwr2r"}, // one notice for two breaks
		{"1", "swsrr", "wrr"},
	} {
		sys := speakers(c.told)
		letters := map[model.MoveKind]string{model.Wipe: "w", model.Deliver: "r", model.Notice: "2"}
		sys.Observer = model.Observe("", func(history string, e model.Event) string { return history + letters[e.Move.Kind] })
		sys.Properties = []model.Property{model.Always("another history", func(v model.View) error {
			if model.ObserverOf[string](v) == c.history {
				return errors.New("it is this one")
			}
			return nil
		})}
		r := check(t, sys, converse(t, sys, c.script))
		if r.Violation == nil || r.Violation.NoPath != "" {
			t.Errorf("%+v: the violation is %#v, and the first invalid step %v", c, r.Violation, r.FirstInvalid)
			continue
		}
		if o, err := trace.Replay(sys, trace.Path{Steps: r.Violation.Path}); err != nil || o.Verdict != trace.StillFails {
			t.Errorf("%+v: %s, %v", c, o, err)
		}
	}
}
