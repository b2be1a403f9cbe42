// Package reported connects a report with what shows its violation, in the same way for the command line and for tests.
package reported

import (
	"slices"

	"github.com/caulk-go/caulk/explorer"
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

// ShowsFix reports whether a violation has a story that marks the move which the fixed twin changes.
func ShowsFix(v *explorer.Violation) bool {
	s, err := story.Decode(v.Story)
	return err == nil && slices.ContainsFunc(s.Steps, func(step story.Step) bool { return step.Fix != "" })
}
