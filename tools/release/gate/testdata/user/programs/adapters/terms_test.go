// Package adapters opens traces of v0.1.9 whose agents have a last term.
package adapters

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

type message = model.Message[int]

type office struct {
	Term     int
	IsLeader bool // is not on disk
	Timeout  model.Countdown
}

// usurper has a bug: it leads as soon as a client asks it to, without a vote. At a timeout, it resigns and begins the next
// term. Its terms end at 3, which keeps a search finite.
type usurper struct{}

func (usurper) Fresh(model.ID, []model.ID, int) (office, []message) { return office{Term: 1}, nil }
func (usurper) Persist(o office) office                             { return office{Term: o.Term} }

func (usurper) Restart(_ model.ID, _ []model.ID, _ int, o office) (office, []message) { return o, nil }

func (usurper) Receive(o office, _ message) (office, []message) {
	o.IsLeader = true
	o.Timeout.Start()
	return o, nil
}

func (usurper) Actions() []model.Action[office, int] {
	timeout := func(o *office) *model.Countdown { return &o.Timeout }
	return []model.Action[office, int]{model.Expiry("resign", 3, timeout, func(o office) (office, []message) {
		o.IsLeader = false
		o.Term = min(o.Term+1, 3)
		return o, nil
	})}
}

func usurpers() model.System {
	oneLeader := model.Always("one leader in a term", func(v model.View) error {
		a, b := v.State(1).(office), v.State(2).(office)
		if a.IsLeader && b.IsLeader && a.Term == b.Term {
			return fmt.Errorf("both lead in term %d", a.Term)
		}
		return nil
	})
	return model.System{
		Name:       "usurpers",
		Agents:     []model.Node{model.Of(usurper{}), model.Of(usurper{})},
		Lossy:      true,
		Restart:    []model.ID{1, 2},
		Properties: []model.Property{oneLeader},
	}
}

// In the stored traces of an incident, agent 1 leads in term 1 and stops. Ten seconds later, agent 2 leads in the same term.
// The traces do not tell that term from a stored role, so every step is valid, and the property is not judged.
func TestStoredTracesWithALastTerm(t *testing.T) {
	_, files, err := validate.Setting([]string{"testdata/usurpers"})
	if err != nil {
		t.Fatal(err)
	}
	r, err := validate.Check(new(usurpers()), files, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict == validate.Invalid || r.Steps != 4 || r.Properties[0].Verdict == "holds" {
		t.Errorf("the run is %s in %d steps, with %+v", r.Verdict, r.Steps, r.Properties[0])
	}
}
