package cli

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/index"
	"github.com/caulk-go/caulk/cli/internal/output"
	"github.com/caulk-go/caulk/cli/internal/report"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/harness/outcome"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/model"
)

// showCommand shows what earlier searches have stored.
func showCommand() *command.Command {
	return &command.Command{
		Name:      "show",
		Usage:     "show a stored report, or a folder of artifacts, without the code",
		ArgsUsage: "REPORT.json|FOLDER",
		Description: `Prints and draws the violation in a report, as the search has recorded it; - reads standard input. It needs neither Go nor the source, and says nothing about today's code: for that, use replay.

Given the folder of go test -artifacts, it lists the tests that have failed, renders the DOT files, and writes index.html there: each test with its verdict, caveats, picture and page, failures first. It also lists each file that it cannot read and that may hold a result.

The exit status is 0 whatever the verdicts are, and 2 for bad input.`,
		Flags:  slices.Concat(replayOutputs(), command.Without(reportFlags(), "json")),
		Action: show,
	}
}

func show(c *command.Call) error {
	if info, err := os.Stat(c.Arg()); err == nil && info.IsDir() {
		return showFolder(c, c.Arg())
	}
	if strings.HasSuffix(strings.ToLower(c.Arg()), ".zip") {
		return fmt.Errorf("cannot show %s: unpack it, and name the folder", c.Arg())
	}
	text, name, err := readInput(c, c.Arg())
	if err != nil {
		return err
	}
	if e, isOutcome := index.EntryOf(text); isOutcome {
		return showOutcome(c, name, e)
	}
	r, err := report.ReadRecorded(text)
	if err != nil {
		return fmt.Errorf("cannot show %s: %w", name, err)
	}
	r.Grounds = append(r.Grounds, failureOfTest(c.Arg())...)
	checkReplayGraph(c)
	out := output.Open(c, "dot", "svg", "png", "sequence", "html")
	if r.Story == nil && c.IsSet("dot", "svg", "png", "sequence") {
		c.Failf("%s has no path to draw; for the roles, use explore", name)
	}
	if c.Err() != nil {
		return c.Err()
	}
	write := func(page *terminal.Page) { r.Write(page, c.Shell("replay", c.Arg())) }
	return out.Deliver(nil, recordedPictures(c, r, write), write)
}

// failureOfTest returns a line if a report is among the artifacts of a test that has failed. That can be so with any verdict.
func failureOfTest(file string) []string {
	prefix, isOfTest := strings.CutSuffix(file, "report.json")
	if !isOfTest {
		return nil
	}
	o, err := index.ReadOutcome(prefix + outcome.File)
	if err != nil || !o.Fails {
		return nil
	}
	return []string{"Its test has failed: see " + printable.Line(prefix) + "report.txt."}
}

// recordedPictures returns the contents of the files of show. write writes the readable report.
func recordedPictures(c *command.Call, r *report.Recorded, write func(*terminal.Page)) output.Contents {
	verdict := r.Verdict + " (" + report.NotReplayed + ")"
	contents := output.Contents{}
	if c.IsSet("dot", "svg", "png", "sequence") {
		contents, _ = pathPictures(c, &model.System{}, nil, r.Story, verdict, r.Story.End.Property != "")
	}
	contents["html"] = func(w io.Writer) error {
		var text terminal.Page
		write(&text)
		html, err := reported.Page{Name: r.Name, Verdict: verdict, Report: text.String(), Story: r.Story}.HTML()
		if err == nil {
			_, err = w.Write(html)
		}
		return err
	}
	return contents
}
