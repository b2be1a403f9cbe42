package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/index"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/printable"
)

// showFolder is the command show for a folder of artifacts.
func showFolder(c *command.Call, folder string) error {
	if c.IsSet("dot", "svg", "png", "sequence", "html") {
		return command.Usagef("%s is a folder, whose index is always its file %s: omit the flags for pictures and pages, or name one report", folder, index.File)
	}
	x, err := index.Read(folder)
	if err != nil {
		return err
	}
	meter, began := terminal.NewMeter(c.Stderr), time.Now()
	warnings, err := x.Write(c.Context, func(done, all int) {
		if !c.Bool("quiet") {
			meter.Show(time.Since(began), fmt.Sprintf("drawing the diagrams of test %d of %d", done+1, all))
		}
	})
	meter.Clear()
	for _, text := range warnings {
		c.Warnf("%s", printable.Line(text))
	}
	if err != nil {
		return err
	}
	return output.Open(c).Deliver(nil, nil, func(p *terminal.Page) {
		for _, e := range x.Entries {
			if e.HasPassed() && !p.Verbose {
				continue
			}
			writeEntry(p, e)
			for _, file := range []string{e.Picture, e.Page} {
				if file != "" {
					p.Line("  %s", printable.Line(filepath.Join(folder, e.Folder, file)))
				}
			}
			p.Line("")
		}
		p.Line("Only the checks of caulk are counted: the log of go test can have other failures.")
		p.Line("%s; %s: %s", x.Summary(), report.NotReplayed, printable.Line(filepath.Join(folder, index.File)))
	})
}

// showOutcome is the command show for the outcome of one check.
func showOutcome(c *command.Call, name string, e index.Entry) error {
	if c.IsSet("dot", "svg", "png", "sequence", "html") {
		return command.Usagef("%s is the outcome of a test, which has no path: name the report.json beside it, or its folder", name)
	}
	return output.Open(c).Deliver(nil, nil, func(p *terminal.Page) {
		writeEntry(p, e)
		p.Line("\nThis is %s. For its pictures and pages, name its folder.", report.NotReplayed)
	})
}

func writeEntry(p *terminal.Page, e index.Entry) {
	p.Line("%s", strings.TrimSpace(e.Result()+": "+p.Paint(terminal.Bold, e.Test)+"  "+e.Time))
	for _, line := range e.Lines() {
		p.Line("  %s", line)
	}
}
