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

const (
	noForecast = "for a proof, caulk has no forecast, so more effort may or may not help: "
	noHope     = "for a proof, more effort will probably not help: "
)

// remedy returns the next step after an effort without a proof, or "" if it has no remedy.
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
		return growth + "; for a proof, let retries wait with " + reader.Name(knob.TimersLast)
	case found.PilesUp:
		return growth + "; for a proof, limit how often they are sent"
	case isEndless:
		return growth + "; for a proof, stop it at a limit or, if it makes new names, reuse the names that are free"
	case found.Forecast != nil:
		return forecast(found) + ": " + proveLowered(r, reader)
	case found.Lowered != nil: // only a stored report lacks the forecast
		return "to extend the proof to a larger setting, " + proveLowered(r, reader)
	case found.HasNothingToLower:
		return noForecast + "no smaller setting is known to tell more, so accept the proved ones or try a larger effort"
	case found.Lower != "" && len(r.Effort.Factors) == 0:
		return noForecast + "lower " + printable.Line(found.Lower)
	case found.Lower != "":
		return noHope + "lower " + printable.Line(found.Lower)
	case reader.Reader == knob.Test && len(r.Effort.Smaller) == 0:
		return noForecast + "give the case a model.Algorithm whose sizes have IsSize, so that smaller settings are proved"
	}
	return noForecast + "lower the number of agents, requests or faults"
}

// forecast says what the step of a remedy costs.
func forecast(found *explorer.Remedy) string {
	proof := "the whole proof"
	if found.Lowered != nil {
		proof = "a proof with " + printable.Line(smaller.Setting(found.Lowered).String())
	}
	if found.Forecast.Effort == 1 { // the lowest amount also stands for a fraction
		return fmt.Sprintf("%s may fit into an effort of 1, and needs at least %s", proof, Bytes(found.Forecast.MemoryBytes))
	}
	return fmt.Sprintf("%s needs an effort of at least %d, and at least %s", proof, found.Forecast.Effort, Bytes(found.Forecast.MemoryBytes))
}

// proveLowered says how to give a whole effort to the setting of a remedy.
func proveLowered(r *explorer.Report, reader Reader) string {
	found := r.Effort.Remedy
	amount := r.Effort.Amount
	var open []string
	for _, p := range r.Properties {
		if p.Verdict == explorer.Incomplete {
			open = append(open, p.Name)
		}
	}
	var fields []string
	order := "" // it precedes the command, which must end the line to be pasted
	if found.Lowered != nil {
		fields = append(fields, smaller.Setting(found.Lowered).String())
	}
	if f := found.Forecast; f != nil {
		amount = f.Effort
		fields = append(fields, fmt.Sprintf("Options.Effort: %d", amount))
		if f.Properties != nil {
			fields = append(fields, "only "+quoted(f.Properties, "and")+" in Options.Properties")
			open = slices.DeleteFunc(open, func(name string) bool { return !slices.Contains(f.Properties, name) })
			if len(open) > 1 {
				order = printable.Line(fmt.Sprintf("for %s, and then likewise for %s, ", quoted(open[:1], "and"), quoted(open[1:], "and")))
				open = open[:1]
			}
		}
	}
	flags := slices.Clone(found.Flags)
	if len(open) == 1 { // the flag takes only one
		flags = append(flags, "--property", open[0])
	}
	command := reader.explore(append(flags, "--effort", strconv.Itoa(amount), "--aim", "holds")...)
	switch {
	case command != "":
		return order + "run " + command
	case reader.Reader == knob.Test:
		return printable.Line(fmt.Sprintf("add a case with %s that wants the verdict holds", printable.Enumerate(fields, "and")))
	case found.Lowered != nil:
		return printable.Line(fmt.Sprintf("search with %s, and with --effort %d --aim holds", smaller.Setting(found.Lowered), amount))
	}
	return fmt.Sprintf("search with --effort %d --aim holds", amount)
}
