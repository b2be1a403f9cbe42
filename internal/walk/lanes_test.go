package walk

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestARealClientGetsOneLane(t *testing.T) {
	const client = 1 << 61
	request := trace.Step{Move: "deliver", Label: "open", From: client, To: 2}
	s := Unrepeated(&model.System{}, []trace.Step{request, request})
	if len(s.Agents) != 3 || s.Messages[1].From != 3 || !strings.Contains(s.Text(0)[0], "2305843009213693952 → agent 2") {
		t.Errorf("the story has the agents %v, the messages %v, and the text %q", s.Agents, s.Messages, s.Text(0))
	}
}
