package cli

import (
	"cmp"
	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// diffTwins is the command diff with an effort.
func diffTwins(c *command.Call, older, newer *model.System, o explorer.Options) error {
	for _, name := range []string{"dot", "svg", "png"} {
		if c.IsSet(name) {
			c.Check(command.Hintf("omit one of the two", "--effort and --%s: a diagram of the differences needs both complete searches", name))
		}
	}
	out := output.Open(c, "json")
	if c.Err() != nil {
		return c.Err()
	}
	twinOf := func(sys *model.System) explorer.Twin {
		algorithm, _ := c.Algorithm(sys.Name) // it has made the system
		return explorer.Twin{System: *sys, Algorithm: algorithm}
	}
	o.CheapLabels = true
	resume := c.Watchdog.Pause()
	meter := showProgress(c, &o, "")
	r, err := explorer.ExploreTwins(searchContext(c), twinOf(older), twinOf(newer), o)
	meter.Clear()
	if err == nil {
		err = cmp.Or(checkPurity(c, older), checkPurity(c, newer))
	}
	resume()
	if err != nil {
		return err
	}
	commands := report.Commands{Explore: commandLinesOf(c, newer).inSetting}
	commands.Twin = wording.Twin{Of: r, Sizes: wording.SizesOf(twinOf(older), twinOf(newer))}
	c.Status = command.StatusEnded // without a bug, nothing shows that it is fixed
	if r.Fixed != nil {
		commands.Objection = setStatus(c, r.Fixed)
		addStory(c, r.Fixed, newer)
	}
	addStory(c, r.Broken, older)
	return out.Deliver(r, nil, func(page *terminal.Page) { report.WriteTwins(page, r, older, newer, commands) })
}
