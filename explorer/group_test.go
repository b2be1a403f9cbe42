package explorer_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// exchange connects the members of a group in this process.
type exchange struct {
	mu      sync.Mutex
	arrived *sync.Cond
	members int
	round   int        // the number of completed exchanges
	waiting int        // the members that have sent for the next one
	sent    [][][]byte // by sender
	last    [][][]byte // those of the last exchange
	err     error
	fail    int // the exchange that fails; 0: none
}

func newExchange(members int) *exchange {
	h := &exchange{members: members, sent: make([][][]byte, members)}
	h.arrived = sync.NewCond(&h.mu)
	return h
}

type member struct {
	*exchange
	self int
}

func (m member) Members() (all, self int) { return m.members, m.self }

func (m member) Exchange(to [][]byte) ([][]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	copied := make([][]byte, len(to))
	for i := range to {
		copied[i] = slices.Clone(to[i])
	}
	m.sent[m.self] = copied
	round := m.round
	if m.waiting++; m.waiting == m.members {
		m.last, m.sent = m.sent, make([][][]byte, m.members)
		m.waiting, m.round = 0, m.round+1
		if m.round == m.fail {
			m.err = errLost
		}
		m.arrived.Broadcast()
	}
	for m.round == round && m.err == nil {
		m.arrived.Wait()
	}
	if m.err != nil {
		return nil, m.err
	}
	from := make([][]byte, m.members)
	for i := range from {
		from[i] = m.last[i][m.self]
	}
	return from, nil
}

var errLost = errors.New("a member is lost")

// exploreTogether explores a system with several members, and returns the report of the first after
// comparing it with those of the others.
func exploreTogether(t testing.TB, sys model.System, o explorer.Options, h *exchange) (*explorer.Report, error) {
	t.Helper()
	reports, errs := exploreEach(t, slices.Repeat([]model.System{sys}, h.members), o, h)
	if err := errors.Join(errs...); err != nil {
		return nil, errs[0]
	}
	for _, r := range reports[1:] {
		if diff := cmp.Diff(render(t, reports[0]), render(t, r)); diff != "" {
			t.Fatalf("the members have different reports (-first +other):\n%s", diff)
		}
	}
	return reports[0], nil
}

// exploreEach lets each member explore its own system.
func exploreEach(t testing.TB, systems []model.System, o explorer.Options, h *exchange) (reports []*explorer.Report, errs []error) {
	return together(t, systems, o, h, explorer.Explore)
}

type exploreFunc func(context.Context, model.System, explorer.Options) (*explorer.Report, error)

func together(t testing.TB, systems []model.System, o explorer.Options, h *exchange, explore exploreFunc) (reports []*explorer.Report, errs []error) {
	reports, errs = make([]*explorer.Report, h.members), make([]error, h.members)
	var wg sync.WaitGroup
	for i, sys := range systems {
		wg.Go(func() {
			o := o
			o.Group = member{h, i}
			reports[i], errs[i] = explore(t.Context(), sys, o)
			if errs[i] != nil {
				h.mu.Lock()
				h.err = errs[i]
				h.arrived.Broadcast()
				h.mu.Unlock()
			}
		})
	}
	wg.Wait()
	return reports, errs
}

// If a handler does something else in one of the processes, all report the same error.
func TestGroupDisagrees(t *testing.T) {
	for name, c := range map[string]struct {
		differently func(n int) int
		want        string
	}{
		"another result": {func(n int) int { return n + 1 }, "an own action or Fresh of agent 1 in state 3 is not pure: it returns different results in different processes\n"},
		"a panic":        {func(int) int { panic("out of order") }, "an own action \"count\" of agent 1 in state 3 panics: out of order\n"},
		"no result":      {func(int) int { select {} }, "an own action \"count\" of agent 1 in state 3 did not return within 500ms\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var systems []model.System
			for member := range 3 {
				count := action("count", func(n int) (int, []model.Message[int], bool) {
					if member == 1 && n == 3 {
						return c.differently(n + 1), nil, true
					}
					return n + 1, nil, n < 9
				})
				systems = append(systems, model.System{Agents: []model.Node{model.Of(scripted[int, int]{actions: count})}})
			}
			_, errs := exploreEach(t, systems, explorer.Options{HandlerTime: 500 * time.Millisecond}, newExchange(3))
			for i, err := range errs {
				if err == nil || !strings.HasPrefix(err.Error(), c.want) {
					t.Errorf("member %d: %v", i, err)
				}
			}
		})
	}
}

// Several processes give the same report as one.
func TestGroupOfRandomSystems(t *testing.T) {
	longtest.RequireOrRace(t)
	for seed := range longtest.Scale[uint64](10, 200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			sys := draw(seed)
			o := explorer.Options{KeepGoing: seed%2 == 0, Graph: explorer.LabelGraph, Workers: 1 + int(seed%3)}
			if seed%16 == 0 {
				sys = drawLong(seed)
			}
			addFeatures(seed, &sys)
			if seed%5 == 3 {
				sys = drawInEnvironment(seed)
			}
			sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() })
			o.MaxStates = 3000
			if first := explore(t, sys, o); !first.Complete {
				depth := min(first.Depth-1, 3)
				o.Depth = &depth
			}
			o.MaxStates = 0
			want := render(t, explore(t, sys, o))
			for _, members := range []int{1, 2, 3} {
				r, err := exploreTogether(t, sys, o, newExchange(members))
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, render(t, r)); diff != "" {
					t.Fatalf("%d members (-one process +group):\n%s", members, diff)
				}
			}
		})
	}
}

