package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/testcall"
	"github.com/caulk-go/caulk/internal/printable"
)

// Brief returns the verdict of a test that passes in at most five lines. It names in a few words each assumption, gap and warning that
// Notes explains. uncalled lists the fakes that no execution has called, if that is known.
func (r *Verdict) Brief(uncalled []string) []string {
	t := r.Env.Test
	last := fmt.Sprintf("-%s explains this verdict", testcall.DetailsFlag)
	if warnings := r.briefWarnings(uncalled); len(warnings) > 0 {
		last = fmt.Sprintf("warning: %s (see -%s)", strings.Join(warnings, "; "), testcall.DetailsFlag)
	}
	return slices.Concat(
		[]string{r.Headline()},
		listLine("", r.briefExtent()),
		listLine("assumed: ", assumed(t, r).briefs()),
		listLine("not explored: ", r.gaps().briefs()),
		[]string{printable.Line(last)},
	)
}

// Headline is Summary, with a warning if the test passes on few executions.
func (r *Verdict) Headline() string {
	text := Summary(r.Report, r.Env.Faults)
	if !isSampled(r.Report) || !Passes(r.Report) || r.Samples.Executions >= fewSamples {
		return text
	}
	text += ": it was enough for only " + printable.Plural(int64(r.Samples.Executions), "random execution")
	if r.Samples.Loop != "" {
		text += "; the costliest loop " + printable.Line(r.Samples.Loop)
	}
	return text
}

// listLine returns a line for a list, unless that is empty.
func listLine(prefix string, list []string) []string {
	if len(list) == 0 {
		return nil
	}
	return []string{prefix + strings.Join(list, "; ")}
}

func (r *Verdict) briefExtent() []string {
	t := r.Env.Test
	if r.Report.Complete {
		return listLine(r.beyondPrefix(), r.reachedBounds().briefs())
	}
	complete := "complete: nothing"
	if stages := r.completeStages(); len(stages) > 0 {
		complete = "complete within Test.Bounds: " + strings.Join(stages, ", ")
	}
	return []string{complete, fmt.Sprintf("sampled: %s, in %s", faultsText(t.Faults), r.samplesText())}
}

func (r *Verdict) gaps() remarks {
	t := r.Env.Test
	var withCaveat []string
	for _, f := range t.Host.Fakes {
		if f.Caveat != "" {
			withCaveat = append(withCaveat, printable.Line(f.Name))
		}
	}
	return append(unexplored(t, r), remarks{
		{applies: t.Host.Control.Seen().Switches, brief: "more than " + printable.Plural(int64(t.Preemptions), "preemption")},
		{applies: len(t.Host.RealSockets()) > 0, brief: "real sockets"},
		{applies: len(withCaveat) > 0, brief: "some behaviour of " + strings.Join(withCaveat, ", ")},
	}...)
}

func (r *Verdict) briefWarnings(uncalled []string) []string {
	t := r.Env.Test
	list := slices.Concat(sampleNotes(t, r), refutedNotes(r), controlNotes(t, r), r.unread(), fakeWarnings(t)).briefs()
	if len(errorNotes(r, false)) > 0 {
		list = append(list, "some errors of jobs count as correct results")
	}
	if len(uncalled) > 0 {
		list = append(list, "never called: "+strings.Join(uncalled, ", "))
	}
	return list
}
