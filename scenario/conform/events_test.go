package conform

import (
	"errors"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

type numbers = []model.Message[int]

type account struct {
	Balance, Copy int // on disk, in this order
	Breaks        int
	Lease         model.Countdown
	Seen          model.IDSet
}

// bank stores the highest number that it has received, and confirms it. Its mistake is a switch.
type bank struct{ mistake string }

func (b bank) Fresh(_ model.ID, _ []model.ID, incarnation int) (s account, _ numbers) {
	if b.mistake == "wipe" {
		s.Breaks = incarnation
	}
	return s, nil
}

func (bank) AsksIncarnation() {}

func (b bank) Receive(s account, m model.Message[int]) (account, numbers) {
	if m.Body <= s.Balance && b.mistake != "stale" {
		return s, nil
	}
	s.Balance, s.Copy, s.Seen = m.Body, m.Body, s.Seen.With(m.From)
	if b.mistake != "lease" {
		s.Lease.Start()
	}
	if b.mistake == "order" {
		return s, numbers{{To: m.From}, {To: m.From, Body: m.Body}}
	}
	return s, numbers{{To: m.From, Body: m.Body}, {To: m.From}}
}

func (b bank) Disconnected(s account, _ model.Break) (account, numbers) {
	if b.mistake != "notice" {
		s.Breaks = 1
	}
	return s, nil
}

func (b bank) Actions() []model.Action[account, int] {
	expire := func(s account) (account, numbers) {
		if b.mistake != "expiry" {
			s.Seen = nil
		}
		return s, nil
	}
	return []model.Action[account, int]{model.Expiry("expire", 2, func(s *account) *model.Countdown { return &s.Lease }, expire)}
}

func (bank) Persist(s account) account { return account{Balance: s.Balance, Copy: s.Copy} }

func (b bank) Writes(before, after account) []account {
	if b.mistake == "writes" {
		return []account{{Balance: before.Balance, Copy: after.Copy}}
	}
	return []account{{Balance: after.Balance, Copy: before.Copy}}
}

func (b bank) PowerFailure(disk account) []account {
	if b.mistake == "power" {
		return []account{{Copy: disk.Copy}}
	}
	return []account{{Balance: disk.Balance}}
}

func (b bank) Restart(_ model.ID, _ []model.ID, _ int, s account) (account, numbers) {
	if b.mistake == "restart" {
		s.Copy = 0
	}
	return s, nil
}

// payer sends some numbers to agent 1.
type payer struct{ amounts []int }

func (p payer) Fresh(model.ID, []model.ID, int) (_ bool, sent numbers) {
	for _, n := range p.amounts {
		sent = append(sent, model.Send(1, n)...)
	}
	return false, sent
}

func (payer) Receive(bool, model.Message[int]) (bool, numbers) { return false, nil }

func paying(agent model.Node, amounts ...int) model.System {
	return model.System{Agents: []model.Node{model.Named("bank", agent), model.Of(payer{amounts})}, Network: model.TCP, Budgets: map[model.Budget]int{}}
}

func banking(mistake string) model.System { return paying(model.Of(bank{mistake}), 1, 2) }

func bankWith(mistake string) subject { return mirrorOf(banking(mistake), reflect.TypeFor[account]()) }

func restarts(sys *model.System) { sys.Restart, sys.Budgets[model.Restarts] = model.IDs(1), 1 }

const little = 0.05 // of an effort

func TestEachKindOfEvent(t *testing.T) {
	slow := func(sys *model.System) {
		restarts(sys)
		sys.SlowRestarts = true
	}
	asItIs := func(*model.System) {}
	for _, c := range []struct {
		mistake string
		change  func(*model.System)
		want    string
	}{
		{"order", asItIs, "1. receives 1 from agent 2 the state before"},
		{"order", func(sys *model.System) { sys.Network = model.Bag }, "no difference in"},
		{"stale", asItIs, "no difference in"}, // no run has a stale message
		{"stale", func(sys *model.System) { sys.Network = model.Set }, "2. receives"},
		{"lease", asItIs, `- Lease: s"running", + Lease: s"stopped"`},
		{"expiry", asItIs, `2. takes the action "expire" the state before`},
		{"notice", func(sys *model.System) { sys.Budgets[model.Disconnects] = 1 }, "differs from the model when it loses its connection to agent 2"},
		{"writes", func(sys *model.System) {
			restarts(sys)
			sys.Budgets[model.Disconnects] = 1
		}, "crashes after 1 write"},
		{"wipe", func(sys *model.System) { sys.Wipe, sys.Budgets[model.Wipes] = model.IDs(1), 1 }, "1. is wiped"},
		{"restart", restarts, "+ Copy: 0"},
		{"restart", slow, "+ Copy: 0"},
		{"writes", restarts, "1. receives 1 from agent 2, crashes after 1 write"},
		{"writes", slow, "1. receives 1 from agent 2, crashes after 1 write"},
		{"writes", func(sys *model.System) { sys.Restart, sys.Budgets[model.Restarts] = model.IDs(1), 0 }, "no difference in"},
		{"power", func(sys *model.System) { sys.Budgets[model.PowerFailures] = 1 }, "2. loses power and data"},
	} {
		t.Run(c.mistake, func(t *testing.T) {
			sys := banking("")
			c.change(&sys)
			wantIn(t, resultOf(t, sys, bankWith(""), little), "no difference in")
			wantIn(t, resultOf(t, sys, bankWith(c.mistake), little), c.want)
		})
	}
}

// changed returns a subject whose adapters a function has modified.
func changed(s subject, change func(*adapter)) subject {
	create := s.create
	s.create = func(t *testing.T, id model.ID) adapter {
		a := create(t, id)
		change(&a)
		return a
	}
	return s
}

func TestAMessageMustFollowTheWrites(t *testing.T) {
	sys := banking("")
	restarts(&sys)
	hasty := changed(bankWith(""), func(a *adapter) {
		interrupt := a.interrupt
		a.interrupt = func(m model.Move, writes int) ([]message, bool) {
			_, hasCrashed := interrupt(m, writes)
			return []message{{To: 2, Body: 1}, {To: 2, Body: 0}}, hasCrashed
		}
	})
	wantIn(t, resultOf(t, sys, hasty, little), "differs from the model when it receives 1 from agent 2, crashes after")
}

// durable is a machine that stores its whole state at once.
type durable struct{ machine }

func (durable) Persist(s int) int                                             { return s }
func (durable) Restart(_ model.ID, _ []model.ID, _ int, s int) (int, numbers) { return s, nil }

func TestAPassSaysThatNoEventFollowsACrash(t *testing.T) {
	agent := summing(func(int) int { return 1 })
	sys := paying(model.Of(durable{agent}), 1, 0)
	restarts(&sys)
	node := changed(subjectOf(agent.create), func(a *adapter) {
		a.interrupt = func(_ model.Move, writes int) ([]message, bool) { return nil, writes == 0 }
	})
	wantIn(t, resultOf(t, sys, node, little), "never tried: a wipe, an event after a crash between writes")

	withWrites := banking("") // a node can make more writes than these
	restarts(&withWrites)
	wantIn(t, resultOf(t, withWrites, bankWith(""), little), "an event after a crash between writes")
}

func readingOnly(mistake string, copy func(to *account, from account)) subject {
	return changed(bankWith(mistake), func(a *adapter) {
		read := a.read
		a.interrupt = nil
		a.read = func(pointer any) {
			var whole account
			read(&whole)
			copy(pointer.(*account), whole)
		}
	})
}

func TestAPassNamesItsGaps(t *testing.T) {
	some := readingOnly("", func(to *account, from account) {
		to.Balance = from.Balance
		if from.Lease.Running() {
			to.Lease.Start()
		}
	})
	wantIn(t, resultOf(t, banking(""), some, little), "no difference in 5 local transitions of 1 agent", "which is no proof",
		"never tried: a connection notice, a wipe, a restart, a crash between writes (the adapter is no Interrupter)",
		"never set by Read: Copy, Breaks, Seen not always set by Read: Lease agents not tested: agent 2",
		"no adapter can check: an action where the agent disables it, how long a timer runs")
}

func TestReadCannotEchoTheModel(t *testing.T) {
	adds := readingOnly("", func(to *account, from account) { to.Balance = max(to.Balance, min(1, from.Balance)) })
	wantIn(t, resultOf(t, banking(""), adds, little), "- Balance: 2, + Balance: 1")
}

// machine is an agent and a node whose state is a number.
type machine struct {
	next      func(state, body int) (int, numbers)
	state     int
	isVisible bool
}

func (machine) Fresh(model.ID, []model.ID, int) (int, numbers)       { return 0, nil }
func (a machine) Receive(s int, m model.Message[int]) (int, numbers) { return a.next(s, m.Body) }

func (a *machine) Do(m model.Move) (sent numbers) {
	if m.Kind == model.Deliver {
		a.state, sent = a.next(a.state, m.Body.(int))
	}
	return sent
}

func (a *machine) Read(s *int) {
	if a.isVisible {
		*s = a.state
	}
}

func (a machine) create(*testing.T, model.ID) Node[int, int] { return &a }

// summing adds what a function returns, and tells the sum at the message 0.
func summing(addend func(sum int) int) machine {
	return machine{isVisible: true, next: func(sum, body int) (int, numbers) {
		if body == 0 {
			return sum, model.Send(2, sum)
		}
		return sum + addend(sum), nil
	}}
}

func TestAnyAlternativeIsRight(t *testing.T) {
	longtest.RequireOrRace(t)
	agent := model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(summing(func(int) int { return model.Choose(c, 1, 2, 3) }))
	})
	sys := paying(agent, append(slices.Repeat([]int{1}, 15), 0)...)
	rng := rand.New(rand.NewPCG(1, 2))
	for _, isVisible := range []bool{true, false} {
		check := func(addend func(int) int) string {
			node := summing(addend)
			node.isVisible = isVisible
			return resultOf(t, sys, subjectOf(node.create), little)
		}
		wantIn(t, check(func(int) int { return 2 }), "no difference in", "ended early")
		wantIn(t, check(func(int) int { return 1 + rng.IntN(3) }), "no difference in")
		wantIn(t, check(func(sum int) int { return 3 + sum/42 }), "differs from the model", "15. receives 1")
	}
}

