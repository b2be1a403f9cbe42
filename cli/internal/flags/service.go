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
	lost := readFormerFaults(c, base)
	if err == nil && lost > sys.Params[servicetest.Timeouts] {
		params[servicetest.Timeouts] = lost
		sys, err = algorithm.System(model.Config{Params: params})
	}
	c.Check(err)
	return &sys
}
