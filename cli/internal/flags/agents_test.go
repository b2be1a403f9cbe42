package flags

import (
	"fmt"
	"testing"

	"github.com/caulk-go/caulk/model"
)

type idler struct{}

func (idler) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, nil }
func (idler) Receive(int, model.Message[int]) (int, []model.Message[int]) { return 0, nil }

func TestAgentsByNamesAndRoles(t *testing.T) {
	sys := new(model.System)
	for _, role := range []string{"controller", "server", "server", "1", ""} {
		sys.Agents = append(sys.Agents, model.Named(role, model.Of(idler{})))
	}
	const all = `the agents are 1 to 5, or "controller", "server" and "1" by role`
	for text, want := range map[string]string{
		"controller": "[1]", "server": "[2 3]", "server 3,controller": "[3 1]", "server2,5": "[2 5]", "agent 5": "[5]", "1": "[1]",
		"server,3": "server 3 is named twice",
		"server 4": `"server 4" is not an agent: ` + all,
		"1,":       `"" is not an agent: ` + all,
		"6":        "the agents are 1 to 5",
	} {
		ids, err := agentList(text, sys)
		got := fmt.Sprint(ids)
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
	const want = `2 agents have the role "server": name one of them, such as 2 or "server 2"`
	if _, err := agentID("server", sys); fmt.Sprint(err) != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
