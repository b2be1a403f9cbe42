package explorer_test

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"log"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/rolling"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

type ballots = []model.Message[int]

// voterOf asks a value of any type whether to grant a vote. Its state counts the requests.
type voterOf[T any] struct {
	memory T
	grants func(memory *T, candidate model.ID) bool
	begin  func(memory *T, self model.ID) // can be nil
}

func (v *voterOf[T]) Fresh(self model.ID, _ []model.ID, _ int) (int, ballots) {
	if v.begin != nil {
		v.begin(&v.memory, self)
	}
	return 0, nil
}

func (v *voterOf[T]) Receive(requests int, m model.Message[int]) (int, ballots) {
	if v.grants(&v.memory, m.From) {
		return requests + 1, m.Reply(1)
	}
	return requests + 1, nil
}

func voterWith[T any](memory T, grants func(memory *T, candidate model.ID) bool) model.Node {
	return model.Of(&voterOf[T]{memory: memory, grants: grants})
}

// grantOnce keeps a vote in a variable.
func grantOnce(votedFor *model.ID, candidate model.ID) bool {
	if *votedFor == 0 {
		*votedFor = candidate
	}
	return *votedFor == candidate
}

type nominee struct{}

func (nominee) Fresh(model.ID, []model.ID, int) (bool, ballots)  { return false, model.Send(1, 0) }
func (nominee) Receive(bool, model.Message[int]) (bool, ballots) { return true, nil }

// electionWith has two nominees, and a voter that can be wiped.
func electionWith(voter model.Node) model.System {
	return model.System{
		Agents: []model.Node{voter, model.Of(nominee{}), model.Of(nominee{})},
		Wipe:   []model.ID{1}, Budgets: map[model.Budget]int{model.Wipes: 1},
		Properties: []model.Property{model.EachPair("one winner", func(_ model.ID, a bool, _ model.ID, b bool) error { return errorIf(a && b) })},
	}
}

// wantImpurity searches new systems without and with an effort.
func wantImpurity(t *testing.T, system func() model.System, says string) {
	t.Helper()
	for effort := range 2 {
		r, err := explorer.Explore(t.Context(), system(), explorer.Options{Effort: effort})
		if _, isImpure := errors.AsType[*call.ImpureError](err); !isImpure || !strings.Contains(err.Error(), says) {
			t.Errorf("with an effort of %d, the error is %v, want one with %q; the report is %+v", effort, err, says, r)
		}
	}
}

type lockedVote struct {
	sync.Mutex
	votedFor model.ID
}

