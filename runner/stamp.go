package runner

import (
	"math/rand/v2"

	"github.com/caulk-go/caulk/runner/internal/continuity"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

type stamp = continuity.Stamp

func positionOf(p tracelog.Point) continuity.Position {
	return continuity.Position{Incarnation: p.Incarnation, Seq: p.Seq}
}

// randomID returns a positive number that a decoder accepts.
func randomID() int { return 1 + rand.IntN(wire.MaxNumber) }
