package asagent

import (
	"errors"
	"slices"
	"sync"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/complete"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/graph"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/script"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/story"
)

// lazySystem returns a test as a system without any shortcut, whose agent is an *adapter. Starting it makes all
// later searches on the host slower; before that, it costs nothing. It holds the lock while it uses the host.
//
// Of the bounds, it keeps only the delays and the wake-ups. more returns further moves whose spans it offers.
func lazySystem(t *setup.Test, host sync.Locker, more func() []rules.Move) model.System {
	a := &adapter{host: host}
	a.start = sync.OnceFunc(func() {
		host.Lock()
		defer host.Unlock()
		t.Host.AssumeFeatures()
		r := t.DirectRules()
		a.open(t.DirectMonitor(r, nil, 0), &graph.Keys{Test: &t.Test, Lives: true, Results: true}, r.Start())
	})
	a.expand = func(s *rules.State, yield complete.SuccessorFunc) {
		for m, next := range t.Bounds.On(a.graph.Monitor.Rules, bounds.FineClock).Every(s, more()) {
			yield([]rules.Move{m}, next)
		}
	}
	return a.system(t.NewJudge(0))
}

// adapter presents a graph as an agent, and expands it as far as it is asked.
type adapter struct {
	model.Node
	host   sync.Locker
	start  func()
	expand func(s *rules.State, yield complete.SuccessorFunc)

	mu    sync.Mutex
	graph *graph.Graph
	shown []shown
	seen  map[int]bool // see shown; for the next vertex
}

// shown is what the adapter knows of a vertex.
type shown struct {
	label    string
	data     []*fake.Data
	seen     map[int]bool // for each property that applies, whether it is reached
	outcomes []model.Outcome
}

func (a *adapter) open(m *judge.Monitor, keys *graph.Keys, start *rules.State) {
	a.graph = graph.New(m, keys, func(property int, isReached bool) { a.seen[property] = isReached })
	a.add(graph.None, start)
}

func (a *adapter) add(from uint32, s *rules.State) uint32 {
	a.seen = map[int]bool{}
	n := a.graph.Add(from, s)
	if int(n) == len(a.shown) {
		a.shown = append(a.shown, shown{label: story.Label(a.graph.Monitor.Rules, s), data: s.Data, seen: a.seen})
	}
	return n
}

func (a *adapter) at(n uint32) (shown, graph.Vertex) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.shown[n], a.graph.Vertices[n]
}

// system returns the system, with a property for each of a judge. They only repeat what the graph knows.
func (a *adapter) system(j *judge.Judge) model.System {
	a.Node = model.Named("service", model.Of(agent{a}))
	sys := model.System{Agents: []model.Node{a}}
	for i, p := range j.All {
		property := model.Always(p.Name, func(v model.View) error {
			_, at := a.at(v.State(1).(uint32))
			k := slices.IndexFunc(at.Failures, func(f process.Failure) bool { return f.Property == p.Name })
			if k < 0 {
				return nil
			}
			return errors.New(at.Failures[k].Reason)
		})
		if p.Kind == model.KindSometimes {
			property = model.Sometimes(p.Name, func(v model.View) bool {
				at, _ := a.at(v.State(1).(uint32))
				return at.seen[i]
			})
		}
		property.Doc = p.Doc
		sys.Properties = append(sys.Properties, property)
	}
	return sys
}

// Fresh implements model.Node.
func (a *adapter) Fresh(self model.ID, population []model.ID, incarnation int) model.Result {
	a.start()
	return a.Node.Fresh(self, population, incarnation)
}

// ListOutcomes is called by package model in place of the actions.
func (a *adapter) ListOutcomes(at model.Site, l model.Local) []model.Outcome {
	a.host.Lock()
	defer a.host.Unlock()
	a.mu.Lock()
	defer a.mu.Unlock()
	from := l.State.(uint32)
	if s := a.graph.Vertices[from].State; s != nil {
		a.graph.Vertices[from].State = nil
		var names []string
		a.expand(s, func(moves []rules.Move, next *rules.State) {
			names = script.AppendName(names, a.graph.Monitor.Rules, s, moves[0], next)
			o := model.Outcome{Move: script.Action(names[len(names)-1]), Next: model.Local{State: a.add(from, next)}}
			a.shown[from].outcomes = append(a.shown[from].outcomes, o)
		})
	}
	return append(at.Buffer[:0], a.shown[from].outcomes...)
}

// agent has the methods that every agent needs.
type agent struct{ adapter *adapter }

type messages = []model.Message[struct{}]

func (agent) Fresh(model.ID, []model.ID, int) (uint32, messages) { return 0, nil }

func (agent) Receive(n uint32, _ model.Message[struct{}]) (uint32, messages) { return n, nil }

// Actions only announces that there are some: the adapter lists them.
func (agent) Actions() []model.Action[uint32, struct{}] {
	return []model.Action[uint32, struct{}]{{Name: "move", Do: func(n uint32) (uint32, messages, bool) { return n, nil, false }}}
}

func (a agent) Label(n uint32) string {
	v, _ := a.adapter.at(n)
	return v.label
}

// Present returns the data of the fakes, by their names.
func (a agent) Present(n uint32) any {
	v, _ := a.adapter.at(n)
	data := map[string]any{}
	for i, f := range a.adapter.graph.Monitor.Rules.Table.Host.Fakes {
		data[f.Name] = f.Present(v.data[i].Value)
	}
	return data
}
