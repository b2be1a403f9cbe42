package flags

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// readService is ReadSystem for a service, whose faults are its parameters.
func readService(c *command.Call, base *trace.Setting) *model.System {
	base = cmp.Or(base, &trace.Setting{})
	algorithm, err := c.Algorithm(c.String("algo"))
	refuseFlagsOfAgents(c)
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
		case base.Algo != "" && len(base.Params) == 0: // a file of release 02006a8
			params[budgets[b]] = base.Budgets[b.String()]
		}
	}
	sys, err := algorithm.System(model.Config{Params: config(c, trace.Setting{Params: params}, algorithm).Params})
	c.Check(err)
	return &sys
}

// refuseFlagsOfAgents refuses faults that a service does not have. It accepts the flags that trace.Setting.Flags
// returns for a service, or did in release 02006a8.
func refuseFlagsOfAgents(c *command.Call) {
	accepted := []string{"algo", "agents", "param", "faults", "restart", "max-restarts", "max-timeouts"}
	if c.String("network") == model.Bag.String() {
		accepted = append(accepted, "network")
	}
	for _, f := range command.Without(slices.Concat(System(), Faults(), []command.Flag{From()}), accepted...) {
		if c.IsSet(f.Name) {
			c.Check(command.Hintf("its faults are --max-restarts K, --max-timeouts K and --param cancels=K", "--%s does not apply to a service", f.Name))
		}
	}
	if c.IsSet("restart") && c.String("restart") != "all" {
		c.Warnf("--restart: every process of a service can restart")
	}
}
