package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/show/wording"
	"github.com/caulk-go/caulk/model"
)

// smallestText returns the lines that name the smallest setting with the bug, or "".
func (pair Twins) smallestText(r *explorer.TwinsReport) string {
	text := wording.SmallestWithBug(r)
	if text == "" {
		return ""
	}
	config, isSmaller := pair.configWith(r.Smallest.Lowered)
	if !isSmaller {
		return text + ".\n"
	}
	if pair.Algorithm == nil {
		return text + ". For its sizes, with all your faults, make both twins with these values, beside those that choose the fix:\n    " + configInGo(config) + "\n"
	}
	return text + ". For its sizes, with all your faults, use\n    Config: " + configInGo(config) + ",\n"
}

// configWith returns the config of a smaller setting, and whether that lowers more than budgets. Without
// Twins.Algorithm, it has only sizes, because any other parameter can be the one that chooses the fix.
func (pair Twins) configWith(lowered map[string]int) (config model.Config, isSmaller bool) {
	algorithm := pair.Broken.Algorithm
	if algorithm == nil {
		return config, false
	}
	config = model.Config{Agents: pair.Config.Agents, Params: map[string]int{}}
	maps.Copy(config.Params, pair.Config.Params)
	if agents := len(pair.Broken.System.Agents); algorithm.Agents > 0 && agents != algorithm.Agents {
		config.Agents = agents
	}
	if agents, isLowered := lowered["agents"]; isLowered {
		config.Agents, isSmaller = agents, true
	}
	for _, p := range algorithm.Params {
		if value, isSet := pair.Broken.System.Params[p.Name]; isSet && value != p.Default && p.IsSize {
			config.Params[p.Name] = value
		}
		if value, isLowered := lowered[p.Name]; isLowered && p.IsSize {
			config.Params[p.Name], isSmaller = value, true
		}
	}
	return config, isSmaller
}

// configInGo returns the Go expression for a config.
func configInGo(c model.Config) string {
	var fields, params []string
	if c.Agents > 0 {
		fields = append(fields, fmt.Sprint("Agents: ", c.Agents))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Params)) {
		params = append(params, fmt.Sprintf("%q: %d", name, c.Params[name]))
	}
	if params != nil {
		fields = append(fields, "Params: map[string]int{"+strings.Join(params, ", ")+"}")
	}
	return "model.Config{" + strings.Join(fields, ", ") + "}"
}
