package hunt

import (
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
)

// ScriptOfMoves returns a finite path of a search.
func ScriptOfMoves(s *search.Search, moves []global.Move) Script {
	return Script{cues: cuesOf(s.Sys, moves)}
}
