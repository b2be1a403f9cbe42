package rounds

import (
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// paths were written by hand, so that no search has chosen the mistakes. Their steps are separated by semicolons or lines:
//
//	timeout 123        agents 1, 2 and 3 time out
//	Vote 4 12 345      the votes of round 4 from agents 1 and 2 arrive at agents 3, 4 and 5
//	all 4 123          all messages of round 4 among agents 1, 2 and 3 arrive
var paths = map[Mistake]string{
	// Two branches take turns, because each certificate forms one view late.
	AnyThreeChain: `Propose 1 1 1234; timeout 1234; Timeout 1 1234 1234
		Propose 2 2 1234; Vote 1 1234 2; timeout 1234; Timeout 2 2 1234; Timeout 2 134 1234
		Propose 3 3 1234; Vote 2 1234 3; timeout 1234; Timeout 3 3 1234; Timeout 3 124 1234
		Propose 4 4 1234; Vote 3 1234 4; timeout 1234; Timeout 4 4 1234; Timeout 4 123 1234
		Propose 5 1 1234; Vote 4 1234 1; Vote 5 1234 2; Propose 6 2 2
		timeout 134; Timeout 5 134 134; timeout 134; Timeout 6 134 134; all 7 134; Propose 8 4 4`,
	QuorumOfTwo: `timeout 35; Timeout 1 35 35; timeout 35; Timeout 2 35 12345
		Propose 3 3 12; Vote 3 12 4; all 4 124; all 5 124; Propose 6 2 2
		timeout 35; Timeout 3 35 35; timeout 35; Timeout 4 35 35; timeout 35; Timeout 5 35 35; timeout 35; Timeout 6 35 35
		Propose 7 3 35; Vote 7 35 4; Propose 8 4 35; Vote 8 35 5; Propose 9 5 35; Vote 9 35 2; Propose 10 2 3`,

	OldestCertificate: `PrePrepare 1 1 123; Prepare 1 123 1
		timeout 2345; ViewChange 2 2345 2345; PrePrepare 2 2 2345; Prepare 2 2345 2345; Commit 2 2345 2
		timeout 234; ViewChange 3 24 1; ViewChange 3 1 3; all 3 1234`,
	ForgetsCertificate:    `all 1 123; timeout 1234; ViewChange 2 123 1234; PrePrepare 2 2 1234; timeout 1234; all 3 1234`,
	TwoViewChanges:        `all 1 123; timeout 45; ViewChange 2 45 2; all 2 245`,
	PreparesWhileChanging: `PrePrepare 1 1 123; timeout 1234; all 1 123; all 2 1234`,
	TwoPrepares:           `PrePrepare 1 5 45; Prepare 1 45 4; all 1 123; timeout 1234; ViewChange 2 4 2; all 2 1234`,

	TwoEpochs: overtaken,
	AnyEpochs: overtaken,
	FinalizesTip: `all 1 1234; timeout 1234; Propose 2 2 1234; Vote 2 1234 2
		timeout 134; all 3 134; timeout 134; all 4 134; timeout 134; all 5 134`,
	ShorterChain: `all 1 1234; timeout 12345; all 2 123; timeout 12345; Propose 3 3 123; Vote 3 123 2
		timeout 345; all 4 345; timeout 345; all 5 345; timeout 345
		timeout 345; all 7 345; timeout 345; all 8 345; timeout 345; all 9 345`,
	LateProposal: `Propose 1 1 123; Vote 1 123 2; timeout 12345; Propose 2 2 25; timeout 134; all 3 134
		timeout 134; Propose 2 2 3; Vote 2 235 2; timeout 3; all 4 134; timeout 134; all 5 134`,
}

// In overtaken, only replica 4 learns that the first block is notarized, and builds on it when its turn comes.
const overtaken = `Propose 1 1 1234; Vote 1 1234 4; timeout 1234; all 2 123; timeout 1234; Propose 3 3 123; Vote 3 123 2
	timeout 134; all 4 134; timeout 134; all 5 134`

func TestEachMistakeIsReal(t *testing.T) {
	longtest.Require(t)
	for _, bug := range Bugs() {
		t.Run(string(bug.Mistake), func(t *testing.T) {
			if !forks(t, bug.Protocol(bug.Mistake), paths[bug.Mistake]) {
				t.Error("the path leads to no fork")
			}
			if forks(t, bug.Protocol(None), paths[bug.Mistake]) {
				t.Error("the path leads to a fork without the mistake")
			}
		})
	}
}

// forks makes those moves of a path that are possible, and reports whether a property fails after them.
func forks(t *testing.T, sys model.System, path string) bool {
	s, err := stepper.New(&sys, 0)
	if err != nil {
		t.Fatal(err)
	}
	now, err := s.Start()
	if err != nil {
		t.Fatal(err)
	}
	try := func(isWanted func(model.Move) bool) bool {
		choices, err := s.Moves(now)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range choices {
			if isWanted(c.Move) {
				now = c.Next
				return true
			}
		}
		return false
	}
	for step := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == ';' || r == '\n' }) {
		words := strings.Fields(step)
		if words[0] != "timeout" {
			for try(func(m model.Move) bool { return isDelivery(m, words) }) {
			}
			continue
		}
		for _, agent := range words[1] {
			try(func(m model.Move) bool { return m.Kind == model.Act && isAmong(m.To, string(agent)) })
		}
	}
	return len(s.Failures(now)) > 0
}

func isDelivery(m model.Move, words []string) bool {
	if m.Kind != model.Deliver {
		return false
	}
	kind, round, from, to := words[0], words[1], words[2], words[len(words)-1]
	hasKind := kind == "all" || kind == model.MessageKind(m.Body)
	hasRound := round == strconv.Itoa(int(reflect.ValueOf(m.Body).FieldByName("Round").Int()))
	return hasKind && hasRound && isAmong(m.From, from) && isAmong(m.To, to)
}

func isAmong(id model.ID, digits string) bool { return strings.Contains(digits, strconv.Itoa(int(id))) }
