// Package reported connects a report with what shows its violation, in the same way for the command line and for tests.
package reported

import (
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Story returns the story of a violation. If the violation has none yet, Story repeats the path, and stores the story in it.
func Story(sys *model.System, v *explorer.Violation) *story.Story {
	if s, err := story.Decode(v.Story); err == nil {
		return s
	}
	s := walk.Along(sys, v.Start, trace.Path{Steps: v.Path, Property: v.Property, LoopFrom: v.LoopFrom}, v.Reason)
	v.Story = s.Encode()
	return s
}

// Redrawn returns a diagram, which can be nil, with the path of a story. A search draws its path
// before it is known which move a fix changes.
func Redrawn(d *explorer.Diagram, s *story.Story) *explorer.Diagram {
	if d == nil {
		return nil
	}
	redrawn := *d
	redrawn.Figures = slices.Clone(d.Figures)
	for i, f := range d.Figures {
		if f.Name == figure.PathName {
			redrawn.Figures[i] = figure.OfPath(s)
			redrawn.Figures[i].Caption = f.Caption
		}
	}
	return &redrawn
}

// ShowsFix reports whether a violation has a story that marks the move which the fixed twin changes.
func ShowsFix(v *explorer.Violation) bool {
	s, err := story.Decode(v.Story)
	return err == nil && slices.ContainsFunc(s.Steps, func(step story.Step) bool { return step.Fix != "" })
}