// Each transition is right after most histories.
func TestHiddenStateShowsInAPairOfSteps(t *testing.T) {
	toggle := machine{next: func(s, _ int) (int, numbers) { return (s + 1) % 3, model.Send(2, s) }}
	sys := paying(model.Of(toggle), 1, 2, 3, 4, 5, 6, 7, 8)
	sys.Network = model.Set
	node := changed(subjectOf(toggle.create), func(a *adapter) {
		do, count, last := a.do, 0, any(nil)
		a.do = func(m model.Move) []message {
			if last == 3 && m.Body == 7 && count%3 == 0 {
				return nil
			}
			count, last = count+1, m.Body
			return do(m)
		}
	})
	wantIn(t, resultOf(t, sys, node, 1), "2. receives 3 from agent 2 3. receives 7")
}

func TestAStepAfterManyRetries(t *testing.T) {
	agent := summing(func(int) int { return 1 })
	sys := paying(model.Of(agent), append(make([]int, 20), 1)...)
	wantIn(t, resultOf(t, sys, subjectOf(summing(func(int) int { return 2 }).create), 1), "21. receives 1")
}

func TestAViolatedModelFails(t *testing.T) {
	agent := machine{next: func(s, body int) (int, numbers) { return s*3 + body, nil }}
	for name, limit := range map[string]int{"near the start": 5, "beyond the search": 1 << 24} {
		t.Run(name, func(t *testing.T) {
			sys := paying(model.Of(agent), 1, 2)
			sys.Network = model.Set
			sys.Properties = []model.Property{model.Always("small", func(v model.View) error {
				if model.StateOf[int](v, 1) > limit {
					return errors.New("too large")
				}
				return nil
			})}
			wantIn(t, resultOf(t, sys, subjectOf(agent.create), little), `the model itself violates "small": too large`, "agent 2 → bank")
		})
	}
}