// Several processes that remove dead messages find the same as one that does not, and all have the
// report of one that does.
func TestGroupReduces(t *testing.T) {
	reduced := 0
	for seed := range longtest.Scale[uint64](15, 200) {
		sys := draw(seed)
		addFeatures(seed, &sys)
		sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() })
		o := explorer.Options{KeepGoing: seed%2 == 0, Graph: explorer.LabelGraph, NoReduction: true, MaxStates: 3000}
		whole := explore(t, sys, o)
		if slices.ContainsFunc(whole.Bounds, func(b explorer.Bound) bool { return b.Name == "states" }) {
			continue
		}
		o.NoReduction, o.MaxStates = false, 0
		h := newExchange(2 + int(seed%2))
		reports, errs := together(t, slices.Repeat([]model.System{sys}, h.members), o, h, func(ctx context.Context, sys model.System, o explorer.Options) (*explorer.Report, error) {
			return explorer.ExploreReduced(ctx, sys, o, int64(1+seed%20))
		})
		if err := errors.Join(errs...); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if reports[0].Reduced {
			reduced++
		}
		if diff := cmp.Diff(findings(whole, whole), findings(reports[0], whole)); diff != "" {
			t.Errorf("seed %d (-whole +reduced):\n%s", seed, diff)
		}
		one, err := explorer.ExploreReduced(t.Context(), sys, o, int64(1+seed%20))
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range reports {
			if diff := cmp.Diff(render(t, one), render(t, r)); diff != "" {
				t.Errorf("seed %d (-one process +group):\n%s", seed, diff)
			}
		}
	}
	if reduced == 0 {
		t.Error("no search was reduced")
	}
}

// A limit ends the search in all processes, with the same report.
func TestGroupWithLimit(t *testing.T) {
	longtest.RequireOrRace(t)
	for seed := range longtest.Scale[uint64](30, 200) {
		sys := draw(seed)
		addFeatures(seed, &sys)
		sys.Properties = slices.DeleteFunc(sys.Properties, func(p model.Property) bool { return p.Kind.Liveness() })
		o := explorer.Options{KeepGoing: seed%2 == 0, Graph: explorer.Graph(seed % 3), Cover: seed%5 == 0, MaxStates: int64(1 + seed*7%900), MaxMemory: 1 << 40}
		if _, err := exploreTogether(t, sys, o, newExchange(3)); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// Several processes give the same report as one for the algorithms that come with caulk.
func TestGroupOfAlgorithms(t *testing.T) {
	longtest.Require(t)
	if raceDetector {
		t.Skip("it takes too long, and TestGroupOfRandomSystems runs the same code")
	}
	for name, sys := range everyAlgorithm(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sys.Properties = slices.DeleteFunc(slices.Clone(sys.Properties), func(p model.Property) bool { return p.Kind.Liveness() })
			o := explorer.Options{Workers: 2, MaxStates: longtest.Scale[int64](5_000, 20_000)}
			if first := explore(t, sys, o); !first.Complete {
				depth := first.Depth - 1
				o.Depth = &depth
			}
			o.MaxStates = 0
			one := explore(t, sys, o)
			r, err := exploreTogether(t, sys, o, newExchange(2))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(render(t, one), render(t, r)); diff != "" {
				t.Errorf("(-one process +group):\n%s", diff)
			}
		})
	}
}

// A group that loses a member returns the error, and continues from the last checkpoint, also with another
// number of members, or alone.
func TestGroupResumes(t *testing.T) {
	longtest.RequireOrRace(t)
	sys := made(t, "paxosregister", model.Config{Params: map[string]int{"clients": 2}})
	want := render(t, explore(t, sys, explorer.Options{}))
	for fail := 40; fail < min(longtest.Scale(100, 400), 400); fail += 60 {
		o := explorer.Options{Workers: 1, Checkpoint: filepath.Join(t.TempDir(), "search"), CheckpointEvery: 1}
		h := newExchange(3)
		h.fail = fail
		if _, err := exploreTogether(t, sys, o, h); !errors.Is(err, errLost) {
			t.Fatalf("the error is %v", err)
		}
		if _, err := os.Stat(o.Checkpoint); err != nil {
			t.Fatal(err)
		}
		o.Resume = o.Checkpoint
		for _, members := range []int{2, 3} {
			o.Checkpoint = ""
			r, err := exploreTogether(t, sys, o, newExchange(members))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, render(t, r)); diff != "" {
				t.Errorf("%d members after %d exchanges (-one process +group):\n%s", members, fail, diff)
			}
		}
		if diff := cmp.Diff(want, render(t, explore(t, sys, o))); diff != "" {
			t.Errorf("alone after %d exchanges (-one process +group):\n%s", fail, diff)
		}
	}
}
