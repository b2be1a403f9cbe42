package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// subject is the kind of thing that was checked. It has all that the outputs say differently of agents and of a service.
type subject interface {
	describe(sys *model.System) string
	writePath(p *terminal.Page, v *explorer.Violation, sys *model.System)
	reason(r *explorer.Report) string     // of the violation, in one line
	deliveries(r *explorer.Report) string // the note on the transitions
	diagram(r *explorer.Report) *explorer.Diagram

	// isUnlisted reports whether a rule is violated that the report does not list as a property, other than NoPanic.
	isUnlisted(r *explorer.Report) bool

	// locate calls add for each step of a path, and returns the position of its result.
	locate(s *sourceMap, path []trace.Step, add func(at position, text string)) position

	// root returns the folder to which positions are relative outside of a Git repository, given the working directory.
	root(here string) string
}

func subjectOf(sys *model.System) subject {
	if servicetest.Of(sys) != nil {
		return service{}
	}
	return agents{}
}

// subjectIn is subjectOf for a report without its system.
func subjectIn(r *explorer.Report) subject {
	if servicetest.IsSetting(r.Setting) {
		return service{}
	}
	return agents{}
}

// Diagram returns the diagram of a report, for drawing.
func Diagram(r *explorer.Report) *explorer.Diagram { return subjectIn(r).diagram(r) }

// agents is the subject for a system of agents.
type agents struct{}

func (agents) writePath(p *terminal.Page, v *explorer.Violation, sys *model.System) {
	writeRun(p, v, sys)
}

func (agents) reason(r *explorer.Report) string {
	return wording.Length(r.Violation) + ": " + printable.FirstLine(r.Violation.Reason) + timeoutText(r)
}

func (agents) deliveries(r *explorer.Report) string {
	if r.HandlerCalls == 1 {
		return "from 1 distinct delivery"
	}
	return "from " + grouped(r.HandlerCalls) + " distinct deliveries"
}

func (agents) diagram(r *explorer.Report) *explorer.Diagram { return r.Diagram }

func (agents) isUnlisted(*explorer.Report) bool { return false }

func (agents) locate(s *sourceMap, path []trace.Step, add func(position, string)) position {
	for _, step := range path {
		add(s.handler(step), step.Text()+"  "+step.State)
	}
	return s.lastHandler(path)
}

func (agents) root(here string) string { return here }

// service is the subject for the test of a service. Its paths are stories, as in go test, so no text counts their moves.
type service struct{}

func (service) describe(sys *model.System) string {
	return sys.Name + ": a service with " + servicetest.FaultsText(sys.Params)
}

func (service) writePath(p *terminal.Page, v *explorer.Violation, sys *model.System) {
	story := servicetest.Of(sys).Tell(v.Path)
	p.Line("%s", strings.TrimSuffix(story.Text(), "\n"))
	if story.Command != "" {
		p.Line("\nTo run only this path:\n%s", story.Command)
	}
}

func (service) reason(r *explorer.Report) string { return printable.FirstLine(r.Violation.Reason) }

func (service) deliveries(*explorer.Report) string { return "" }

func (service) diagram(r *explorer.Report) *explorer.Diagram {
	d := *r.Diagram
	d.Edges = slices.Clone(d.Edges)
	for i, e := range d.Edges {
		d.Edges[i].Label = servicetest.MoveName(e.Label)
	}
	d.Path = slices.Clone(d.Path)
	for i, m := range d.Path {
		d.Path[i].Label = servicetest.MoveName(m.Label)
	}
	return &d
}

func (service) isUnlisted(r *explorer.Report) bool {
	v := r.Violation
	return v != nil && v.Property != NoPanic && !slices.ContainsFunc(r.Properties, func(p explorer.PropertyReport) bool { return p.Name == v.Property })
}

func (service) locate(s *sourceMap, path []trace.Step, add func(position, string)) position {
	test := servicetest.Of(s.sys)
	last := position{s.relative(test.Site().File), test.Site().Line}
	for _, step := range test.Tell(path).Steps {
		var at position
		if len(step.Stack) > 0 {
			at = position{s.relative(step.Stack[0].File), step.Stack[0].Line}
			last = at
		}
		add(at, step.Who+"  "+step.What)
	}
	return last
}

// root is that of the module, because a test runs in the folder of its package.
func (service) root(here string) string { return cmp.Or(folderWith(here, "go.mod"), here) }
