package effort

import (
	"testing"

	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

type nameless struct{}

func (nameless) HidesSender() {}

// greeting is an agent that sends one anonymous message to agent 1.
type greeting struct{}

func (greeting) Fresh(model.ID, []model.ID, int) (int, []model.Message[nameless]) {
	return 0, []model.Message[nameless]{{To: 1}}
}

func (greeting) Receive(n int, _ model.Message[nameless]) (int, []model.Message[nameless]) {
	return n, nil
}

// A goal from a twin on fifo names the sender, which the search of a set has forgotten.
func TestAnAnonymousMessageCanReachTheGoalOfItsSender(t *testing.T) {
	agent := model.Of(greeting{})
	sys := &model.System{Network: model.Set, Agents: []model.Node{agent, agent}}
	s, err := plainEngine{}.Prepare(t.Context(), Task{System: sys})
	if err != nil {
		t.Fatal(err)
	}
	_, err = s.Begin()
	if err != nil {
		t.Fatal(err)
	}
	for receiver, want := range map[model.ID]int{1: 1, 2: 0} {
		isGoal := func(a search.Activity) bool { return a.Agent == 2 && a.To == receiver }
		got := len(reachedBy(s, []func(search.Activity) bool{isGoal}))
		if got != want {
			t.Errorf("for a message from agent 2 to %d, %d goals are kept, want %d", receiver, got, want)
		}
	}
}
