package walk_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// scripted is an agent with one action.
type scripted[S, M any] struct {
	first  S
	action string
	do     func(S) (S, []model.Message[M], bool)
}

func (a scripted[S, M]) Fresh(model.ID, []model.ID, int) (S, []model.Message[M]) { return a.first, nil }
func (scripted[S, M]) Receive(s S, _ model.Message[M]) (S, []model.Message[M])   { return s, nil }
func (a scripted[S, M]) Actions() []model.Action[S, M] {
	return []model.Action[S, M]{{Name: a.action, Do: a.do}}
}

func pairOf[S, M any](first S, action string, do func(S) (S, []model.Message[M], bool)) *model.System {
	agent := model.Of(scripted[S, M]{first, action, do})
	return &model.System{Agents: []model.Node{agent, agent}}
}

func stepsOf(labels ...string) (path []trace.Step) {
	for _, label := range labels {
		path = append(path, trace.Step{Label: label})
	}
	return path
}

func brokenWriter() *model.System {
	type entry struct{ N int }
	type state struct {
		IsFixed bool
		Log     []entry
	}
	return pairOf(state{}, "write", func(s state) (state, []model.Message[entry], bool) {
		e := entry{len(s.Log) + 1}
		s.Log = append(s.Log, e)
		return s, []model.Message[entry]{{To: 2, Body: e}}, true
	})
}

// fixedWriter has more fields than brokenWriter, and a change in its second write.
func fixedWriter(action, change string) *model.System {
	type entry struct{ Epoch, N int }
	type state struct {
		Writes  int
		Log     []entry
		IsFixed bool
	}
	return pairOf(state{IsFixed: true}, action, func(s state) (state, []model.Message[entry], bool) {
		s.Writes++
		has := func(c string) bool { return c == change && s.Writes == 2 }
		e := entry{7, s.Writes}
		if !has("state") {
			s.Log = append(s.Log, e)
		}
		if has("message") {
			e.N = 0
		}
		return s, []model.Message[entry]{{To: 2, Body: e}}, !has("guard")
	})
}

func TestFindFix(t *testing.T) {
	path := stepsOf("write 1", "{entry;1->2}", "write 1", "write 1")
	for _, c := range []struct{ action, change, want string }{
		{"write", "state", "Log stays [{Epoch: 7, N: 1}]"},
		{"write", "message", "sends entry Epoch 7, N 0 to agent 2; does not send entry N 2 to agent 2"},
		{"write", "guard", "cannot take this action in this state"},
		{"write", "none", ""},
		{"renamed", "state", ""},
	} {
		index, text := walk.FindFix(brokenWriter(), fixedWriter(c.action, c.change), nil, path)
		isMisplaced := text != "" && index != 2
		if text != c.want || isMisplaced {
			t.Errorf("%+v: move %d has %q, want it in move 3", c, index+1, text)
		}
	}
}

func TestZerosThatCanBeValues(t *testing.T) {
	type value struct{ A, B, C, N int }
	sys := pairOf(0, "read", func(n int) (int, []model.Message[value], bool) {
		return n + 1, []model.Message[value]{{To: 2, Body: value{N: n}}}, true
	})
	check := func(want string, reads int) {
		t.Helper()
		told := along(sys, slices.Repeat(stepsOf("read 1"), reads), "")
		if got := told.Messages[0].Text; got != want {
			t.Errorf("the first message is %q, want %q", got, want)
		}
	}
	check("value A 0, B 0, C 0, N 0", 1)
	check("value A 0, B 0, C 0, N 0", 2)
	sys.Agents[1] = model.Named("client", sys.Agents[1])
	check("value A 0, B 0, C 0, N 0", 1)
}

type shard int

func (s shard) String() string { return [...]string{"absent", "running", "running"}[s] }

func TestDetailsNameConstantsUnlessThatHidesTheChange(t *testing.T) {
	sys := pairOf([1]shard{}, "next", func(s [1]shard) ([1]shard, []model.Message[int], bool) {
		return [1]shard{s[0] + 1}, nil, s[0] < 2
	})
	told := along(sys, stepsOf("next 1", "next 1"), "")
	got := strings.Join(slices.Concat(told.Steps[0].Details, told.Steps[1].Details), "; ")
	if want := "[0]: absent → running; [0]: 1 → 2"; got != want {
		t.Errorf("the details are %q, want %q", got, want)
	}
}

