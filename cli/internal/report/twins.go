package report

import (
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/efforttext"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
)

// WriteTwins writes the verdict on a broken twin, the report of the fixed twin, and in the last line whether the bug is fixed.
func WriteTwins(p *terminal.Page, r *explorer.TwinsReport, broken, fixed *model.System, commands Commands) {
	p.Line("%s", p.Paint(terminal.Bold, describe(broken)))
	writeVerdict(p, r.Broken)
	if r.Fixed != nil {
		if r.Fixed.Effort != nil && r.Fixed.Effort.System != nil {
			fixed = r.Fixed.Effort.System
		}
		commands.List = commands.Explore(timeouts.Flags(fixed)...)
		p.Line("")
		WriteSearch(p, r.Fixed, fixed, commands)
	}
	p.Line("\n%s", printable.Line(efforttext.Twins(r)))
}
