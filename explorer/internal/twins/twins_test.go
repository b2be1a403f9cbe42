package twins_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// The tests of package explorer cover the settings of proofs and their caveats. These cover what twins do with the failing path.

type word string

func (w word) Kind() string { return string(w) }

type messages = []model.Message[word]

// candidate asks the voters at the start, and tells the first of them when it has a quorum. Its state is the number of its votes.
type candidate struct{ quorum int }

func (candidate) Fresh(_ model.ID, all []model.ID, _ int) (int, messages) {
	return 0, model.ToAll[word](all[2:], "ask")
}

func (c candidate) Receive(votes int, _ model.Message[word]) (int, messages) {
	if votes+1 == c.quorum {
		return c.quorum, messages{{To: 3, Body: "lead"}}
	}
	return min(votes+1, c.quorum), nil
}

type voter struct{}

func (voter) Fresh(model.ID, []model.ID, int) (model.ID, messages) { return 0, nil }

func (voter) Receive(choice model.ID, m model.Message[word]) (model.ID, messages) {
	if m.Body != "ask" || choice != 0 {
		return choice, nil
	}
	return m.From, messages{{To: m.From, Body: "vote"}}
}

func failIf(isBad bool) error {
	if isBad {
		return errors.New("it is bad")
	}
	return nil
}

func election(voters, quorum int) explorer.Twin {
	agents := slices.Concat(slices.Repeat([]model.Node{model.Of(candidate{quorum})}, 2), slices.Repeat([]model.Node{model.Of(voter{})}, voters))
	oneLeader := model.EachPair("one leader", func(_ model.ID, a int, _ model.ID, b int) error { return failIf(a == quorum && b == quorum) })
	return explorer.Twin{System: model.System{Agents: agents, Properties: []model.Property{oneLeader}}}
}

