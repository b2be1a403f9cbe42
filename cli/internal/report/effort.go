package report

import (
	"fmt"
	"math"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

func writeStall(p *terminal.Page, s explorer.Stall, sys *model.System) {
	before, after := wording.Stall(s)
	p.Line("")
	p.Wrap(before, 0)
	p.Line("")
	if len(s.Path) > 0 {
		writePath(p, &explorer.Violation{Moves: len(s.Path), Path: s.Path, Start: s.Start}, sys)
	}
	for _, text := range after {
		p.Wrap(text, 0)
	}
}

func percent(share float64) string { return fmt.Sprintf("%.0f%%", math.Round(100*share)) }
