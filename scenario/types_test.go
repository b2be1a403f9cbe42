package scenario

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// salute sends one message to the other of two agents, and handles its own with a function.
type salute[S, M any] struct {
	first  S
	handle func(S) (S, []model.Message[M])
}

func (g salute[S, M]) Fresh(self model.ID, _ []model.ID, _ int) (S, []model.Message[M]) {
	return g.first, []model.Message[M]{{To: 3 - self}}
}

func (g salute[S, M]) Receive(s S, _ model.Message[M]) (S, []model.Message[M]) { return g.handle(s) }

// paying returns two agents on a network that repeats their messages.
func paying[S, M any](g salute[S, M], sum func(S) int) explorer.Twin {
	once := model.EachAgent("paid once", func(_ model.ID, s S) error {
		if sum(s) > 1 {
			return errors.New("it is paid twice")
		}
		return nil
	})
	return explorer.Twin{System: model.System{
		Agents:     []model.Node{model.Of(g), model.Of(g)},
		Network:    model.Set,
		Properties: []model.Property{once},
	}}
}

func TestAFixMayChangeTheTypesOfStatesAndMessages(t *testing.T) {
	type account struct{ Sum int }
	type payment struct{ ID string }
	broken := salute[int, int]{handle: func(n int) (int, []model.Message[int]) { return min(n+1, 2), nil }}
	fixed := salute[account, payment]{handle: func(account) (account, []model.Message[payment]) { return account{1}, nil }}
	pair := Twins{
		Broken:    paying(broken, func(n int) int { return n }),
		Fixed:     paying(fixed, func(a account) int { return a.Sum }),
		MustProve: true,
		Accept:    []explorer.Caveat{{Kind: explorer.CaveatLostActivity}}, // the messages of the former type
	}
	wantFailure(t, "other types", checkTwins(t.Context(), t, pair, time.Minute), "")
}

// The error has the state before its cause, and must not lose the cause if it is shortened.
func TestAnErrorMatchesItsCauseAfterALongState(t *testing.T) {
	scribe := model.Named("scribe", model.Of(salute[string, int]{
		first:  strings.Repeat("entry ", 40),
		handle: func(s string) (string, []model.Message[int]) { return s, []model.Message[int]{{Body: 7}} },
	}))
	sys := model.System{Agents: []model.Node{scribe, scribe}}
	for _, text := range []string{"Receive of scribe", "to 0: set To to the receiver's ID"} {
		wantFailure(t, text, check(t.Context(), t, Case{System: sys, Want: Want{Error: text}}, 0), "")
	}
}
