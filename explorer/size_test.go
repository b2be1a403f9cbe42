package explorer_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// tallyState is the state of an agent that collects votes.
type tallyState struct {
	Votes int
	Heard []int
	Done  bool
}

type ballotPaper struct{ N int }

// election is a system in which agents send one message each to agent 1.
func election[S, M any](voters int, vote func(model.ID) M, receive func(S, model.Message[M]) S, done func(S) (S, bool)) model.System {
	nodes := []model.Node{model.Of(scripted[S, M]{
		receive: func(s S, m model.Message[M]) (S, []model.Message[M]) { return receive(s, m), nil },
		actions: action("finish", func(s S) (S, []model.Message[M], bool) {
			next, ok := done(s)
			return next, nil, ok
		}),
	})}
	for range voters {
		nodes = append(nodes, model.Of(scripted[bool, M]{
			fresh: func(self model.ID, _ int) (bool, []model.Message[M]) { return false, send(1, vote(self)) },
		}))
	}
	return systemOf(nodes...)
}

// tallied is an election whose tally keeps what note makes of the votes, and finishes if done says so.
func tallied(note func(heard []int, vote int) []int, done func(tallyState) bool) model.System {
	return election(6, func(id model.ID) ballotPaper { return ballotPaper{int(id)} },
		func(s tallyState, m model.Message[ballotPaper]) tallyState {
			if s.Done {
				return s
			}
			return tallyState{Votes: s.Votes + 1, Heard: note(slices.Clone(s.Heard), m.Body.N)}
		},
		func(s tallyState) (tallyState, bool) { return tallyState{Done: true}, done(s) })
}

func inOrder(heard []int, vote int) []int { return append(heard, vote) }

func TestSizeCounts(t *testing.T) {
	longtest.Require(t)
	sys := tallied(inOrder, func(tallyState) bool { return false })
	got := explore(t, sys, explorer.Options{Explain: explorer.ExplainAlways}).Size
	want := &explorer.Size{
		Levels:   []int64{1, 6, 30, 120, 360, 720, 720}, // the ordered selections from six votes
		Parts:    []explorer.Part{{Name: "agents", Values: 1957, Factor: 1957.0 / 64}, {Name: "messages in flight", Values: 64, Factor: 1}},
		Agents:   []explorer.Variety{{Name: "agent 1", Values: 1957}},
		Fields:   []explorer.Variety{{Name: "tallyState.Heard", Values: 1957}, {Name: "tallyState.Votes", Values: 7}},
		Messages: []explorer.Variety{{Name: "ballotPaper", Values: 6}},
		Advice:   []explorer.Advice{},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the size is %+v, want %+v", got, want)
	}
	r, err := exploreTogether(t, sys, explorer.Options{Explain: explorer.ExplainAlways, Workers: 3}, newExchange(3))
	if err != nil || !reflect.DeepEqual(r.Size, want) {
		t.Errorf("with three processes, the size is %+v, and the error %v", r.Size, err)
	}
}

func TestWhenTheSizeIsExplained(t *testing.T) {
	for _, c := range []struct {
		options explorer.Options
		want    bool
	}{
		{explorer.Options{MaxStates: 20}, false},
		{explorer.Options{Explain: explorer.ExplainAtLimit}, false},
		{explorer.Options{Explain: explorer.ExplainAtLimit, Depth: new(2)}, false},
		{explorer.Options{Explain: explorer.ExplainAtLimit, MaxStates: 20, Search: explorer.Random}, false},
		{explorer.Options{Explain: explorer.ExplainAtLimit, MaxStates: 20}, true},
		{explorer.Options{Explain: explorer.ExplainAtLimit, MaxStates: 20, Search: explorer.DFS}, true},
		{explorer.Options{Explain: explorer.ExplainAlways, MaxStates: 20, Search: explorer.Random}, true},
	} {
		if r := explore(t, counters(5, 2), c.options); (r.Size != nil) != c.want {
			t.Errorf("with %+v, the size is %+v", c.options, r.Size)
		}
	}
}

// Every cut can come in every state of the agents, and blocks nothing.
func TestSizeNamesTheCuts(t *testing.T) {
	sys := systemOf(slices.Repeat([]model.Node{model.Of(scripted[int, int]{actions: countTo[int](1)})}, 2)...)
	sys.Budgets = map[model.Budget]int{model.Partitions: 1}
	cuts := len(sys.AllCuts())
	states := float64(cuts + 2) // for each state of the agents: before the partition, with each cut, and after it has healed
	want := []explorer.Part{
		{Name: "agents", Values: 4, Factor: 4},
		{Name: "cuts", Values: cuts + 1, Factor: states / 2},
		{Name: "budgets", Values: 2, Factor: states / (states - 1)},
	}
	if got := explore(t, sys, explorer.Options{Explain: explorer.ExplainAlways}).Size.Parts; !slices.Equal(got, want) {
		t.Errorf("the parts are %v, want %v", got, want)
	}
}
