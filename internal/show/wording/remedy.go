package wording

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// remedy returns the next step after an effort without a proof, or "" if that is only more effort.
func remedy(r *explorer.Report, reader Reader) string {
	if r.Effort == nil || r.Effort.Remedy == nil {
		return ""
	}
	found := r.Effort.Remedy
	growth := printable.Line(found.Growing) + " seems to grow without end"
	if found.PilesUp {
		growth = "the messages in flight seem to pile up without end"
	}
	switch isEndless := found.Growing != "" || found.PilesUp; {
	case isEndless && found.Lowered != nil:
		return growth + "; for a proof within a limit, " + proveLowered(r, reader)
	case found.PilesUp && !r.TimersLast:
		return growth + "; for a proof, limit how often they are sent, or let retries wait with " + reader.Name(knob.TimersLast)
	case found.PilesUp:
		return growth + "; for a proof, limit how often they are sent"
	case isEndless:
		return growth + "; for a proof, stop it at a limit or, if it makes new names, reuse the names that are free"
	case found.Lowered != nil:
		return "to extend the proof to a larger setting, " + proveLowered(r, reader)
	}
	return ""
}

// proveLowered says how to give a whole effort to the setting of a remedy.
func proveLowered(r *explorer.Report, reader Reader) string {
	found := r.Effort.Remedy
	flags := slices.Clone(found.Flags)
	open := slices.DeleteFunc(slices.Clone(r.Properties), func(p explorer.PropertyReport) bool { return p.Verdict != explorer.Incomplete })
	if len(open) == 1 { // the flag takes only one
		flags = append(flags, "--property", open[0].Name)
	}
	command := reader.explore(append(flags, "--effort", strconv.Itoa(r.Effort.Amount), "--aim", "holds")...)
	switch {
	case command != "":
		return "run " + command
	case reader.Reader == knob.Test:
		return fmt.Sprintf("add a case with %s that wants the verdict holds", smaller.Setting(found.Lowered))
	}
	return fmt.Sprintf("search with %s, and aim at the verdict holds", smaller.Setting(found.Lowered))
}