func TestAVoteInTheValueOfAnAgentIsNoticed(t *testing.T) {
	inField := func() model.Node { return voterWith(0, grantOnce) }
	for name, voter := range map[string]func() model.Node{
		"in a field":  inField,
		"with a role": func() model.Node { return model.Named("voter", inField()) },
		"with choices": func() model.Node {
			return model.Choosing(func(model.Chooser) model.Node { return inField() })
		},
		"in a slice": func() model.Node {
			return voterWith(make([]model.ID, 1), func(votes *[]model.ID, id model.ID) bool { return grantOnce(&(*votes)[0], id) })
		},
		"in a map": func() model.Node {
			return voterWith(map[model.ID]bool{}, func(votes *map[model.ID]bool, id model.ID) bool {
				if len(*votes) == 0 {
					(*votes)[id] = true
				}
				return (*votes)[id]
			})
		},
		"behind a lock": func() model.Node {
			return voterWith(&lockedVote{}, func(vote **lockedVote, id model.ID) bool {
				(*vote).Lock()
				defer (*vote).Unlock()
				return grantOnce(&(*vote).votedFor, id)
			})
		},
		"in an atomic": func() model.Node {
			return voterWith(atomic.Int64{}, func(vote *atomic.Int64, id model.ID) bool {
				vote.CompareAndSwap(0, int64(id))
				return vote.Load() == int64(id)
			})
		},
		"in a sync.Map": func() model.Node {
			return voterWith(&sync.Map{}, func(votes **sync.Map, id model.ID) bool {
				first, _ := (*votes).LoadOrStore("term 1", id)
				return first == id
			})
		},
		"beside a pool": func() model.Node {
			type memory struct {
				votedFor model.ID
				buffers  *sync.Pool
			}
			buffers := &sync.Pool{New: func() any { return &bytes.Buffer{} }}
			return voterWith(memory{buffers: buffers}, func(m *memory, id model.ID) bool {
				m.buffers.Put(m.buffers.Get().(*bytes.Buffer))
				return grantOnce(&m.votedFor, id)
			})
		},
		"beside a channel": func() model.Node {
			type memory struct {
				votedFor model.ID
				done     chan bool
			}
			return voterWith(&memory{done: make(chan bool)}, func(m **memory, id model.ID) bool { return grantOnce(&(*m).votedFor, id) })
		},
		"beside a logger": func() model.Node {
			type memory struct {
				votedFor model.ID
				test     *testing.T
			}
			return voterWith(memory{test: t}, func(m *memory, id model.ID) bool { return grantOnce(&m.votedFor, id) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			wantImpurity(t, func() model.System { return electionWith(voter()) }, "the search has changed memory in the value")
		})
	}
}

// lateNominee asks for the vote after many steps.
type lateNominee struct{ steps int }

type campaign struct {
	Steps  int
	HasWon bool
}

func (lateNominee) Fresh(model.ID, []model.ID, int) (campaign, ballots) { return campaign{}, nil }

func (lateNominee) Receive(c campaign, _ model.Message[int]) (campaign, ballots) {
	return campaign{c.Steps, true}, nil
}

func (n lateNominee) Actions() []model.Action[campaign, int] {
	return []model.Action[campaign, int]{{Name: "prepare", Do: func(c campaign) (_ campaign, sent ballots, _ bool) {
		c.Steps++
		if c.Steps == n.steps {
			sent = model.Send(1, 0)
		}
		return c, sent, c.Steps <= n.steps
	}}}
}

// Nearly all calls are those of the nominees, and the first search of an effort ends before they ask.
func TestALateVoteIsNoticed(t *testing.T) {
	longtest.Require(t)
	for effort, steps := range [][]int{{1, 5000}, {200, 200, 200}} {
		sys := electionWith(voterWith(0, grantOnce))
		sys.Agents = sys.Agents[:1]
		for _, n := range steps {
			sys.Agents = append(sys.Agents, model.Of(lateNominee{n}))
		}
		sys.Properties[0] = model.EachPair("one winner", func(_ model.ID, a campaign, _ model.ID, b campaign) error { return errorIf(a.HasWon && b.HasWon) })
		if _, err := explorer.Explore(t.Context(), sys, explorer.Options{Effort: effort}); err == nil || !strings.Contains(err.Error(), "is not pure") {
			t.Errorf("with the steps %v, the error is %v", steps, err)
		}
	}
}

func TestAReportLeavesOutAParameterThatWasSetLater(t *testing.T) {
	a := model.Algorithm{Name: "a", Params: []model.Param{{Name: "n", Max: 9}, {Name: "m", Max: 9}}, Make: func(model.Config) model.System {
		return model.System{Agents: []model.Node{model.Of(highest{})}}
	}}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	sys.Params["n"] = 5
	if r := explore(t, sys, explorer.Options{}); !maps.Equal(r.Params, map[string]int{"m": 0}) {
		t.Errorf("the parameters are %v", r.Params)
	}
}

func TestAVoteInAnOlderVersionIsNoticed(t *testing.T) {
	wantImpurity(t, func() model.System {
		refuses := voterWith(0, func(*int, model.ID) bool { return false })
		sys, err := rolling.System(electionWith(voterWith(0, grantOnce)), electionWith(refuses), rolling.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return sys
	}, "the search has changed memory")
}

// The second request is granted, whoever has sent it. Two calls in a row agree about that.
func TestWhatALaterCallChangesInAClosureIsNoticed(t *testing.T) {
	wantImpurity(t, func() model.System {
		hasSeenLast := false
		return electionWith(voterWith(0, func(_ *int, id model.ID) bool {
			hasSeenLast = hasSeenLast || id == 3
			return hasSeenLast && id == 2
		}))
	}, "Receive of agent 1 in state 0 given 0 from 2 is not pure: a later call returns a different result\n")
}

// correctVoters returns agents that change their values, although their results depend only on their arguments.
func correctVoters(t *testing.T) map[string]model.Node {
	type cache struct {
		sync.Mutex
		answers map[model.ID]bool
	}
	type aliased struct {
		all  *[4]int
		view []int
	}
	var outerLock sync.Mutex
	type hooked struct {
		sync.Mutex
		hook func(model.ID)
	}
	hookedCalls := map[model.ID]int{}
	all := new([4]int)
	lazy := &voterOf[map[model.ID]bool]{}
	fill := sync.OnceFunc(func() { lazy.memory = map[model.ID]bool{2: true} })
	lazy.grants = func(table *map[model.ID]bool, id model.ID) bool {
		fill()
		return (*table)[id]
	}
	return map[string]model.Node{
		"a counter": voterWith(new(int64), func(calls **int64, id model.ID) bool {
			atomic.AddInt64(*calls, 1)
			return id == 2
		}),
		"a cache": voterWith(&cache{answers: map[model.ID]bool{}}, func(c **cache, id model.ID) bool {
			(*c).Lock()
			defer (*c).Unlock()
			(*c).answers[id] = id == 2
			return (*c).answers[id]
		}),
		"a cache with a lock elsewhere": voterWith(map[int]bool{}, func(seen *map[int]bool, id model.ID) bool {
			outerLock.Lock()
			defer outerLock.Unlock()
			(*seen)[len(*seen)] = true
			return id == 2
		}),
		"a hook under a lock": voterWith(&hooked{hook: func(id model.ID) { hookedCalls[id]++ }}, func(h **hooked, id model.ID) bool {
			(*h).Lock()
			defer (*h).Unlock()
			(*h).hook(id)
			return id == 2
		}),
		"alone: a log in a builder": voterWith(&strings.Builder{}, func(log **strings.Builder, id model.ID) bool {
			if id == 3 {
				(*log).Reset()
			}
			(*log).WriteString("request")
			return id == 2
		}),
		"a logger": voterWith(log.New(&bytes.Buffer{}, "", 0), func(l **log.Logger, id model.ID) bool {
			(*l).Print(id)
			return id == 2
		}),
		"a structured logger": voterWith(slog.New(slog.NewTextHandler(&bytes.Buffer{}, nil)), func(l **slog.Logger, id model.ID) bool {
			(*l).Info("request", "from", id)
			return id == 2
		}),
		"the test": voterWith(t, func(t **testing.T, id model.ID) bool {
			(*t).Helper()
			return id == 2
		}),
		"alone: its own ID": model.Of(&voterOf[model.ID]{
			begin:  func(own *model.ID, self model.ID) { *own = self },
			grants: func(own *model.ID, id model.ID) bool { return id == *own+1 },
		}),
		"alone: a table that a closure fills": model.Of(lazy),
		"alone: scratch space with two names": voterWith(aliased{all, all[:]}, func(m *aliased, id model.ID) bool {
			clear(m.all[:])
			m.view[id]++
			return m.view[2] == 1
		}),
	}
}

// Unless they are to run alone, several searches share each agent, as parallel cases can.
func TestConcurrentWritesThatChangeNoResultAreAccepted(t *testing.T) {
	for name, voter := range correctVoters(t) {
		count := 4
		if strings.HasPrefix(name, "alone") {
			count = 1
		}
		var searches sync.WaitGroup
		for n := range count {
			searches.Go(func() {
				r, err := explorer.Explore(t.Context(), electionWith(voter), explorer.Options{Effort: n % 2})
				if err != nil || r.Verdict != explorer.Holds {
					t.Errorf("%s: the error is %v, and the report %+v", name, err, r)
				}
			})
		}
		searches.Wait()
	}
}

func TestTheWritesOfAnEarlierSearchAreAccepted(t *testing.T) {
	for name, voter := range correctVoters(t) {
		for range 2 {
			if _, err := explorer.Explore(t.Context(), electionWith(voter), explorer.Options{}); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// highest keeps the highest number that it has received. After 1, it sends itself further numbers.
type highest struct{ numbers []int }

func (highest) Fresh(self model.ID, _ []model.ID, _ int) (int, ballots) {
	return 0, model.Send(self, 1)
}

func (h highest) Receive(n int, m model.Message[int]) (_ int, sent ballots) {
	if n > 0 {
		return max(n, m.Body), nil
	}
	for _, number := range h.numbers {
		sent = append(sent, model.Send(m.To, number)...)
	}
	return 1, sent
}

func TestAPropertyThatRemembersIsNoticed(t *testing.T) {
	// Each check ignores the start, and compares a number with one that it has seen.
	for checkName, newCheck := range map[string]func() func(n int) error{
		"the highest": func() func(int) error {
			seen := 0
			return func(n int) error {
				seen = max(seen, n)
				return errorIf(n > 0 && n < seen)
			}
		},
		"the last": func() func(int) error {
			last := 0
			return func(n int) error {
				hasFallen := n > 0 && n < last
				if !hasFallen {
					last = n
				}
				return errorIf(hasFallen)
			}
		},
	} {
		for kind, property := range map[string]func(check func(int) error) model.Property{
			"Always": func(check func(int) error) model.Property {
				return model.Always("it grows", func(v model.View) error { return check(model.StateOf[int](v, 1)) })
			},
			"EachAgent": func(check func(int) error) model.Property {
				return model.EachAgent("it grows", func(_ model.ID, n int) error { return check(n) })
			},
			"AllAgents": func(check func(int) error) model.Property {
				return model.AllAgents("it grows", func(_ model.ID, n int) int { return n }, func(all iter.Seq2[model.ID, int]) error {
					return check(maps.Collect(all)[1])
				})
			},
			"EveryStep": func(check func(int) error) model.Property {
				return model.EveryStep("it grows", func(_, after model.View) error { return check(model.StateOf[int](after, 1)) })
			},
		} {
			t.Run(fmt.Sprint(checkName, "/", kind), func(t *testing.T) {
				wantImpurity(t, func() model.System {
					agents := []model.Node{model.Of(highest{[]int{3, 5, 2, 4}}), model.Of(highest{})}
					return model.System{Agents: agents, Properties: []model.Property{property(newCheck())}}
				}, "use EveryStep or an observer")
			})
		}
	}
}

func TestAPropertyThatOnlyCollectsKeepsItsViolation(t *testing.T) {
	var seen []int
	collects := model.EachAgent("small", func(_ model.ID, n int) error {
		seen = append(seen, n)
		return errorIf(n == 3)
	})
	r := explore(t, model.System{Agents: []model.Node{model.Of(highest{[]int{2, 3}})}, Properties: []model.Property{collects}}, explorer.Options{})
	if r.Violation == nil || !slices.Contains(seen, 3) {
		t.Errorf("the verdict is %s, after the states %v", r.Verdict, seen)
	}
}
