package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/sys/shell"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// describe returns the setting of a system in one line.
func describe(sys *model.System) string { return printable.Line(subjectOf(sys).describe(sys)) }

func (agents) describe(sys *model.System) string {
	parts := []string{plural(len(sys.Agents), "agent")}
	parts = append(parts, printable.Assignments(sys.Params)...)
	if sys.Snapshot != nil && sys.Snapshot.From != "" {
		parts = append(parts, "from "+printable.Line(sys.Snapshot.From)+" on")
	} else if n := len(sys.AllStarts()); n > 1 {
		parts = append(parts, plural(n, "start"))
	} else if text := startText(sys, sys.Starts); text != "" {
		parts = append(parts, text)
	}
	where := map[model.Network]string{model.Fifo: "in fifo queues", model.TCP: "on tcp connections"}[sys.Network]
	parts = append(parts, "messages "+cmp.Or(where, "in a "+sys.Network.String()))
	return sys.Name + ": " + strings.Join(append(parts, faultTexts(sys)...), ", ")
}

// startText lists the start values, or returns "" if there are none.
func startText(sys *model.System, starts map[model.ID]string) string {
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(starts)) {
		parts = append(parts, fmt.Sprintf("%s starts with %s", sys.NameOf(id), trace.CommandLine(starts[id])))
	}
	return strings.Join(parts, ", ")
}

// faultTexts lists the faults that the system allows, with their budgets.
func faultTexts(sys *model.System) []string {
	var ofNetwork, ofAgents []string
	for _, f := range model.Faults() {
		if !f.Allowed(sys) {
			continue
		}
		text := f.Text + limitText(sys, f.Budget)
		if f.Agents != nil {
			text = namesText(sys, f.Agents(sys)) + " " + text
		}
		if f.OfAgents() {
			ofAgents = append(ofAgents, text)
		} else {
			ofNetwork = append(ofNetwork, text)
		}
	}
	parts := append(ofNetwork, ofAgents...)
	if sys.SlowRestarts {
		parts = append(parts, "restarts take time")
	}
	switch n, limited := sys.Budgets[model.Timeouts]; {
	case limited && n == 0:
		parts = append(parts, "no timer expires")
	case limited:
		parts = append(parts, "timers expire"+limitText(sys, model.Timeouts))
	}
	if sys.TimersLast {
		parts = append(parts, "timers expire last")
	}
	if sys.Drift > 0 {
		parts = append(parts, "clocks drift by at most "+plural(sys.Drift, "tick"))
	}
	return parts
}

// limitText returns the words to append for a budget, or "" if it is not limited.
func limitText(sys *model.System, b model.Budget) string {
	switch n, limited := sys.Budgets[b]; {
	case !limited:
		return ""
	case n == 1:
		return " at most once"
	default:
		return fmt.Sprintf(" at most %s times", grouped(n))
	}
}

// namesText names agents as paths do.
func namesText(sys *model.System, ids []model.ID) string {
	if len(ids) == len(sys.Agents) {
		return "any agent"
	}
	var names []string
	for _, id := range ids {
		names = append(names, printable.Line(sys.NameOf(id)))
	}
	return printable.Enumerate(names, "or")
}

// Algorithm describes an algorithm. explore is the shell command that explores it.
func Algorithm(a *model.Algorithm, explore string) (string, error) {
	sys, err := a.System(model.Config{})
	if err != nil {
		return "", err
	}
	var b strings.Builder
	b.WriteString(terminal.Wrap(printable.Line(a.Name)+": "+a.Summary, 0))
	if a.Doc != "" {
		b.WriteString("\n" + terminal.Wrap(a.Doc, 0))
	}
	b.WriteByte('\n')
	field := func(name, text string) {
		if text != "" {
			terminal.Entry(&b, "", 12, name, text)
		}
	}
	section := func(name string, rows [][2]string) {
		var terms []string
		for _, row := range rows {
			terms = append(terms, row[0])
		}
		for _, row := range rows {
			terminal.Entry(&b, terminal.Pad(name, 12), 2+terminal.Widest(terms...), row[0], row[1])
			name = ""
		}
	}
	agents := fmt.Sprintf("%d by default, at least %d (--agents)", a.Agents, max(a.MinAgents, 1))
	if a.Agents == 0 {
		agents = fmt.Sprint(len(sys.Agents))
		if len(a.Params) > 0 {
			agents += " by default; the parameters determine the number"
		}
	}
	field("source", a.Source)
	field("agents", agents)
	field("starts", printable.Line(startsText(&sys)))
	field("network", networkText(&sys))
	section("parameters", paramRows(a))
	field("faults", printable.Enumerate(faultTexts(&sys), "and"))
	section("actions", actionRows(&sys))
	if sys.Observer != nil {
		field("observer", "yes: it records the history for the properties")
	}
	section("properties", propertyRows(sys.Properties))
	field("bug", a.Bug)
	field("twins", printable.Line(printable.Enumerate(a.Twins, "and")))
	fmt.Fprintf(&b, "\nTry: %s\n", strings.TrimSpace(explore+" "+shell.Line(exampleFlags(a)...)))
	return b.String(), nil
}

// startsText lists the start values of each start state.
func startsText(sys *model.System) string {
	if len(sys.Starts) == 0 && sys.OtherStarts == nil {
		return "none: no agent takes a start value"
	}
	var alternatives []string
	for _, starts := range sys.AllStarts() {
		alternatives = append(alternatives, cmp.Or(printable.Enumerate(printable.Assignments(starts), "and"), "none"))
	}
	return strings.Join(alternatives, ", or ") + " by default (--start)"
}

func networkText(sys *model.System) string {
	text := sys.Network.String()
	if sys.Lossy {
		text += ", lossy"
	}
	return text + " by default (--network)"
}

// actionRows lists the actions of the agents with their kinds.
func actionRows(sys *model.System) (rows [][2]string) {
	for _, node := range sys.Agents {
		for _, a := range node.Actions() {
			kind := map[model.ActionKind]string{model.Step: "a step", model.Timer: "a timer", model.Input: "an input"}[a.Kind]
			if a.Ticks > 0 {
				kind += " of " + plural(a.Ticks, "tick")
			}
			if a.Fair {
				kind += ", fair"
			}
			if row := [2]string{a.Name, kind}; !slices.Contains(rows, row) {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

// paramRows lists the parameters with their defaults and ranges, and with the value in a
// deployment if that is not the default.
func paramRows(a *model.Algorithm) [][2]string {
	var rows [][2]string
	for _, q := range a.Params {
		text := fmt.Sprintf("%s (%d to %d", q.Doc, q.Min, q.Max)
		if v, ok := flags.NodeDefaults(a)[q.Name]; ok {
			text += fmt.Sprintf("; on a network %d", v)
		}
		rows = append(rows, [2]string{fmt.Sprintf("%s=%d", q.Name, q.Default), text + ")"})
	}
	return rows
}

func propertyRows(properties []model.Property) [][2]string {
	var rows [][2]string
	for _, q := range properties {
		rows = append(rows, [2]string{q.Name, strings.TrimSuffix(q.Kind.String()+": "+q.Doc, ": ")})
	}
	return rows
}

// exampleFlags returns the flags that reproduce the bug, if there is one, or set a parameter.
func exampleFlags(a *model.Algorithm) []string {
	if a.Bug != "" {
		return command.BugFlags(a)
	}
	if len(a.Params) == 0 {
		return nil
	}
	return []string{"--param", fmt.Sprintf("%s=%d", a.Params[0].Name, a.Params[0].Default)}
}
