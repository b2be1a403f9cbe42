package searches

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type chunk struct {
	Kind string // open, option, ready, data or end
	N    int
}

type packet = model.Message[chunk]

type file struct{ Opened, Chunks int }

// uploads has pairs of agents on fifo. After a handshake of twelve rounds, one sends chunks, and then their number. The other calls
// impossible if that number is wrong, which no queue allows.
func uploads(pairs, chunks int, impossible func(...any)) model.System {
	sender := agent[int, chunk]{
		fresh: func(self model.ID, _ []model.ID) (int, []packet) {
			return 0, []packet{{To: self + 1, Body: chunk{Kind: "open"}}}
		},
		receive: func(_ int, m packet) (int, []packet) {
			if m.Body.N < 11 {
				return 0, []packet{{To: m.From, Body: chunk{"option", m.Body.N + 1}}}
			}
			var sent []packet
			for n := range chunks {
				sent = append(sent, packet{To: m.From, Body: chunk{"data", n}})
			}
			return 1, append(sent, packet{To: m.From, Body: chunk{"end", chunks}})
		},
	}
	receiver := agent[file, chunk]{receive: func(s file, m packet) (file, []packet) {
		switch m.Body.Kind {
		case "open":
			s.Opened++
			return s, []packet{{To: m.From, Body: chunk{Kind: "ready"}}}
		case "option":
			return s, []packet{{To: m.From, Body: chunk{"ready", m.Body.N}}}
		case "data":
			s.Chunks++
		case "end":
			if s.Chunks != m.Body.N {
				impossible("a file has ", s.Chunks, " of ", m.Body.N, " chunks")
			}
		}
		return s, nil
	}}
	return model.System{
		Agents: slices.Repeat([]model.Node{model.Of(sender), model.Of(receiver)}, pairs), Network: model.Fifo,
		Properties: []model.Property{model.EachAgent("opened once", func(_ model.ID, s file) error {
			if s.Opened > 1 {
				return errors.New("it is opened twice")
			}
			return nil
		})},
	}
}

// An effort on fifo also calls the handler at a gap. The case states the count of the complete search.
func TestPanicAtAGap(t *testing.T) {
	sys := uploads(4, 6, func(args ...any) { panic(fmt.Sprint(args...)) })
	run(t, sys, explorer.Options{Effort: 2, NoReduction: true}, scenario.Want{Verdict: explorer.Holds, Strict: true, States: 1 << 20})
}

func atMost(limit int) model.Property {
	return model.EachAgent("bounded", func(_ model.ID, s int) error {
		if s > limit {
			return fmt.Errorf("%d is too much", s)
		}
		return nil
	})
}

type request interface{ Kind() string }

type put struct{ Key string }

func (p put) Kind() string { return "Put" }

type get struct{ Key string }

func (g get) Kind() string { return "Get" }

// System.Bodies has nil pointers, whose method Kind panics. Only a coverage report used to read them.
func TestBodiesThatAreNil(t *testing.T) {
	a := agent[int, request]{
		fresh: func(self model.ID, _ []model.ID) (int, []model.Message[request]) {
			return 0, []model.Message[request]{{To: 3 - self, Body: put{"a"}}}
		},
		receive: func(s int, _ model.Message[request]) (int, []model.Message[request]) { return s + 1, nil },
	}
	sys := model.System{Agents: []model.Node{model.Of(a), model.Of(a)}, Bodies: []any{(*put)(nil), (*get)(nil)}, Properties: []model.Property{atMost(1)}}
	run(t, sys, explorer.Options{}, scenario.Want{Verdict: explorer.Holds, Strict: true})
}

// A search with Progress ends with an error, because a handler hangs.
func TestProgressWithAHangingHandler(t *testing.T) {
	release := make(chan struct{})
	a := agent[int, int]{
		fresh: func(self model.ID, _ []model.ID) (int, []number) { return 0, []number{{To: self}} },
		receive: func(s int, _ number) (int, []number) {
			<-release
			return s, nil
		},
	}
	sys := model.System{Agents: []model.Node{model.Of(a)}, Properties: []model.Property{atMost(1)}}
	_, err := explorer.Explore(context.Background(), sys, explorer.Options{HandlerTime: 1500 * time.Millisecond, Progress: func(explorer.Progress) {}})
	close(release)
	time.Sleep(1500 * time.Millisecond)
	if err == nil {
		t.Error("there is no error")
	}
}

// The fix changes the types of the state and of the messages.
func TestTwinsWithOtherTypes(t *testing.T) {
	type seen struct {
		Sum int
		IDs map[string]bool
	}
	type payment struct{ ID string }
	broken := agent[int, int]{
		fresh:   func(self model.ID, _ []model.ID) (int, []number) { return 0, []number{{To: 3 - self}} },
		receive: func(s int, _ number) (int, []number) { return min(s+1, 2), nil },
	}
	fixed := agent[seen, payment]{
		fresh: func(self model.ID, _ []model.ID) (seen, []model.Message[payment]) {
			return seen{}, []model.Message[payment]{{To: 3 - self, Body: payment{"a"}}}
		},
		receive: func(s seen, m model.Message[payment]) (seen, []model.Message[payment]) {
			if s.IDs[m.Body.ID] {
				return s, nil
			}
			return seen{s.Sum + 1, map[string]bool{m.Body.ID: true}}, nil
		},
	}
	once := model.EachAgent("bounded", func(id model.ID, s seen) error {
		if s.Sum > 1 {
			return errors.New("it is paid twice")
		}
		return nil
	})
	twin := func(n model.Node, p model.Property) explorer.Twin {
		return explorer.Twin{System: model.System{Agents: []model.Node{n, n}, Network: model.Set, Properties: []model.Property{p}}}
	}
	scenario.RunTwins(t, []scenario.Twins{{Name: "pair", Broken: twin(model.Of(broken), atMost(1)), Fixed: twin(model.Of(fixed), once), MustProve: true}})
}
