package web

import (
	"cmp"
	"context"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/internal/show/steps"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/model"
)

// subject is the kind of thing that the page shows. It has all that differs between agents and a service.
type subject interface {
	findViolation(ctx context.Context, sys model.System) (*explorer.Report, error)

	// conditions continues the sentence that says that a search has found no violation.
	conditions(r *explorer.Report) string

	// addPath completes the answer for a position with the picture of its path.
	addPath(a *stateAnswer, p *position, told *story.Story)
	moveText(l story.Step) string

	html(ctx context.Context, c Config, sys *model.System, r *explorer.Report, verdict, text string) ([]byte, error)
}

func subjectOf(sys *model.System) subject {
	if s := servicetest.Of(sys); s != nil {
		return serviceSubject{s}
	}
	return agentsSubject{}
}

type agentsSubject struct{}

func (agentsSubject) findViolation(ctx context.Context, sys model.System) (*explorer.Report, error) {
	return search(ctx, sys, explorer.Options{})
}

func (agentsSubject) conditions(r *explorer.Report) string {
	text := caveats.Count(r.Caveats) + caveats.Assuming(r) + "; " + r.Allowed()
	if r.NeverHappened != "" {
		text += "; " + r.NeverHappened
	}
	if len(r.Caveats) > 0 {
		text += ". " + strings.Join(caveats.Lines(r.Caveats), " ")
	}
	return text
}

func (agentsSubject) addPath(a *stateAnswer, p *position, told *story.Story) {
	a.Sequence = p.sequence(told, a.Wrong)
	if n := len(p.Made); n > 0 {
		a.Handler = source.HandlerOf(&p.sys, p.Made[n-1].Move)
	}
}

func (agentsSubject) moveText(l story.Step) string { return l.Who + ": " + l.What }

// serviceSubject shows the violations and the stories that go test shows.
type serviceSubject struct{ servicetest.Service }

func (s serviceSubject) findViolation(ctx context.Context, _ model.System) (*explorer.Report, error) {
	r, err := s.Explore(ctx, explorer.Options{MaxStates: maxStates, MaxTime: maxTime / 2})
	return r, cmp.Or(err, ctx.Err())
}

func (serviceSubject) conditions(r *explorer.Report) string {
	return strings.Join(append([]string{", with " + servicetest.FaultsText(r.Params)}, r.Notes...), "; ")
}

func (s serviceSubject) addPath(a *stateAnswer, p *position, _ *story.Story) {
	a.Title = p.sys.Name
	a.Story = viewer.NewStory(s.Tell(p.Steps()), strings.Join(a.Wrong, "; "))
	a.Sequence = a.Story.Sequence
}

// moveText needs no agent, because the move names its job.
func (serviceSubject) moveText(l story.Step) string { return l.What }

func (s serviceSubject) html(_ context.Context, _ Config, sys *model.System, r *explorer.Report, verdict, text string) ([]byte, error) {
	var told *steps.Story
	if r.Violation != nil {
		told = s.Tell(r.Violation.Path)
	}
	return viewer.StoryHTML(sys.Name, verdict, told, text)
}
