package flags

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// removals returns, by the name of a flag, what takes its default away. The budget of a fault goes with the fault.
func removals(sys *model.System) map[string]func() {
	noAgents := func(agents *[]model.ID, b model.Budget) func() {
		return func() {
			*agents = nil
			delete(sys.Budgets, b)
		}
	}
	all := map[string]func(){
		"start":         func() { sys.Starts, sys.OtherStarts = nil, nil },
		"timers-last":   func() { sys.TimersLast = false },
		"slow-restarts": func() { sys.SlowRestarts = false },
		"max-behind":    func() { sys.MaxBehind = nil },
		"wipe":          noAgents(&sys.Wipe, model.Wipes),
		"restart":       noAgents(&sys.Restart, model.Restarts),
		"crash":         noAgents(&sys.Crash, model.Crashes),
		"lossy": func() {
			sys.Lossy = false
			delete(sys.Budgets, model.Drops)
		},
	}
	for _, b := range model.AllBudgets() {
		all["max-"+b.String()] = func() { delete(sys.Budgets, b) }
	}
	return all
}

// removeDefaults applies --without. The other flags come after it.
func removeDefaults(c *command.Call, sys *model.System) {
	all := removals(sys)
	for _, name := range c.Strings("without") {
		remove, exists := all[name]
		if !exists {
			c.Failf("--without %s: it must be %s", name, printable.Enumerate(slices.Sorted(maps.Keys(all)), "or"))
			return
		}
		remove()
	}
}
