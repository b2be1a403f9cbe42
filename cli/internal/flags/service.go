package flags

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// ReadService is ReadSystem for a service, whose faults are its parameters.
func ReadService(c *command.Call, base *trace.Setting) *model.System {
	base = cmp.Or(base, &trace.Setting{})
	algorithm, err := c.Algorithm(c.String("algo"))
	if !c.Check(err) {
		return &model.System{}
	}
	params := map[string]int{}
	budgets := map[model.Budget]string{model.Restarts: servicetest.Crashes, model.Timeouts: servicetest.Timeouts}
	maps.Copy(params, base.Params)
	for _, b := range slices.Sorted(maps.Keys(budgets)) {
		switch flag := "max-" + b.String(); {
		case c.IsSet(flag):
			params[budgets[b]] = Number(c, flag, 0, math.MaxInt16, 0)
		case c.Bool("faults"):
			params[budgets[b]] = 1
		case base.Algo != "" && len(base.Params) == 0: // a file of release v0.1.0
			params[budgets[b]] = base.Budgets[b.String()]
		}
	}
	params = config(c, trace.Setting{Params: params}, algorithm).Params
	sys, err := algorithm.System(model.Config{Params: params})
	if lost := lostMessages(base); err == nil && lost > sys.Params[servicetest.Timeouts] {
		c.Warnf("the file allows lost messages: a lost call or answer is a timeout, so this means --max-timeouts %d", lost)
		params[servicetest.Timeouts] = lost
		sys, err = algorithm.System(model.Config{Params: params})
	}
	for _, flag := range servicetest.Unexplored(base) {
		c.Warnf("the file has %s, which is not explored: a service has no such fault", flag)
	}
	if c.Check(err) {
		refuseFlagsOfAgents(c, &sys)
	}
	return &sys
}

// refuseFlagsOfAgents fails for a flag that a search of a service would have to ignore. A flag can
// repeat the setting of the service, as the commands in a report do.
func refuseFlagsOfAgents(c *command.Call, sys *model.System) {
	ofService := []string{"algo", "param", "faults", "max-restarts", "max-timeouts"}
	own := trace.SettingOf(sys).Flags()
	for _, f := range slices.Concat(System(), Faults(), []command.Flag{From()}) {
		if !c.IsSet(f.Name) || slices.Contains(ofService, f.Name) {
			continue
		}
		i := slices.Index(own, "--"+f.Name)
		repeatsSetting := i >= 0 && own[i+1] == c.String(f.Name)
		allowsNothing := strings.HasPrefix(f.Name, "max-") && c.String(f.Name) == "0"
		if !repeatsSetting && !allowsNothing {
			c.Failf("--%s does not apply to a service: set its faults with --max-restarts K, --max-timeouts K and --param cancels=K", f.Name)
		}
	}
}

// lostMessages returns how many messages can be lost in a file of v0.1.0, where the fakes and the
// processes of a service were agents.
func lostMessages(stored *trace.Setting) int {
	if !stored.Lossy {
		return 0
	}
	if lost, isLimited := stored.Budgets[model.Drops.String()]; isLimited {
		return lost
	}
	return 1
}
