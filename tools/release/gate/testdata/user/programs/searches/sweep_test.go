package searches

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

type word = model.Message[string]

type coordinator struct {
	Votes    model.IDSet
	Decision string
}

type manager struct{ Phase string }

// commit is two-phase commit, whose coordinator asks again until it decides. A manager calls impossible if it must commit what it has
// not prepared. That happens on no network.
func commit(managers int, impossible func(...any)) model.System {
	toAll := func(body string) []word { return model.ToOthers(1, model.IDs(managers+1), body) }
	first := agent[coordinator, string]{
		receive: func(s coordinator, m word) (coordinator, []word) {
			switch {
			case s.Decision != "":
				return s, nil
			case m.Body == "no":
				return coordinator{Decision: "abort"}, toAll("abort")
			}
			s.Votes = s.Votes.With(m.From)
			if len(s.Votes) == managers {
				return coordinator{Decision: "commit"}, toAll("commit")
			}
			return s, nil
		},
		actions: []model.Action[coordinator, string]{{Name: "ask", Kind: model.Timer, Do: func(s coordinator) (coordinator, []word, bool) {
			return s, toAll("prepare"), s.Decision == ""
		}}},
	}
	other := agent[manager, string]{
		receive: func(s manager, m word) (manager, []word) {
			isPrepared := s.Phase == "prepared" || s.Phase == "commit"
			switch {
			case m.Body == "commit" && !isPrepared:
				impossible("a commit in the phase ", s.Phase)
			case m.Body != "prepare":
				return manager{m.Body}, nil
			case s.Phase == "abort":
				return s, []word{{To: 1, Body: "no"}}
			case s.Phase != "commit":
				return manager{"prepared"}, []word{{To: 1, Body: "yes"}}
			}
			return s, nil
		},
		actions: []model.Action[manager, string]{{Name: "give up", Do: func(s manager) (manager, []word, bool) {
			return manager{"abort"}, nil, s.Phase == ""
		}}},
	}
	return model.System{
		Agents: append([]model.Node{model.Of(first)}, slices.Repeat([]model.Node{model.Of(other)}, managers)...),
		Properties: []model.Property{model.EachPair("atomic", func(_ model.ID, a manager, _ model.ID, b manager) error {
			if a.Phase == "commit" && b.Phase == "abort" {
				return errors.New("they disagree")
			}
			return nil
		})},
	}
}

// The messages pile up, so the search goes on as an effort. MaxStates is only a guard.
func TestEndlessWithALimit(t *testing.T) {
	sys := commit(12, func(args ...any) { panic(fmt.Sprint(args...)) })
	run(t, sys, explorer.Options{IfEndless: explorer.TrySet, MaxStates: 3_000_000}, holds)
}