func TestRefusals(t *testing.T) {
	silent := machine{next: func(s, _ int) (int, numbers) { return 1, nil }}
	node := subjectOf(silent.create)
	wantIn(t, resultOf(t, paying(model.Of(silent), 1), node, little), "nothing was compared, because the agents send no message")
	wantIn(t, resultOf(t, paying(model.Of(silent)), node, little), "nothing was compared, because no run has an event")
	wantIn(t, resultOf(t, banking(""), node, little), `no agent fits a Node[int, int]: use a Node[bool, int] or Node[conform.account, int] with the role "bank"`)
	synctest.Test(t, func(t *testing.T) { wantIn(t, resultOf(t, banking(""), node, little), "outside of synctest.Test") })
}

func TestARoleSelectsAgents(t *testing.T) {
	sys := banking("")
	sys.Agents[1] = model.Named("branch", model.Of(bank{}))
	ids, err := test{sys: &sys, subject: bankWith(""), Options: Options{Role: "branch"}}.agents()
	if !slices.Equal(ids, []model.ID{2}) {
		t.Errorf("the agents are %v, %v", ids, err)
	}
}

func TestReadMustAssignAMap(t *testing.T) {
	forgets := readingOnly("", func(to *account, from account) {
		if from.Balance < 2 {
			maps.Copy(to.Seen, from.Seen)
		}
	})
	wantIn(t, resultOf(t, banking(""), forgets, little), "Read only adds to Seen")
}

