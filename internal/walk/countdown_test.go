package walk_test

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// watcher sends itself two jobs, of which the first restarts its countdown.
type watcher struct{}

type watch struct{ Silence model.Countdown }

func (watcher) Fresh(model.ID, []model.ID, int) (w watch, sent []model.Message[job]) {
	w.Silence.Start()
	return w, []model.Message[job]{{To: 1, Body: job{1}}, {To: 1, Body: job{2}}}
}

func (watcher) Receive(w watch, m model.Message[job]) (watch, []model.Message[job]) {
	if m.Body.Number == 1 {
		w.Silence.Start()
	}
	return w, nil
}

func (watcher) Actions() []model.Action[watch, job] {
	return []model.Action[watch, job]{model.Expiry[watch, job]("suspect", 2, func(w *watch) *model.Countdown { return &w.Silence }, nil)}
}

func TestADeliveryThatRestartsACountdownIsNotIgnored(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(watcher{})}}
	path := []trace.Step{{Label: "{job;1->1}", Body: "job{Number: 1}"}, {Label: "{job;1->1}", Body: "job{Number: 2}"}}
	var got []string
	for _, l := range along(&sys, path, "").Steps {
		got = append(got, l.Changes...)
	}
	if want := []string{`restarts the countdown for "suspect"`, "is ignored"}; !slices.Equal(got, want) {
		t.Errorf("the changes are %q, want %q", got, want)
	}
}
