package scenario

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/purity"
	"github.com/caulk-go/caulk/model"
)

type ballot = model.Message[string]

// grantor has the number of its requests as its state, and grants one if its function says so.
type grantor func(requests int, from model.ID) bool

func (grantor) Fresh(model.ID, []model.ID, int) (int, []ballot) { return 0, nil }

func (g grantor) Receive(requests int, m ballot) (int, []ballot) {
	if g(requests, m.From) {
		return requests + 1, m.Reply("yes")
	}
	return requests + 1, nil
}

type applicant struct{}

func (applicant) Fresh(model.ID, []model.ID, int) (bool, []ballot) {
	return false, model.Send(1, "please")
}
func (applicant) Receive(bool, ballot) (bool, []ballot) { return true, nil }

func granting(first model.Node) model.System {
	fine := model.Always("fine", func(model.View) error { return nil })
	return model.System{Agents: []model.Node{first, model.Of(applicant{}), model.Of(applicant{})}, Properties: []model.Property{fine}}
}

// firstOf returns a function that reports whether its argument is that of its first call.
func firstOf[T comparable]() func(T) bool {
	var once sync.Once
	var first T
	return func(value T) bool {
		once.Do(func() { first = value })
		return first == value
	}
}

// voteKeeper has its vote in a field.
type voteKeeper struct {
	grantor
	votedFor model.ID
}

func (v *voteKeeper) Receive(requests int, m ballot) (int, []ballot) {
	return grantor(func(_ int, from model.ID) bool {
		if v.votedFor == 0 {
			v.votedFor = from
		}
		return v.votedFor == from
	}).Receive(requests, m)
}

// recovering asks its function for its state after a restart.
type recovering struct {
	grantor
	state func() int
}

func (recovering) Persist(requests int) int { return requests }

func (r recovering) Restart(model.ID, []model.ID, int, int) (int, []ballot) { return r.state(), nil }

// watching reads the clock when a connection breaks.
type watching struct{ grantor }

func (watching) Disconnected(int, model.Break) (int, []ballot) { return time.Now().Year(), nil }

// sided has two actions, of which only the first to be called ever works.
type sided struct {
	grantor
	isFirst func(string) bool
}

func (s sided) Actions() (all []model.Action[int, string]) {
	for _, name := range []string{"left", "right"} {
		all = append(all, model.Action[int, string]{Name: name, Do: func(n int) (int, []ballot, bool) { return n + 10, nil, s.isFirst(name) && n < 10 }})
	}
	return all
}

func grantsFirst(requests int, _ model.ID) bool { return requests == 0 }

// checkPurityOf demands of each system an error with a text, or none.
func checkPurityOf(t *testing.T, systems map[string]model.System, says string) {
	for name, sys := range systems {
		code := enroll(t, name, sys)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			err := code.check(t.Context())
			if (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
				t.Errorf("the error is %v, want %q", err, says)
			}
		})
	}
}

