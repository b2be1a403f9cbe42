package walk

import (
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Drawer is the only agent of a system, if it stands for several participants.
type Drawer interface {
	Draw(path []trace.Step) Drawing
}

// Drawing is a path with a lifeline for each participant. Lifelines are numbered from 1, like agents.
type Drawing struct {
	Lifelines []string
	Events    []Event // one for each move
	Arrows    []Arrow
}

// Event is a move on a lifeline.
type Event struct {
	Lifeline model.ID
	Text     string
	Fault    bool
	Restarts bool
}
