package smaller

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
)

type idler struct{}

func (idler) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (idler) Receive(s int, _ model.Message[int]) (int, []model.Message[int]) { return s, nil }

// store has servers, and a client after them. Any of its servers can crash, and all but one do.
var store = &model.Algorithm{
	Name: "store",
	Params: []model.Param{
		{Name: "servers", Default: 4, Max: 9, IsSize: true},
		{Name: "calls", Default: 3, Min: 1, Max: 9, IsSize: true},
		{Name: "fixed", Default: 1, Max: 1},
	},
	Make: func(c model.Config) model.System {
		n := c.Params["servers"]
		sys := model.System{Agents: slices.Repeat([]model.Node{model.Named("server", model.Of(idler{}))}, n)}
		sys.Crash, sys.Budgets = sys.Population(), map[model.Budget]int{model.Crashes: n - 1}
		_ = sys.Agents[0] // it panics without servers
		sys.Agents = append(sys.Agents, model.Named("client", model.Of(idler{})))
		return sys
	},
}

func spaceOf(t *testing.T, reach Reach, change func(*model.System)) *Space {
	t.Helper()
	sys, err := store.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	change(&sys)
	s, err := New(&sys, store, reach)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSmallerSystemKeepsTheChangesOfTheUser(t *testing.T) {
	s := spaceOf(t, Sizes, func(sys *model.System) {
		sys.Network, sys.Wipe = model.Fifo, []model.ID{2, 5}
		sys.Budgets[model.Wipes] = 2
	})
	setting := Setting{"servers": 2, "max-wipes": 1, "max-crashes": 2}
	sys, err := s.System(setting)
	if err != nil {
		t.Fatal(err)
	}
	budgets := map[model.Budget]int{model.Crashes: 1, model.Wipes: 1} // two servers have only one crash
	if sys.Network != model.Fifo || !slices.Equal(sys.Wipe, []model.ID{2, 3}) || !slices.Equal(sys.Crash, []model.ID{1, 2}) || !maps.Equal(sys.Budgets, budgets) {
		t.Errorf("on a %s, %v can be wiped and %v can crash, with the budgets %v", sys.Network, sys.Wipe, sys.Crash, sys.Budgets)
	}
	if got, want := strings.Join(s.Flags(setting), " "), "--param servers=2 --max-wipes 1 --max-crashes 1 --wipe 2,3"; got != want {
		t.Errorf("the flags are %q, want %q", got, want)
	}
	if got := s.SizesOf(setting).String(); got != "servers=2" {
		t.Errorf("the sizes are %q", got)
	}
}

func TestFaultsAndStartsStayWithTheirAgents(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*model.System)
		want   error
	}{
		{"a wipe of server 3", func(sys *model.System) { sys.Wipe = []model.ID{3} }, errNoCounterpart},
		{"a start of server 3", func(sys *model.System) { sys.Starts = map[model.ID]string{3: "x"} }, errNoCounterpart},
		{"a wipe of any agent", func(sys *model.System) { sys.Wipe = sys.Population() }, nil},
	} {
		if _, err := spaceOf(t, Sizes, test.change).System(Setting{"servers": 2}); err != test.want {
			t.Errorf("%s: the error is %v, want %v", test.name, err, test.want)
		}
	}
}

func TestReplacedAgentIsNoticed(t *testing.T) {
	sys, err := store.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Agents[0] = model.Named("server", model.Of(struct{ idler }{}))
	if _, err := New(&sys, store, Sizes); err == nil || !strings.Contains(err.Error(), "the field Agents") {
		t.Errorf("the error is %v", err)
	}
}

func TestNoValueCanBeRaised(t *testing.T) {
	if spaceOf(t, Sizes, func(*model.System) {}).Check(Setting{"max-crashes": 4}) == nil {
		t.Error("four crashes are accepted in a system with three")
	}
}

func TestOnlySizesAreLowered(t *testing.T) {
	unchanged := func(*model.System) {}
	for _, reach := range []Reach{Sizes, Starts} {
		if spaceOf(t, reach, unchanged).Check(Setting{"fixed": 0}) == nil {
			t.Error("a parameter that is no size can be lowered")
		}
	}
}

func TestSystemOfAnotherAlgorithm(t *testing.T) {
	sys, err := store.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Params = nil // the defaults need not be what made the agents
	s, err := New(&sys, store, Sizes)
	if err == nil || s.Check(Setting{"calls": 1}) == nil || s.Check(Setting{"max-crashes": 1}) != nil {
		t.Errorf("the error is %v, and the axes are %v", err, s.axes)
	}
}

// One twin can have an algorithm, and the other none.
func TestASizeNeedsTheAlgorithm(t *testing.T) {
	sys, err := store.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	s, _ := New(&sys, nil, Sizes)
	if _, err := s.System(Setting{"calls": 1}); err == nil {
		t.Error("a parameter is lowered")
	}
}