func TestEventsFollowACrashAtAnotherNumberOfWrites(t *testing.T) {
	sys := banking("")
	restarts(&sys)
	sys.Network = model.Bag
	node := changed(bankWith(""), func(a *adapter) {
		inner, isTorn := *a, false
		a.interrupt = func(m model.Move, writes int) ([]message, bool) {
			isTorn = writes == 2
			return inner.interrupt(m, max(0, writes-1))
		}
		a.do = func(m model.Move) []message {
			if isTorn {
				return nil
			}
			return inner.do(m)
		}
	})
	wantIn(t, resultOf(t, sys, node, 1), "crashes after 2 writes, and restarts 2. receives")
}

func TestAnIgnoredMessageCanTearTheDisk(t *testing.T) {
	sys := paying(model.Of(bank{}), 2, 1)
	restarts(&sys)
	node := changed(bankWith(""), func(a *adapter) {
		a.interrupt = func(m model.Move, _ int) ([]message, bool) { return a.do(model.Move{Kind: model.Wipe}), m.Body == 1 }
	})
	wantIn(t, resultOf(t, sys, node, little), "receives 1 from agent 2, crashes after 0 writes")
}

func TestTheLengthOfRunsIsNamed(t *testing.T) {
	agent := summing(func(int) int { return 1 })
	sys := paying(model.Of(agent), slices.Repeat([]int{1}, 210)...)
	wantIn(t, resultOf(t, sys, subjectOf(agent.create), little), "no run has more than 200 moves")
}

// The model is right only up to its boundary. In a run that chooses 1, the node is already beyond.
func TestAHiddenChoiceEndsAtTheBoundary(t *testing.T) {
	const most = 5
	check := func(boundary int, beyond func(sum int) int) string {
		agent := model.Choosing(func(c model.Chooser) model.Node {
			return model.Of(summing(func(sum int) int {
				if sum > most {
					return beyond(sum)
				}
				return model.Choose(c, 1, 10)
			}))
		})
		sys := paying(agent, 0, 1, 1, 0)
		sys.Boundary = func(v model.View) bool { return model.StateOf[int](v, 1) <= boundary }
		node := summing(func(int) int { return 10 })
		node.isVisible = false
		return resultOf(t, sys, subjectOf(node.create), little)
	}
	saturates := func(int) int { return 0 }
	wantIn(t, check(most, saturates), "no difference in", "not judged: ")
	wantIn(t, check(most, func(sum int) int { return make([]int, most)[sum] }), "no difference in")
	wantIn(t, check(100, saturates), "differs from the model")
}

func TestAStateBeyondTheBoundaryCanMergeWithThatOfTheRun(t *testing.T) {
	adding := func(first func() int, most int) machine {
		return machine{next: func(sum, body int) (int, numbers) {
			switch body {
			case 0:
				return sum, model.Send(2, sum)
			case 1:
				return sum + first(), nil
			}
			return min(sum+body, most), nil
		}}
	}
	agent := model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(adding(func() int { return model.Choose(c, 1, 10) }, 5))
	})
	sys := paying(agent, 0, 1, 4, 0)
	sys.Boundary = func(v model.View) bool { return model.StateOf[int](v, 1) <= 5 }
	node := adding(func() int { return 10 }, 100)
	wantIn(t, resultOf(t, sys, subjectOf(node.create), little), "no difference in", "not judged: ")
}

// spoiler has a hidden choice. From a sum above 5, it can reach a state that has no encoding.
type spoiler struct{ chooser model.Chooser }

type spoilable struct {
	Sum   int
	Extra any
}

func (spoiler) Fresh(model.ID, []model.ID, int) (spoilable, numbers) { return spoilable{}, nil }

func (a spoiler) Receive(s spoilable, _ model.Message[int]) (spoilable, numbers) {
	addend := model.Choose(a.chooser, 1, 10)
	if s.Sum > 5 && addend == 10 {
		s.Extra = make(chan int)
	}
	s.Sum = 2*s.Sum + addend
	return s, model.Send(2, 0)
}

// answerer is a node for a spoiler. It shows no sum.
type answerer struct{}

func (answerer) Read(s *spoilable) { s.Extra = nil }

func (answerer) Do(m model.Move) numbers {
	if m.Kind != model.Deliver {
		return nil
	}
	return model.Send(2, 0)
}

func TestAStateBeyondTheBoundaryNeedsNoEncoding(t *testing.T) {
	sys := paying(model.Choosing(func(c model.Chooser) model.Node { return model.Of(spoiler{c}) }), 1, 2)
	sys.Boundary = func(v model.View) bool { return model.StateOf[spoilable](v, 1).Sum <= 5 }
	create := func(*testing.T, model.ID) Node[spoilable, int] { return answerer{} }
	wantIn(t, resultOf(t, sys, subjectOf(create), little), "no difference in", "not judged: ")
}
