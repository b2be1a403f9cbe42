package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// ConnectTest lets service.Check and scenario.Run run the command in TestCommand. It is called by a file that the command line
// adds to the tests that it builds; other programs do not need it.
func ConnectTest() {
	servicetest.Command = runOnService //tidy:unordered it is set once, before any test
}

// runOnService runs the command that runInTest has passed to this test.
func runOnService(test servicetest.Test) int {
	var line []string
	if err := json.Unmarshal([]byte(os.Getenv(TestCommand)), &line); err != nil || len(line) < 2 {
		fmt.Fprintf(os.Stderr, "caulk: $%s is not a command line: unset it\n", TestCommand)
		return command.StatusBad
	}
	// An interrupt can come twice: from the terminal, and from runInTest.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	p := newProgram(line[1], Streams{os.Stdin, os.Stdout, os.Stderr})
	p.Invocation = cmp.Or(os.Getenv(servicetest.InvocationVariable), p.Invocation)
	p.Subject = serviceSubject{}
	if test.Scenario != nil {
		setting := test.Scenario.Setting
		setting.Algo = line[0]
		p.Subject = scenarioSubject{defaults: &setting}
		p.CheckPurity = func(ctx context.Context, _ *model.System) error { return test.Scenario.CheckPurity(ctx) }
		ctx = children.With(ctx, test.Name, children.OfTest(flag.Lookup("test.run").Value.String()))
	}
	for _, cmd := range p.Commands {
		if cmd.Name == "explore" && test.Scenario == nil {
			cmd.Action = exploreService
		}
		withService(cmd, line[0], test)
	}
	return p.Run(ctx, line[2:])
}

// withService makes the service or the scenario of a test the only algorithm of a command.
func withService(cmd *command.Command, name string, test servicetest.Test) {
	action := cmd.Action
	cmd.Action = func(c *command.Call) error {
		if pkg, wanted, _ := servicetest.SplitName(name); servicetest.TestName(wanted) != test.Name {
			c.Warnf("only %s.%s is checked: to check another subtest, name it", pkg, test.Name)
		}
		handlerTime, _ := time.ParseDuration(c.String("handler-time")) // the command reports a bad value
		algorithm, release, err := test.Open(name, handlerTime)
		if err != nil {
			return err
		}
		defer release()
		c.Algorithms = []model.Algorithm{algorithm}
		if test.Scenario != nil {
			useScenario(c, test.Scenario)
		}
		return action(c)
	}
}

// exploreService is the command explore for a service. It gives no advice, because the notes of the report do.
func exploreService(c *command.Call) error {
	if c.IsSet("itf") {
		return command.Usagef("--itf: the states of a service are not values that a file can hold; use --json or --html")
	}
	sys, options, out := readExplore(c)
	r, err := search(c, sys, options)
	if err != nil {
		return err
	}
	return deliverSearch(c, out, r, sys, commandLinesOf(c, sys))
}

// serviceSubject is the command.Subject in the test of a service.
type serviceSubject struct{}

func (serviceSubject) ReadSystem(c *command.Call, base *trace.Setting) *model.System {
	return flags.ReadService(c, base)
}

// CheckEffort refuses nothing: the effort of a service is one limit among others.
func (serviceSubject) CheckEffort(*command.Call) {}

func (serviceSubject) Search(c *command.Call, sys *model.System, o explorer.Options) (*explorer.Report, error) {
	if c.IsSet("machines") {
		return nil, command.Usagef("--machines: a service can only be explored by one process")
	}
	if c.IsSet("checkpoint") {
		c.Warnf("--checkpoint: only the setting of a service is saved, so --resume starts the search again")
	}
	if !c.IsSet("dot", "svg", "png") { // a diagram costs shortcuts
		o.Graph = explorer.NoGraph
	}
	meter := showProgress(c, &o, "")
	defer meter.Clear()
	saved, _ := explorer.ReadCheckpoint(o.Resume) // before the search replaces it; without one, the setting has no faults
	r, err := servicetest.Of(sys).Explore(c.Context, o)
	if r != nil {
		servicetest.LeftOut(r, servicetest.Unexplored(&saved.Setting))
	}
	return r, err
}
