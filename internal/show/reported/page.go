package reported

import (
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/chart"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/show/viewer"
	"github.com/caulk-go/caulk/model"
)

// Page is the page of a path of agents, as --html and -artifacts write it.
type Page struct {
	Name    string       // of the test or the algorithm
	Verdict string       // in one sentence
	Report  string       // the whole result as text
	Command string       // repeats the search or the path; can be empty
	Story   *story.Story // nil: the page has only the report

	// System is where the source of the handlers comes from. It can be nil.
	System *model.System

	// Diagram is SVG of package graphviz, or empty. Graph is what it shows: path, roles or labels.
	Diagram, Graph string
}

// HTML returns the page as one file, which contains each step and each handler once.
func (p Page) HTML() ([]byte, error) {
	const longestName = 200 // the report has it in full
	if p.Story == nil {
		return viewer.StoryHTML(p.Name, p.verdict(), nil, p.Report)
	}
	sequence := ""
	if len(p.Story.Steps) > 0 {
		sequence = p.Sequence()
	}
	handlers, handlerOfStep := p.handlers()
	remarks := make([]string, len(p.Story.Steps))
	for i := range remarks {
		remarks[i] = p.Story.Remark(i)
	}
	return viewer.HTML("saved/pathfile.js", map[string]any{
		"name": printable.Line(printable.Shorten(p.Name, longestName)), "verdict": p.verdict(), "command": p.Command,
		"story": p.Story, "handlers": handlers, "handlerOfStep": handlerOfStep, "remarks": remarks,
		"sequence": sequence, "diagram": p.Diagram, "graph": p.Graph,
	}, p.Report)
}

func (p Page) verdict() string {
	const longest = 600
	return printable.Line(printable.ShortenClauses(p.Verdict, longest))
}

// Sequence returns the sequence diagram of the page as SVG.
func (p Page) Sequence() string {
	drawn := chart.Of(p.Story)
	drawn.End, drawn.Fine = p.verdict(), p.Story.End.Property == "" && p.Story.End.Reason == ""
	return drawn.SVG()
}

// handlers returns the functions that the steps call, and for each step, from 0, the index of its function. The first function is nil.
func (p Page) handlers() (all []*source.Function, ofStep []int) {
	all, ofStep = []*source.Function{nil}, make([]int, len(p.Story.Steps)+1)
	if p.System == nil {
		return all, ofStep
	}
	type call struct {
		agent        model.ID
		kind, action string
	}
	known := map[call]int{}
	for i, step := range p.Story.Steps {
		c := call{step.Agent, step.Kind, step.Action}
		if _, isKnown := known[c]; !isKnown {
			kind, _ := engine.Named(model.MoveKinds(), step.Kind)
			known[c] = len(all)
			all = append(all, source.HandlerOf(p.System, model.Move{Kind: kind, To: step.Agent, Action: step.Action}))
		}
		ofStep[i+1] = known[c]
	}
	return all, ofStep
}
