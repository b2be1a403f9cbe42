package flags

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"unicode/utf8"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/validate"
)

const (
	systemCategory = "The system"
	faultCategory  = "The faults"
)

// System returns the flags that select the system.
func System() []command.Flag {
	return []command.Flag{
		{Name: "algo", Category: systemCategory, Value: "NAME", Doc: "the algorithm; --algo can be omitted before the name, and the name too if there is only one algorithm", Brief: "the algorithm; the command algos lists them"},
		{Name: "agents", Category: systemCategory, Value: "N", Doc: "number of agents (default: set by the algorithm)"},
		{Name: "param", Category: systemCategory, Value: "KEY=VALUE", Repeatable: true, Doc: "a parameter of the algorithm; repeatable"},
		{Name: "start", Category: systemCategory, Value: "ID=VALUE", Repeatable: true, Doc: "start an agent with a value; repeatable (default: set by the algorithm)"},
		{Name: "network", Category: systemCategory, Value: "NETWORK", Doc: "bag: each message sent can be delivered once; set: again and again; fifo: in the order of sending, from each sender to each receiver; tcp: as fifo, but lost when either of the two restarts (default: set by the algorithm)", Brief: "bag (any order), set (also repeats), fifo or tcp"},
	}
}

// From returns the flag that starts a system in a state of real nodes.
func From() command.Flag {
	return command.Flag{Name: "from", Category: systemCategory, Value: "TRACE@STEP", Doc: "start in the state of real nodes after a step of a trace; the traces of the other nodes must be in the same folder; flags override the setting of the trace"}
}

// Faults returns the flags for faults and their budgets.
func Faults() []command.Flag {
	flags := []command.Flag{
		{Name: "faults", Category: faultCategory, Doc: "one of each applicable fault: a restart of an agent with persistent state, a power failure, a crash, a lost message, a message delivered twice; flags for single faults take precedence", Brief: "allow one of each fault: crash, restart, loss, duplicate"},
		{Name: "lossy", Category: faultCategory, Doc: "the network may lose messages: on fifo the first of a queue, otherwise any"},
		{Name: "wipe", Category: faultCategory, Value: command.AgentList, Doc: "agents that may lose their whole state and restart, at any point: IDs, names or roles, such as 1,3 or server, or all", Brief: "agents that may lose their whole state: 1,3, a role or all"},
		{Name: "restart", Category: faultCategory, Value: command.AgentList, Doc: "agents that may restart with their persistent state, at any point"},
		{Name: "slow-restarts", Category: faultCategory, Doc: "a restart or a power failure takes time: the agent is down for a while, and the others can notice"},
		{Name: "crash", Category: faultCategory, Value: command.AgentList, Doc: "agents that may crash for good, at any point"},
	}
	for _, f := range model.Faults() {
		flags = append(flags, command.Flag{Name: "max-" + f.Budget.String(), Category: faultCategory, Value: "K", Doc: f.Help})
	}
	return append(flags,
		command.Flag{Name: "max-timeouts", Category: faultCategory, Value: "K", Doc: "at most K timeouts, over all agents; unlimited: any number (default: set by the algorithm, or any number)"},
		command.Flag{Name: "max-behind", Category: faultCategory, Value: "K", Doc: "on tcp, an agent is at most K broken connections behind its peer; 0: a connection breaks at both ends at once (default: no limit if the budgets bound the breaks, and otherwise 2)"},
		command.Flag{Name: "timers-last", Category: faultCategory, Doc: "a timer expires only when no message can be delivered: the usual assumption for liveness, which hides errors that need a late message"},
		command.Flag{Name: "without", Category: faultCategory, Value: "FLAG", Repeatable: true, Doc: "take away what the algorithm sets for a flag, such as lossy, restart or max-restarts; repeatable"},
	)
}

// ReadSystem makes the system that System, From and Faults describe. Defaults come from the trace in
// --from, or from base or, if that is nil, from the algorithm.
func ReadSystem(c *command.Call, base *trace.Setting) *model.System {
	return c.Subject.ReadSystem(c, base)
}

// ReadAgents is ReadSystem for a system of agents.
func ReadAgents(c *command.Call, base *trace.Setting) *model.System {
	if from := c.String("from"); from != "" {
		if c.IsSet("start") {
			c.Failf("--start: with --from, the state of the agents comes from the trace")
		}
		file, _, err := validate.ParseStep(from)
		if err != nil {
			c.Failf("--from: %s", err)
		}
		traced, _, err := validate.Setting([]string{filepath.Dir(file)})
		c.Check(err)
		base, traced.From = &traced, from
	}
	base = cmp.Or(base, &trace.Setting{})
	return readSystemOf(c, cmp.Or(c.String("algo"), base.Algo), *base)
}

