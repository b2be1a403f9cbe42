package machine_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

func machineOf(t *testing.T, a model.Algorithm) (*machine.Machine, model.System) {
	t.Helper()
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	c, err := machine.New(&sys)
	if err != nil {
		t.Fatal(err)
	}
	return c, sys
}

// Two processes with the same build have the same fingerprints, and those of different algorithms
// differ. Each process can decode the states and messages of the other.
func TestTwoProcesses(t *testing.T) {
	seen := map[string]string{}
	quick := []string{"mark1", "mark6", "twophase", "cache"}
	for _, a := range algos.All() {
		if !longtest.Enabled() && !slices.Contains(quick, a.Name) {
			continue
		}
		c, sys := machineOf(t, a)
		other, _ := machineOf(t, a)
		if c.Messages != other.Messages || c.StateTypes[0] != other.StateTypes[0] {
			t.Errorf("%s has other fingerprints the second time", a.Name)
		}
		seen[c.Messages] = a.Name
		for i := range sys.Agents {
			o := model.Begin(&sys, model.ID(i+1))
			if err := passed(c.States[i], other.States[i], o.Next.State); err != nil {
				t.Errorf("%s: the state of agent %d: %v", a.Name, i+1, err)
			}
			for _, m := range o.Sent {
				if err := passed(c.Body, other.Body, m.Body); err != nil {
					t.Errorf("%s: a message of agent %d: %v", a.Name, i+1, err)
				}
			}
		}
		for text := range unknown(t, sys, c, other) {
			t.Errorf("%s: %s", a.Name, text)
		}
	}
	if len(seen) < 3 {
		t.Errorf("all algorithms have %d fingerprints of messages", len(seen))
	}
}

// passed encodes a value in one process, and decodes it in another.
func passed(from, to *canonical.Codec, v any) error {
	b, err := from.Append(nil, v)
	if err == nil {
		_, err = to.Decode(b)
	}
	return err
}

// unknown returns the errors when one process decodes what the other finds in a search.
func unknown(t *testing.T, sys model.System, c, other *machine.Machine) map[string]bool {
	starts := map[model.ID]string{}
	for i, n := range sys.Agents {
		if n.CanStart() {
			starts[model.ID(i+1)] = fmt.Sprint("v", i)
		}
	}
	sys.Starts, sys.OtherStarts = starts, nil
	sys.Wipe = sys.Population()
	errors := map[string]bool{}
	again := func(from, to *canonical.Codec, v any) {
		if err := passed(from, to, v); err != nil {
			errors[err.Error()] = true
		}
	}
	sys.Properties = []model.Property{model.Always("known", func(v model.View) error {
		for i := range sys.Agents {
			again(c.States[i], other.States[i], v.State(model.ID(i+1)))
		}
		for _, m := range v.InFlight() {
			again(c.Body, other.Body, m.Body)
		}
		return nil
	})}
	if _, err := explorer.Explore(t.Context(), sys, explorer.Options{MaxStates: longtest.Scale[int64](100, 2000), Workers: 1}); err != nil {
		errors[err.Error()] = true
	}
	return errors
}

// shy sends a value of type rare only after more messages than a random walk has.
type shy struct{}

type rare struct{ N int }

func (shy) Fresh(model.ID, []model.ID, int) (int, []model.Message[any]) {
	return 0, []model.Message[any]{{To: 1, Body: "tick"}}
}

func (shy) Receive(s int, _ model.Message[any]) (int, []model.Message[any]) {
	if s > 10_000 {
		return s, []model.Message[any]{{To: 1, Body: rare{s}}}
	}
	return s + 1, []model.Message[any]{{To: 1, Body: "tick"}}
}

func TestValuesNameWhatIsRare(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(shy{})}}
	without, err := machine.New(&sys)
	if err != nil {
		t.Fatal(err)
	}
	sys.Values = []any{rare{}}
	with, err := machine.New(&sys)
	if err != nil {
		t.Fatal(err)
	}
	b, err := with.Body.Append(nil, rare{7})
	if err != nil {
		t.Fatal(err)
	}
	if v, err := without.Body.Decode(b); err == nil {
		t.Errorf("%v was decoded by who cannot know its type", v)
	}
	if with.Messages == without.Messages {
		t.Error("who knows more has the same fingerprint")
	}
	other, err := machine.New(&sys)
	if err != nil {
		t.Fatal(err)
	}
	if v, err := other.Body.Decode(b); err != nil || v != (rare{7}) {
		t.Errorf("decoded: %v, %v", v, err)
	}
}
