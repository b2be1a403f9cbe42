package service

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/source"
	"github.com/caulk-go/caulk/internal/steps"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/oldpath"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/trace"
)

// runCommand runs the caulk command on the test and exits, if that command has started this program.
func (test *Test[S]) runCommand(t checkCall) {
	if os.Getenv(servicetest.CommandVariable) == "" {
		return
	}
	mark := func(text string) {
		if err := os.WriteFile(os.Getenv(servicetest.ReachedVariable), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	mark("running")
	status := 2
	if servicetest.Command != nil {
		status = servicetest.Command(test.forCommand(t))
	} else {
		fmt.Fprintln(os.Stderr, "caulk: this command is older than the caulk in go.mod: install that version of github.com/caulk-go/caulk/cmd/caulk")
	}
	mark("")
	os.Exit(status)
}

func (test *Test[S]) forCommand(t checkCall) servicetest.Test {
	site := append(source.Adapters{}.Site(bubble.CurrentStack()), steps.Frame{})[0]
	return servicetest.Test{Name: t.Name(), Open: func(name string, handlerTime time.Duration) (model.Algorithm, func(), error) {
		test.Options.HandlerTime = cmp.Or(handlerTime, test.Options.HandlerTime)
		untyped, release, err := test.open(t.T)
		host := new(sync.Mutex)
		a := agent{name: name, test: untyped, host: host, call: t, site: site, adapters: test.adapters()}
		return algorithm(a), func() {
			host.Lock() // for good: a request of the browser can still be running
			release()
		}, err
	}}
}

// algorithm returns a test as an algorithm whose parameters are the faults.
func algorithm(base agent) model.Algorithm {
	test := base.test
	return model.Algorithm{
		Name: base.name, Summary: "the service that this Go test checks",
		Params: []model.Param{
			{Name: servicetest.Crashes, Doc: "Faults.Crashes", Default: test.Faults.Crashes, Max: math.MaxInt16},
			{Name: servicetest.Timeouts, Doc: "Faults.Timeouts", Default: test.Faults.Timeouts, Max: math.MaxInt16},
			{Name: servicetest.Cancels, Doc: "Faults.Cancels", Default: test.Faults.Cancels, Max: math.MaxInt16},
		},
		Make: func(c model.Config) model.System {
			a := new(base)
			a.test.Faults = rules.Faults{Crashes: c.Params[servicetest.Crashes], Timeouts: c.Params[servicetest.Timeouts], Cancels: c.Params[servicetest.Cancels]}
			sys := a.test.LazySystem(a.host, func() []rules.Move { return a.shown })
			a.Node = sys.Agents[0].(search.Node)
			sys.Agents[0] = a
			return sys
		},
	}
}

func paramsOf(f rules.Faults) map[string]int {
	return map[string]int{servicetest.Crashes: f.Crashes, servicetest.Timeouts: f.Timeouts, servicetest.Cancels: f.Cancels}
}

// agent is the only agent of a test's system. It implements servicetest.Service.
type agent struct {
	search.Node
	name     string
	test     search.Test
	host     *sync.Mutex // guards test.Host, which all systems of the test share
	call     checkCall   // its number is 0 in Explore
	site     steps.Frame
	adapters source.Adapters

	found []trace.Step // the path of the last violation, whose story is known
	story *steps.Story
	shown []rules.Move // of the last story, whose spans the system then offers
}

func (a *agent) Explore(ctx context.Context, o explorer.Options) (*explorer.Report, error) {
	a.host.Lock()
	defer a.host.Unlock()
	test := a.test
	test.Effort = cmp.Or(o.Effort, test.Effort)
	result, err := runAs(ctx, a.name, test, o)
	if err != nil {
		return nil, err
	}
	if result.Path != nil {
		a.found = result.Report.Violation.Path
		a.story = a.tell(*result.Path)
	}
	if passes(result.Report) {
		result.Report.Notes = append(result.Report.Notes, generalNote(&a.test))
	}
	return result.Report, nil
}

func (a *agent) Site() steps.Frame { return a.site }

func (a *agent) Tell(path []trace.Step) *steps.Story {
	a.host.Lock()
	defer a.host.Unlock()
	if a.story != nil && slices.Equal(path, a.found) {
		return a.story
	}
	var p search.Path
	_ = a.test.Directly(func(r *rules.Rules) { // the story ends where the service is refused
		p.Rules = r
		p.Moves, _ = a.test.Follow(r, path)
	})
	return a.tell(p)
}

func (a *agent) tell(p search.Path) *steps.Story {
	a.shown = p.Moves
	told := story.Tell(p.Rules, p.Moves, a.adapters)
	if a.call.Number > 0 {
		told.Command = a.call.command(p.Moves)
	}
	return told
}

func (a *agent) Replay(p trace.Path) (servicetest.Replay, error) {
	a.host.Lock()
	defer a.host.Unlock()
	replay := servicetest.Replay{Old: oldpath.Is(p)}
	if err := a.test.CheckFirstRun(); err != nil {
		return replay, explain(a.test, err)
	}
	properties := slices.DeleteFunc([]string{p.Property}, func(name string) bool { return name == "" })
	run := replayStored
	if replay.Old {
		run = replayOld
	}
	r, err := run(a.test, p.Steps, properties)
	if err != nil {
		return replay, explain(a.test, err)
	}
	replay.Made = r.made
	replay.Possible = r.possible
	replay.Violation = r.violation
	replay.Advice = r.advice
	replay.Story = a.tell(r.Path)
	return replay, explain(a.test, nil)
}
