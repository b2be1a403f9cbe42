package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// describe returns the setting of a system in one line.
func describe(sys *model.System) string {
	parts := []string{plural(int64(len(sys.Agents)), "agent")}
	for _, key := range sortedKeys(sys.Params) {
		parts = append(parts, fmt.Sprintf("%s=%d", key, sys.Params[key]))
	}
	if sys.Snapshot != nil && sys.Snapshot.From != "" {
		parts = append(parts, "from "+printable.Line(sys.Snapshot.From)+" on")
	} else if n := len(sys.AllStarts()); n > 1 {
		parts = append(parts, plural(int64(n), "start"))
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
	for _, id := range sortedKeys(starts) {
		parts = append(parts, fmt.Sprintf("%s starts with %s", sys.NameOf(id), trace.CommandLine(starts[id])))
	}
	return strings.Join(parts, ", ")
}

// faultTexts lists the faults that the system allows, with their budgets.
func faultTexts(sys *model.System) []string {
	var parts []string
	add := func(allowed bool, text string, budget model.Budget) {
		n, limited := sys.Budgets[budget]
		switch {
		case !allowed || limited && n == 0:
			return
		case n == 1:
			text += " at most once"
		case limited:
			text += fmt.Sprintf(" at most %s times", grouped(int64(n)))
		}
		parts = append(parts, text)
	}
	add(sys.Lossy, "a message may be lost", model.Drops)
	add(sys.Budgets[model.Duplicates] > 0, "a message may be duplicated", model.Duplicates)
	add(sys.Budgets[model.Disconnects] > 0, "a connection may break", model.Disconnects)
	add(len(sys.Wipe) > 0, namesText(sys, sys.Wipe)+" may be wiped", model.Wipes)
	add(len(sys.Restart) > 0, namesText(sys, sys.Restart)+" may restart", model.Restarts)
	add(sys.Budgets[model.PowerFailures] > 0, "an agent may lose power", model.PowerFailures)
	add(len(sys.Crash) > 0, namesText(sys, sys.Crash)+" may crash for good", model.Crashes)
	switch n, limited := sys.Budgets[model.Timeouts]; {
	case limited && n == 0:
		parts = append(parts, "no timer expires")
	case limited:
		add(true, "timers expire", model.Timeouts)
	}
	return parts
}

// namesText names agents as paths do.
func namesText(sys *model.System, ids []model.ID) string {
	if len(ids) == len(sys.Agents) {
		return "any agent"
	}
	var names []string
	for _, id := range ids {
		name := printable.Line(sys.NameOf(id))
		if !strings.HasSuffix(name, fmt.Sprint(" ", id)) {
			name = "the " + name
		}
		names = append(names, name)
	}
	return enumerate(names, "or")
}
