package drawing

import (
	"strconv"
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// counter counts up to a limit, by messages to itself. Its label is its parity.
type counter struct{ limit int }

func (counter) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) {
	return 0, []model.Message[int]{{To: 1}}
}

func (c counter) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) {
	if n+1 == c.limit {
		return n + 1, nil
	}
	return n + 1, []model.Message[int]{{To: 1}}
}

func (counter) Label(n int) string { return strconv.Itoa(n % 2) }

func sourceOf(t *testing.T, c counter) Source {
	t.Helper()
	m := &model.System{Agents: []model.Node{model.Of(c)}}
	caller, err := call.New(m, 0)
	if err != nil {
		t.Fatal(err)
	}
	sys := global.System{Table: local.NewTable(m, caller)}
	checker, err := property.NewChecker(sys, nil)
	if err != nil {
		t.Fatal(err)
	}
	s := search.New(t.Context(), sys, checker, search.Options{Workers: 1})
	if _, err := s.Begin(); err != nil {
		t.Fatal(err)
	}
	return Source{Search: s, Names: global.NewLabels(sys)}
}

func TestAVicinityIsLimited(t *testing.T) {
	for _, c := range []struct {
		limit, states int
		isWhole       bool
	}{{3, 4, true}, {2 * vicinitySize, vicinitySize + 1, false}} {
		s := sourceOf(t, counter{c.limit})
		v := s.Vicinity(nil)
		if states := len(s.Sorted(v)); states != c.states || v.IsWhole != c.isWhole {
			t.Errorf("up to %d: %d states, whole: %t", c.limit, states, v.IsWhole)
		}
	}
}

func TestLabelsMergeStates(t *testing.T) {
	s := sourceOf(t, counter{5})
	l := s.Labels(s.Vicinity(nil), Limits{})
	if len(l.Nodes) != 2 || len(l.Edges) != 2 {
		t.Fatalf("the nodes are %v, with %d edges", l.Nodes, len(l.Edges))
	}
	if l.Nodes["0"].Terminal || !l.Nodes["1"].Terminal {
		t.Errorf("the counter ends at an odd number, but the nodes are %v and %v", l.Nodes["0"], l.Nodes["1"])
	}
}