func explore(t *testing.T, broken, fixed explorer.Twin) *explorer.TwinsReport {
	t.Helper()
	r, err := explorer.ExploreTwins(t.Context(), broken, fixed, explorer.Options{Effort: 1})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func hasLostActivity(r *explorer.TwinsReport) bool {
	return slices.ContainsFunc(r.Fixed.Caveats, func(c explorer.Caveat) bool { return c.Kind == explorer.CaveatLostActivity })
}

func says(r *explorer.TwinsReport, text string) bool {
	return slices.ContainsFunc(r.Fixed.Caveats, func(c explorer.Caveat) bool { return strings.Contains(c.Text, text) })
}

func TestALossIsCertainAfterACompleteSearch(t *testing.T) {
	if r := explore(t, election(2, 1), election(2, 3)); !says(r, "only the broken twin has a message") {
		t.Errorf("the caveats are %v", r.Fixed.Caveats)
	}
}

func TestTheExpectedPropertyDirectsTheSearch(t *testing.T) {
	twin := func(quorum int) explorer.Twin {
		twin := election(2, quorum)
		early := model.EachAgent("a majority", func(_ model.ID, votes int) error { return failIf(votes == quorum && votes < 2) })
		twin.System.Properties = append(twin.System.Properties, early)
		return twin
	}
	for expected, want := range map[string]string{"": "a majority", "one leader": "one leader", "a misspelt name": "a majority"} {
		broken := twin(1)
		broken.Property = expected
		if r := explore(t, broken, twin(2)); r.Broken.Violation.Property != want || r.Proof == nil {
			t.Errorf("expecting %q: %q is violated, and the proof is %+v", expected, r.Broken.Violation.Property, r.Proof)
		}
	}
}

// With ten voters, no short search of the broken twin gets as far as a leader. Only its failing path does.
func TestWhatTheFailingPathDoesCounts(t *testing.T) {
	longtest.Require(t)
	for quorum, electsNobody := range map[int]bool{6: false, 11: true} {
		if r := explore(t, election(10, 5), election(10, quorum)); r.Proof == nil || hasLostActivity(r) != electsNobody {
			t.Errorf("a quorum of %d: the proof is %+v, with the caveats %v", quorum, r.Proof, r.Fixed.Caveats)
		}
	}
}

// filer writes a header and a body to its disk in one step.
type (
	files struct{ Header, Body bool }
	filer struct{}

	// writer also tells what the disk can contain in between.
	writer struct {
		filer
		between []files
	}
)

func (filer) Fresh(model.ID, []model.ID, int) (files, messages) {
	return files{}, messages{{To: 1, Body: "save"}}
}

func (filer) Receive(files, model.Message[word]) (files, messages)               { return files{true, true}, nil }
func (filer) Persist(f files) files                                              { return f }
func (filer) Restart(_ model.ID, _ []model.ID, _ int, f files) (files, messages) { return f, nil }
func (w writer) Writes(_, _ files) []files                                       { return w.between }

func TestAFixThatLosesTheFaultOfThePath(t *testing.T) {
	twin := func(node model.Node) explorer.Twin {
		isWhole := model.EachAgent("no header without a body", func(_ model.ID, f files) error { return failIf(f.Header && !f.Body) })
		return explorer.Twin{System: model.System{
			Agents: []model.Node{node}, Restart: []model.ID{1}, Budgets: map[model.Budget]int{model.Restarts: 1}, Properties: []model.Property{isWhole},
		}}
	}
	broken := twin(model.Of(writer{between: []files{{Header: true}}}))
	if r := explore(t, broken, twin(model.Of(filer{}))); !hasLostActivity(r) {
		t.Errorf("without the method Writes, the caveats are %v", r.Fixed.Caveats)
	}
	if r := explore(t, broken, twin(model.Of(writer{between: []files{{Body: true}}}))); r.Proof == nil || r.Fixed.Caveats != nil {
		t.Errorf("with the body first, the proof is %+v, with the caveats %v", r.Proof, r.Fixed.Caveats)
	}
}

// anonymous is a word whose sender nobody reads.
type anonymous struct{ word }

func (anonymous) HidesSender() {}

// lock tells agent 1 when it has got a number of words in the right order.
type lock struct{ length int }

func (lock) Fresh(model.ID, []model.ID, int) (int, []model.Message[any]) { return 0, nil }

func (l lock) Receive(right int, m model.Message[any]) (int, []model.Message[any]) {
	switch {
	case right == l.length:
		return right, []model.Message[any]{{To: 1, Body: anonymous{"open"}}}
	case m.Body == right%4:
		return right + 1, nil
	}
	return 0, nil
}

// dial sends the words of a lock, and bystander only multiplies the states.
type (
	dial      struct{}
	bystander struct{}
)

func (dial) Fresh(model.ID, []model.ID, int) (int, []model.Message[any]) {
	return 0, []model.Message[any]{{To: 2, Body: 0}, {To: 2, Body: 1}, {To: 2, Body: 2}, {To: 2, Body: 3}}
}

func (dial) Receive(n int, _ model.Message[any]) (int, []model.Message[any]) { return n, nil }

func (bystander) Fresh(self model.ID, _ []model.ID, _ int) (uint8, []model.Message[any]) {
	return 0, []model.Message[any]{{To: self, Body: 0}}
}

func (bystander) Receive(n uint8, _ model.Message[any]) (uint8, []model.Message[any]) {
	return (n + 1) % 8, nil
}

// locked returns a twin whose bug is a short lock.
func locked(length int, network model.Network) explorer.Twin {
	bystanders := slices.Repeat([]model.Node{model.Of(bystander{})}, 24)
	isLong := model.EachAgent("a long lock", func(_ model.ID, right int) error { return failIf(right == length && length < 2) })
	return explorer.Twin{System: model.System{
		Agents: append([]model.Node{model.Of(dial{}), model.Of(lock{length})}, bystanders...), Network: network,
		Cuts: []model.Cut{{From: []model.ID{1}, To: []model.ID{2}}}, Budgets: map[model.Budget]int{model.Partitions: 1},
		Properties: []model.Property{isLong},
	}}
}

// Only with partitions does a set tell the senders of anonymous messages apart, and a proof leaves
// the partitions out. The answer of the long lock is too deep and too rare for any other search.
func TestAProofThatForgetsSendersLosesNoActivity(t *testing.T) {
	longtest.Require(t)
	if r := explore(t, locked(1, model.Set), locked(30, model.Set)); r.Proof == nil || hasLostActivity(r) {
		t.Errorf("the proof is %+v, with the caveats %v", r.Proof, r.Fixed.Caveats)
	}
}

// On a bag, the long lock never answers. But it does in the proof, and no other search ends.
func TestALossIsOnlySeenInASample(t *testing.T) {
	longtest.Require(t)
	if r := explore(t, locked(1, model.Bag), locked(30, model.Bag)); !says(r, "only the broken twin has a message") || !says(r, "as far as the searches went") {
		t.Errorf("the caveats are %v", r.Fixed.Caveats)
	}
}
