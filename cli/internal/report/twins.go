package report

import (
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// WriteTwins writes the verdict on a broken twin, the report of the fixed twin, and in the last line whether the bug is fixed.
func WriteTwins(p *terminal.Page, r *explorer.TwinsReport, broken, fixed *model.System, commands Commands) {
	p.Line("%s", p.Paint(terminal.Bold, describe(broken)))
	if v := r.Broken.Violation; v != nil && reported.ShowsFix(v) {
		p.Line("")
		writeRun(p, v, broken)
		p.Line("")
	}
	ofBroken := wording.Of(r.Broken, wording.Reader{IsShort: !p.Verbose, Twin: commands.Twin})
	writeGrounds(p, ofBroken)
	writeHeadline(p, r.Broken.Verdict, ofBroken.Headline)
	if r.Fixed != nil {
		if r.Fixed.Effort != nil && r.Fixed.Effort.System != nil {
			fixed = r.Fixed.Effort.System
		}
		commands.List = commands.Explore(timeouts.Flags(fixed)...)
		p.Line("")
		WriteSearch(p, r.Fixed, fixed, commands)
	}
	if r.Smallest != nil && r.Proof == nil {
		p.Line("\n%s", wording.SmallestWithBug(r))
	}
	p.Line("\n%s", wording.Twins(r, wording.Reader{IsVerbose: p.Verbose}))
}