func TestHiddenStateAndClocksAreRefused(t *testing.T) {
	started := time.Now()
	isFirstVoter, isFirstWinner, isFirstSender, isFirstChoice := firstOf[model.ID](), firstOf[model.ID](), firstOf[model.ID](), firstOf[int]()
	pure := granting(model.Of(grantor(grantsFirst)))
	withProperty, withObserver := pure, pure
	withProperty.Properties = []model.Property{model.EachAgent("the same winner", func(id model.ID, hasWon bool) error {
		if hasWon && !isFirstWinner(id) {
			return errors.New("another has won")
		}
		return nil
	})}
	withObserver.Observer = model.Observe(false, func(seen bool, e model.Event) bool {
		return e.Move.Kind == model.Deliver && isFirstSender(e.Move.From)
	})
	restarting := granting(model.Of(recovering{grantsFirst, func() int { return time.Now().Year() }}))
	restarting.Restart, restarting.Budgets = []model.ID{1}, map[model.Budget]int{model.Restarts: 1}
	isFirstWithNonce, nonce := firstOf[model.ID](), rand.Int()
	withNonce := granting(model.Of(recovering{func(_ int, from model.ID) bool { return isFirstWithNonce(from) }, func() int { return nonce }}))
	withNonce.Restart, withNonce.Budgets = restarting.Restart, restarting.Budgets
	usedWithNonce := withNonce
	usedWithNonce.Agents = append(slices.Clip(granting(model.Of(&voteKeeper{votedFor: 2})).Agents), model.Of(recovering{grantsFirst, func() int { return nonce }}))
	usedWithNonce.Restart = []model.ID{4}
	noticing := granting(model.Of(watching{grantsFirst}))
	noticing.Network, noticing.Budgets = model.TCP, map[model.Budget]int{model.Disconnects: 1}
	systems := map[string]model.System{
		"notice":                noticing,
		"used field, and nonce": usedWithNonce,
		"closure":               granting(model.Of(grantor(func(_ int, from model.ID) bool { return isFirstVoter(from) }))),
		"clock":                 granting(model.Of(grantor(func(n int, _ model.ID) bool { return n == 0 || time.Since(started) > time.Hour }))),
		"used field":            granting(model.Of(&voteKeeper{votedFor: 2})),
		"action":                granting(model.Of(sided{grantsFirst, firstOf[string]()})),
		"choice": granting(model.Choosing(func(c model.Chooser) model.Node {
			return model.Of(grantor(func(int, model.ID) bool { return isFirstChoice(model.Choose(c, 1, 2)) }))
		})),
		"property": withProperty,
		"nonce":    withNonce,
		"observer": withObserver,
		"restart":  restarting,
	}
	checkPurityOf(t, systems, "is not pure")
}

func TestHarmlessEffectsAreAllowed(t *testing.T) {
	var calls atomic.Int64
	var cache sync.Map
	started := time.Now()
	beside := func(effect func(from model.ID)) model.System {
		return granting(model.Of(grantor(func(n int, from model.ID) bool {
			effect(from)
			return n == 0
		})))
	}
	systems := map[string]model.System{
		"counter":    beside(func(model.ID) { calls.Add(1) }),
		"cache":      beside(func(from model.ID) { cache.LoadOrStore(from, 2*from) }),
		"stopwatch":  beside(func(model.ID) { calls.Add(int64(time.Since(started))) }),
		"goroutine":  beside(func(model.ID) { go func() { select {} }() }),
		"one answer": granting(model.Of(&recovering{grantor: grantsFirst})),
	}
	checkPurityOf(t, systems, "")
}

func TestASetupMayStoreTheTimeOrARandomNumber(t *testing.T) {
	for name, value := range map[string]int{"seconds": int(time.Now().Unix()), "nanoseconds": int(time.Now().UnixNano()), "a coin": rand.IntN(2)} {
		t.Run(name, func(t *testing.T) {
			sys := granting(model.Of(recovering{grantsFirst, func() int { return value }}))
			sys.Restart, sys.Budgets = []model.ID{1}, map[model.Budget]int{model.Restarts: 1}
			Run(t, []Case{{Name: "case", System: sys, Want: Want{NoViolation: true}}})
		})
	}
}

func TestNothingIsKnownIfAChildCannotRepeatTheSetup(t *testing.T) {
	if purity.IsChild() {
		t.Fatal("the port is in use")
	}
	err := enroll(t, "case", granting(model.Of(grantor(grantsFirst)))).check(t.Context())
	if _, isUnknown := errors.AsType[*purity.UnknownError](err); !isUnknown {
		t.Errorf("the error is %v", err)
	}
}

func TestChildrenCanBeTurnedOff(t *testing.T) {
	t.Setenv("CAULK_CHILDREN", "off")
	isFirst := firstOf[model.ID]()
	sys := granting(model.Of(grantor(func(_ int, from model.ID) bool { return isFirst(from) })))
	if err := enroll(t, "case", sys).check(t.Context()); err != nil {
		t.Errorf("children have run: %v", err)
	}
}

func TestACaseFailsOnHiddenState(t *testing.T) {
	isFirst := firstOf[model.ID]()
	sys := granting(model.Of(grantor(func(_ int, from model.ID) bool { return isFirst(from) })))
	Run(t, []Case{{Name: "case", System: sys, Want: Want{Error: "is not pure"}}})
}
