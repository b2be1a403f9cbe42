package cli

import (
	"math"

	urfave "github.com/urfave/cli/v2"

	"github.com/caulk-go/caulk/model"
)

const (
	faultCategory = "The faults"
	faultsFlag    = "faults"
)

// faultFlags are the flags for faults and their budgets.
func faultFlags() []urfave.Flag {
	return []urfave.Flag{
		&urfave.BoolFlag{Name: faultsFlag, Category: faultCategory, Usage: "one of each applicable fault: a restart of an agent with persistent state, a power failure, a crash, a lost message, a message delivered twice; flags for single faults take precedence"},
		&urfave.BoolFlag{Name: "lossy", Category: faultCategory, Usage: "the network may lose messages: on fifo the first of a queue, otherwise any"},
		&urfave.StringFlag{Name: "wipe", Category: faultCategory, Usage: "`IDS` agents that may lose their whole state and restart, at any point: 1,3 or all"},
		&urfave.StringFlag{Name: "restart", Category: faultCategory, Usage: "`IDS` agents that may restart with their persistent state, at any point"},
		&urfave.StringFlag{Name: "crash", Category: faultCategory, Usage: "`IDS` agents that may crash for good, at any point"},
		&urfave.StringFlag{Name: "max-wipes", Category: faultCategory, Usage: "`K` at most K wipes, over all agents (default: any number)"},
		&urfave.StringFlag{Name: "max-restarts", Category: faultCategory, Usage: "`K` at most K restarts"},
		&urfave.StringFlag{Name: "max-power-failures", Category: faultCategory, Usage: "`K` at most K restarts that can lose writes which were not synced (default: 0)"},
		&urfave.StringFlag{Name: "max-crashes", Category: faultCategory, Usage: "`K` at most K crashes"},
		&urfave.StringFlag{Name: "max-drops", Category: faultCategory, Usage: "`K` at most K lost messages, with --lossy"},
		&urfave.StringFlag{Name: "max-duplicates", Category: faultCategory, Usage: "`K` at most K duplicated messages, on a bag (default: 0)"},
		&urfave.StringFlag{Name: "max-disconnects", Category: faultCategory, Usage: "`K` at most K connections that break, on tcp, with all messages on them (default: 0)"},
		&urfave.StringFlag{Name: "max-timeouts", Category: faultCategory, Usage: "`K` at most K timeouts, over all agents (default: any number)"},
	}
}

// setFaults sets the faults that can happen to agents and to the network.
func setFaults(c *urfave.Context, sys *model.System) error {
	sys.Lossy = c.Bool("lossy") || sys.Lossy
	for _, fault := range []struct {
		flag   string
		agents *[]model.ID
	}{{"wipe", &sys.Wipe}, {"restart", &sys.Restart}, {"crash", &sys.Crash}} {
		text := faultText(c, fault.flag)
		if text == "" {
			continue
		}
		ids, err := agentList(text, sys)
		if err != nil {
			return usagef("--%s %s: %s", fault.flag, text, err)
		}
		*fault.agents = ids
	}
	return nil
}

// faultText returns the agents that a flag names. In the run command these flags are lists
// with times, which events reads.
func faultText(c *urfave.Context, flag string) string {
	text, _ := c.Value(flag).(string)
	return text
}

// setBudgets sets how often faults can happen.
func setBudgets(c *urfave.Context, sys *model.System) error {
	traced := c.String("from") != ""
	if c.Bool(faultsFlag) {
		*sys = sys.WithFaults()
	}
	for _, b := range model.AllBudgets() {
		flag := "max-" + b.String()
		limit, limited := sys.Budgets[b]
		n, err := numberFlag(c, flag, 0, math.MaxInt32, int64(limit))
		if err != nil {
			return err
		}
		alone := *sys
		alone.Budgets = map[model.Budget]int{b: int(n)}
		switch set := c.String(flag) != ""; {
		case set && alone.Check() != nil:
			return usagef("--%s: %s", flag, alone.Check())
		case set:
			sys.Budgets[b] = int(n)
		case limited && traced && alone.Check() != nil:
			delete(sys.Budgets, b) // the fault cannot happen in the setting of the trace
		}
	}
	return nil
}
