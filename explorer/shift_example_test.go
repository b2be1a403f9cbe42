package explorer_test

import (
	"context"
	"fmt"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// ballot is a message of Paxos with one acceptor, agent 3.
type ballot struct {
	Type   string // Prepare, Promise, Accept, Reject or Chosen
	Number model.Counter
}

func (b ballot) Kind() string { return b.Type }

type proposal struct {
	Number model.Counter
	Phase  string // empty while it waits; active or chosen
}

// dueller is a proposer. If it is patient, it waits for its timer after a rejection. Otherwise, it tries again at once.
type dueller struct{ isPatient bool }

func (p proposal) begin() (proposal, []model.Message[ballot]) {
	return proposal{p.Number + 1, "active"}, send(3, ballot{"Prepare", p.Number + 1})
}

func (dueller) Fresh(model.ID, []model.ID, int) (proposal, []model.Message[ballot]) {
	return proposal{}.begin()
}

func (d dueller) Receive(p proposal, m model.Message[ballot]) (proposal, []model.Message[ballot]) {
	switch b := m.Body; {
	case b.Number < p.Number:
	case b.Type == "Chosen":
		return proposal{b.Number, "chosen"}, nil
	case p.Phase != "active":
	case b.Type == "Promise":
		return p, send(3, ballot{"Accept", b.Number})
	case d.isPatient:
		return proposal{Number: b.Number}, nil
	default:
		return proposal{Number: b.Number}.begin()
	}
	return p, nil
}

// Actions tries again, also for the next value after one was chosen.
func (dueller) Actions() []model.Action[proposal, ballot] {
	return []model.Action[proposal, ballot]{{Name: "propose", Kind: model.Timer, Fair: true, Do: func(p proposal) (proposal, []model.Message[ballot], bool) {
		next, sent := p.begin()
		return next, sent, p.Phase != "active"
	}}}
}

type acceptor struct{}

func (acceptor) Fresh(model.ID, []model.ID, int) (model.Counter, []model.Message[ballot]) {
	return 0, nil
}

func (acceptor) Receive(promised model.Counter, m model.Message[ballot]) (model.Counter, []model.Message[ballot]) {
	switch b := m.Body; {
	case b.Type == "Prepare" && b.Number > promised:
		return b.Number, send(m.From, ballot{"Promise", b.Number})
	case b.Type == "Accept" && b.Number == promised:
		return promised, append(send(1, ballot{"Chosen", promised}), send(2, ballot{"Chosen", promised})...)
	}
	return promised, send(m.From, ballot{"Reject", promised})
}

func duel(isPatient bool) model.System {
	proposer := model.Of(dueller{isPatient})
	isChosen := func(v model.View) bool { return model.StateOf[proposal](v, 1).Phase == "chosen" }
	return model.System{
		Agents:     []model.Node{proposer, proposer, model.Of(acceptor{})},
		TimersLast: true,
		Properties: []model.Property{model.AlwaysEventually("a value is chosen", isChosen)},
	}
}

// The ballots of Paxos grow for ever. Two proposers can outbid each other without end, unless they wait.
func ExampleOptions_shift() {
	for _, isPatient := range []bool{false, true} {
		r, err := explorer.Explore(context.Background(), duel(isPatient), explorer.Options{Shift: true})
		if err != nil {
			panic(err)
		}
		if r.Violation != nil {
			fmt.Println(r.Verdict, "-", r.Violation.Reason)
		} else {
			fmt.Println(r.Verdict, "- assuming that", r.Assumptions[1])
		}
	}
	// Output:
	// violated - it is due after move 3, but never happens: moves 4 to 11 can repeat for ever with counters that grow by 2 each time, although no message is delayed for ever
	// holds - assuming that larger counters behave like those that were checked
}
