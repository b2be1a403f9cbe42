package renamed

import (
	"errors"
	"slices"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

func TestProperty(t *testing.T) {
	sys := &model.System{Properties: []model.Property{{Name: "manager 12 learns the decision"}, {Name: "all values are processed"}, {Name: "all is done"}}}
	for name, want := range map[string]string{
		"manager 12 learns": "manager 12 learns the decision",
		"manager 1 learns":  "manager 1 learns",
		"all is done":       "all is done",
		"committed stays":   "committed stays",
	} {
		if got := Property(sys, name); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

// If something is renamed again, its row must follow.
func TestTablesNameWhatExists(t *testing.T) {
	var names []string
	for _, a := range algos.All() {
		sys, err := a.System(model.Config{})
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range sys.Properties {
			names = append(names, p.Name)
		}
	}
	for _, r := range properties() {
		if !slices.ContainsFunc(names, r.today.MatchString) {
			t.Errorf("no algorithm has the property %s", r.today)
		}
	}
	for family := range labels() {
		if _, err := model.FindAlgorithm(algos.All(), family); err != nil {
			t.Error(err)
		}
	}
}

func TestFormerLabels(t *testing.T) {
	for _, tt := range []struct {
		algo, today, former string
		want                bool
	}{
		{"mark4-forgets", "{Promise;3->1;n=1 -}", "{Promise;3->1;n=1}", true},
		{"mark4", "Drop {Accept;1->12;n=1 a $1}}", "Drop {Accept;1->12;n=1}", true},
		{"mark4", "Drop {Accept;1->2;n=1 x}", "{Accept;1->2;n=1}", false},
		{"mark4", "{Accept;1->2;n=11 x}", "{Accept;1->2;n=1}", false},
		{"mark6", "{Recovery;2->1}", "{Recover;2->1}", true},
		{"mark7", "{Chosen;2->1;s=0}", "{Missed;2->1;s=0}", true},
		{"paxosregister", "{Promise;2->1;n=12 -}", "{Prepared;2->1}", true},
		{"raft", "{VoteGranted;2->1;t=1}", "{Vote;2->1;t=1}", true},
		{"raft", "{VoteGranted;2->1;t=1}", "{Vote;3->1;t=1}", false},
		{"mine", "{VoteGranted;2->1;t=1}", "{Vote;2->1;t=1}", false},
	} {
		if got := wasLabel(&model.System{Name: tt.algo}, tt.today, tt.former); got != tt.want {
			t.Errorf("%s: was %s formerly %s: %t", tt.algo, tt.today, tt.former, got)
		}
	}
}

func TestFindTellsMessagesApartByTheirValues(t *testing.T) {
	sys := &model.System{Name: "mark4"}
	choices := []stepper.Choice{
		{Label: "{Accept;1->2;n=1 A:}", Body: `Accept{Ballot: 1, Value: "A:"}`},
		{Label: "{Accept;1->2;n=1 B:}", Body: `Accept{Ballot: 1, Value: "B:"}`},
	}
	if c, err := Find(sys, choices, "{Accept;1->2;n=1}", `Accept{N: 1, Value: "B:"}`); err != nil || c.Body != choices[1].Body {
		t.Errorf("with a body: %s, %v", c.Body, err)
	}
	if _, err := Find(sys, choices, "{Accept;1->2;n=1}", ""); !errors.As(err, new(*stepper.AmbiguousError)) {
		t.Errorf("without a body: %v", err)
	}
	if _, err := Find(sys, choices, "{Accept;1->2;n=2}", ""); !errors.Is(err, stepper.ErrNotPossible) {
		t.Errorf("another ballot: %v", err)
	}
}