// NewerParam returns the flag for the parameters of the second of two algorithms.
func NewerParam() command.Flag {
	return command.Flag{Name: "newer-param", Category: systemCategory, Value: "KEY=VALUE", Repeatable: true, Doc: "a parameter of only the newer algorithm; repeatable"}
}

// ReadVariant is ReadSystem for one of two named algorithms.
func ReadVariant(c *command.Call, name string, isNewer bool) *model.System {
	if isNewer {
		return readSystemOf(c, name, trace.Setting{}, "newer-param")
	}
	return readSystemOf(c, name, trace.Setting{})
}

// readSystemOf is ReadSystem for a named algorithm. The values of the overriding flags replace those of --param.
func readSystemOf(c *command.Call, name string, base trace.Setting, overriding ...string) *model.System {
	sys, err := baseSystem(c, name, base, overriding)
	if !c.Check(err) {
		return &sys
	}
	removeDefaults(c, &sys)
	setStarts(c, &sys)
	sys.Network = value(c, "network", sys.Network, model.ParseNetwork)
	setFaults(c, &sys)
	if base.From != "" && c.Err() == nil {
		c.Check(setSnapshot(c, base.From, &sys))
	}
	if err := sys.Check(); err != nil {
		c.Check(fmt.Errorf("%s: %w", sys.Name, err))
	}
	return &sys
}

// baseSystem makes the system of a setting, with --agents and --param.
func baseSystem(c *command.Call, name string, base trace.Setting, overriding []string) (sys model.System, err error) {
	algorithm, err := c.Algorithm(name)
	if err != nil {
		return sys, err
	}
	config := config(c, base, algorithm, overriding...)
	if c.Err() != nil {
		return sys, c.Err()
	}
	if sys, err = algorithm.System(config); err != nil {
		return sys, command.Hintf("see "+c.Shell("algos", algorithm.Name), "%s", err)
	}
	budgets, timersLast, slowRestarts := map[model.Budget]int{}, sys.TimersLast, sys.SlowRestarts
	maxBehind := sys.MaxBehind
	maps.Copy(budgets, sys.Budgets)
	if base.Algo != "" {
		base = withoutReplaced(c, base, &sys)
		if err := base.Apply(&sys); err != nil {
			return sys, fmt.Errorf("%s: %w", algorithm.Name, err)
		}
	}
	// The budgets of a trace are for a real run, which can take any time, so a search that starts
	// from a trace has the budgets and the timers of the algorithm.
	if base.Algo == "" || c.IsSet("from") {
		sys.Budgets, sys.TimersLast, sys.SlowRestarts = budgets, timersLast, slowRestarts
		sys.MaxBehind = maxBehind
	}
	return sys, nil
}

// withoutReplaced returns a setting without the agents that a smaller system lacks, in the lists that
// flags will replace anyway.
func withoutReplaced(c *command.Call, base trace.Setting, sys *model.System) trace.Setting {
	if len(sys.Agents) >= base.Agents {
		return base
	}
	present := func(flag string, ids []model.ID) []model.ID {
		return slices.DeleteFunc(slices.Clone(ids), func(id model.ID) bool { return c.IsSet(flag) && sys.Has(id) != nil })
	}
	base.Wipe, base.Restart, base.Crash = present("wipe", base.Wipe), present("restart", base.Restart), present("crash", base.Crash)
	if c.IsSet("start") {
		base.Starts, base.OtherStarts = sys.Starts, nil
	}
	return base
}

func config(c *command.Call, base trace.Setting, algorithm *model.Algorithm, overriding ...string) model.Config {
	if c.IsSet("param") && algorithm.Agents == 0 {
		base.Agents = 0 // the new parameters determine the number
	}
	config := model.Config{Agents: Number(c, "agents", 1, math.MaxInt32, base.Agents), Params: map[string]int{}}
	maps.Copy(config.Params, base.Params)
	for _, flag := range append([]string{"param"}, overriding...) {
		given := map[string]bool{}
		eachPair(c, flag, "KEY=VALUE", nil, func(key, value string) error {
			n, err := wholeNumber(value, math.MinInt, math.MaxInt)
			if err == nil && given[key] {
				return fmt.Errorf("%s is given twice", key)
			}
			config.Params[key], given[key] = int(n), true
			return err
		})
	}
	return config
}