func TestAFixThatSetsAPointer(t *testing.T) {
	type vote struct{ Term int }
	type state struct {
		Voted *vote
		Moves int
	}
	voter := func(v *vote) *model.System {
		return pairOf(state{}, "vote", func(s state) (state, []model.Message[int], bool) {
			return state{v, s.Moves + 1}, nil, true
		})
	}
	for _, votes := range [][2]*vote{{nil, {1}}, {{1}, nil}} {
		_, text := walk.FindFix(voter(votes[0]), voter(votes[1]), nil, stepsOf("vote 1"))
		if !strings.HasPrefix(text, "Voted") {
			t.Errorf("with the votes %v, the mark is %q", votes, text)
		}
	}
}

// secret is a value whose text hides it.
type secret int

type whisper struct{ Secret secret }

func (secret) String() string { return "secret" }

// confidant sends two secrets, and keeps the last that it receives, unless it is fixed.
type confidant struct{ isFixed bool }

func (confidant) Fresh(model.ID, []model.ID, int) (int, []model.Message[whisper]) {
	return 0, []model.Message[whisper]{{To: 1, Body: whisper{1}}, {To: 1, Body: whisper{2}}}
}

func (k confidant) Receive(kept int, m model.Message[whisper]) (int, []model.Message[whisper]) {
	if k.isFixed {
		return kept, nil
	}
	return int(m.Body.Secret), nil
}

func TestAFixAmongMessagesThatLookAlike(t *testing.T) {
	broken := &model.System{Agents: []model.Node{model.Of(confidant{})}}
	fixed := &model.System{Agents: []model.Node{model.Of(confidant{isFixed: true})}}
	path := []trace.Step{{Label: "{whisper;1->1}", Body: "whisper{Secret: 2}"}}
	if _, text := walk.FindFix(broken, fixed, nil, path); text != "stays 0" {
		t.Errorf("the mark is %q", text)
	}
}

// orderly is an acceptor that lets a message wait until it has promised its ballot.
type orderly struct{ acceptor }

func (orderly) Accepts(p promise, m model.Message[proposal]) bool {
	return m.Body.Type == "prepare" || p.Ballot >= m.Body.Ballot
}

func TestOnlyAnAgentIsSaidNotToAcceptAMessage(t *testing.T) {
	agent := acceptor{[]model.Message[proposal]{{To: 2, Body: proposal{"prepare", 1}}, {To: 2, Body: proposal{"accept", 1}}}}
	broken := &model.System{Agents: []model.Node{model.Of(agent), model.Of(agent)}}
	path := stepsOf(model.Move{Kind: model.Deliver, From: 1, To: 2, Body: agent.sent[1].Body}.Label())
	for _, c := range []struct {
		name  string
		fixed model.System
		want  string
	}{
		{"the receiver waits", model.System{Agents: []model.Node{model.Of(agent), model.Of(orderly{agent})}}, "does not accept this message yet"},
		{"the network keeps the order", model.System{Agents: broken.Agents, Network: model.Fifo}, ""},
	} {
		if _, text := walk.FindFix(broken, &c.fixed, nil, path); text != c.want {
			t.Errorf("%s: the fix is %q, want %q", c.name, text, c.want)
		}
	}
}

// attentive is an acceptor that is told of broken connections.
type attentive struct{ acceptor }

func (attentive) Disconnected(p promise, _ model.Break) (promise, []model.Message[proposal]) {
	return p, nil
}

func TestAFixThatNoticesABreak(t *testing.T) {
	system := func(first model.Node) *model.System {
		return &model.System{Agents: []model.Node{first, model.Of(acceptor{})}, Network: model.TCP, Crash: []model.ID{2}}
	}
	deaf, told := system(model.Of(acceptor{})), system(model.Of(attentive{}))
	path := stepsOf("Crash 2")
	if _, text := walk.FindFix(deaf, told, nil, path); text != "agent 1 will notice the break" {
		t.Errorf("the mark of a new method is %q", text)
	}
	if _, text := walk.FindFix(told, deaf, nil, path); text != "agent 1 will not notice the break" {
		t.Errorf("the mark of a removed method is %q", text)
	}
}