func setStarts(c *command.Call, sys *model.System) {
	if !c.IsSet("start") {
		return
	}
	// An empty value is probably a mistake, unless the algorithm itself starts the agent with one.
	var startEmpty []string
	for _, starts := range sys.AllStarts() {
		for id, value := range starts { //tidy:unordered it is a set
			if value == "" {
				startEmpty = append(startEmpty, fmt.Sprint(id), sys.NameOf(id))
			}
		}
	}
	sys.Starts, sys.OtherStarts = map[model.ID]string{}, nil
	eachPair(c, "start", "ID=VALUE", startEmpty, func(key, value string) error {
		id, err := agentID(key, sys)
		switch _, twice := sys.Starts[id]; {
		case err != nil:
			return err
		case twice:
			return fmt.Errorf("%s is started twice", sys.NameOf(id))
		case !utf8.ValidString(value):
			return command.Usagef("--start %q: the value must be UTF-8", key+"="+value)
		case !sys.Node(id).CanStart():
			return fmt.Errorf("%s of %s takes no start value", sys.NameOf(id), sys.Name)
		}
		sys.Starts[id] = value
		return nil
	})
}

// setFaults sets the faults that can happen to agents and to the network, and how often.
func setFaults(c *command.Call, sys *model.System) {
	agents := func(flag string, otherwise []model.ID) []model.ID {
		text := c.String(flag)
		if text == "" { // also in the run command, where the flag is repeatable and has times
			return otherwise
		}
		ids, err := agentList(text, sys)
		if err != nil {
			c.Failf("--%s %s: %s", flag, text, err)
		}
		return ids
	}
	sys.Wipe, sys.Restart, sys.Crash = agents("wipe", sys.Wipe), agents("restart", sys.Restart), agents("crash", sys.Crash)
	sys.Lossy = c.Bool("lossy") || sys.Lossy
	sys.TimersLast = c.Bool("timers-last") || sys.TimersLast
	if c.Bool("faults") {
		*sys = sys.WithFaults()
	}
	for _, b := range model.AllBudgets() {
		flag := "max-" + b.String()
		if b == model.Timeouts && c.String(flag) == timeouts.Unlimited {
			delete(sys.Budgets, b)
			continue
		}
		alone := *sys
		alone.TimersLast = false // an error about it does not belong to this flag
		alone.Budgets = map[model.Budget]int{b: Number(c, flag, 0, math.MaxInt32, sys.Budgets[b])}
		forbidsFault := c.IsSet(flag) && b != model.Timeouts && alone.Budgets[b] == 0
		switch {
		case forbidsFault && alone.Check() != nil:
			delete(sys.Budgets, b) // the fault cannot happen anyway
		case c.IsSet(flag) && alone.Check() != nil:
			c.Failf("--%s: %s", flag, alone.Check())
		case c.IsSet(flag):
			sys.Budgets[b] = alone.Budgets[b]
		case c.IsSet("from") && alone.Check() != nil:
			delete(sys.Budgets, b) // the fault cannot happen in the setting of the trace
		}
	}
	if c.IsSet("max-behind") {
		sys.MaxBehind = new(Number(c, "max-behind", 0, math.MaxInt32, 0))
	}
	sys.SlowRestarts = c.Bool("slow-restarts") || sys.SlowRestarts
	if _, losesPower := sys.Budgets[model.PowerFailures]; c.Bool("slow-restarts") && len(sys.Restart)+len(sys.Upgrade) == 0 && !losesPower {
		c.Failf("--slow-restarts: no agent may restart; add --restart or --max-power-failures")
	}
}

// setSnapshot reads the start state from a step of a trace.
func setSnapshot(c *command.Call, from string, sys *model.System) error {
	file, seq, err := validate.ParseStep(from)
	if err != nil {
		return err
	}
	traced, files, err := validate.Setting([]string{filepath.Dir(file)})
	if err != nil {
		return err
	}
	traced.Algo = sys.Name
	ran, err := c.System(traced)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	sys.Snapshot, err = validate.Snapshot(&ran, files, filepath.Clean(file), seq)
	sys.Starts, sys.OtherStarts = ran.Starts, nil
	return err
}
