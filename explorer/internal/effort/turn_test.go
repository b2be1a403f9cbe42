package effort

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/explorer/internal/schedule"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/explorer/internal/verdict"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// plainEngine makes searches without any options of a user.
type plainEngine struct{}

func (plainEngine) Prepare(ctx context.Context, t Task) (*search.Search, error) {
	caller, err := call.New(t.System, 0)
	if err != nil {
		return nil, err
	}
	system := global.System{Table: local.NewTable(t.System, caller)}
	checker, err := property.NewChecker(system, []string{})
	if err != nil {
		return nil, err
	}
	return search.New(ctx, system, checker, search.Options{Workers: 1}), nil
}

func (plainEngine) Attend(*search.Search, string, func() search.Work) {}

func (plainEngine) Run(s *search.Search, explore func(*search.Search) error) error { return explore(s) }

// ticking is an agent that counts for ever.
type ticking struct{}

func (ticking) Fresh(model.ID, []model.ID, int) (int, []model.Message[int])     { return 0, nil }
func (ticking) Receive(n int, _ model.Message[int]) (int, []model.Message[int]) { return n, nil }

func (ticking) Actions() []model.Action[int, int] {
	return []model.Action[int, int]{{Name: "tick", Do: func(n int) (int, []model.Message[int], bool) { return n + 1, nil, true }}}
}

const testUnit = 1_000_000_000 // so a slice is the work of search.Setup

// working returns a strategy with one search, which calls a function before each of its slices.
func working(kind schedule.Kind, slice func(s *search.Search)) Strategy {
	explore := func(s *search.Search) error {
		for !s.Interrupted() {
			slice(s)
			s.Charge(search.Setup, 1)
		}
		return nil
	}
	return Strategy{Kind: kind, Run: func(e *Effort, t *Turn) error {
		_, err := t.Search(Task{System: e.System, Explore: explore})
		return err
	}}
}

// With the aim of answer, the first of these kinds has the weight 1 and the head start, and the
// second has the weight 3.
const light, heavy = schedule.BreadthFirst, schedule.SmallerSearch

func answer(t *testing.T, slices search.Work, strategies ...Strategy) (*Answer, error) {
	x := &Session{Ctx: t.Context(), Engine: plainEngine{}, Unit: testUnit}
	sys := &model.System{Agents: []model.Node{model.Of(ticking{})}}
	terms := schedule.Terms{Aim: schedule.AtViolation, Unit: testUnit, Work: slices * x.slice(), Limit: slices * x.slice(), HeadStart: 4 * x.slice()}
	return x.Answer(Question{System: sys, Terms: terms, Strategies: strategies})
}

func TestTheNextSliceGoesToTheLeastWorkForItsWeight(t *testing.T) {
	orderOf := func(slices search.Work) string {
		var order strings.Builder
		named := func(name string) func(*search.Search) { return func(*search.Search) { order.WriteString(name) } }
		if _, err := answer(t, slices, working(light, named("a")), working(heavy, named("b"))); err != nil {
			t.Fatal(err)
		}
		return order.String()
	}
	// The first slice of each is the setup of its search. a begins alone, b then catches up, and gets three slices for each of a.
	const want = "aaabbbbbbbbbbbabbbabbb"
	if got := orderOf(24); got != want {
		t.Errorf("the order is %s, want %s", got, want)
	}
	if longer := orderOf(100); !strings.HasPrefix(longer, want) {
		t.Errorf("a larger effort begins with %s", longer)
	}
}

func TestAnErrorEndsAllStrategies(t *testing.T) {
	broken := errors.New("a handler is not pure")
	slices := 0
	failing := Strategy{Kind: heavy, Run: func(*Effort, *Turn) error { return broken }}
	if _, err := answer(t, 100, working(light, func(*search.Search) { slices++ }), failing); err != broken || slices > 4 {
		t.Errorf("the error is %v, after %d slices of the other strategy", err, slices)
	}
}

func TestTheLargestSearchIsDropped(t *testing.T) {
	var searches [3]*search.Search
	var results []bool
	holding := func(i int, bytes int64) func(*search.Search) {
		return func(s *search.Search) {
			searches[i], s.StoredBytes = s, bytes
			if i == 0 && searches[2] != nil && len(results) < 2 { // the memory is full twice
				results = append(results, s.MakeRoom())
			}
		}
	}
	a, err := answer(t, 60, working(light, holding(0, 2<<20)), working(light, holding(1, 3<<20)), working(light, holding(2, 1<<20)))
	if err != nil {
		t.Fatal(err)
	}
	var cuts []string
	for _, s := range searches {
		cuts = append(cuts, s.Cut.Name)
	}
	// The second time, the search that asks is the largest.
	if !slices.Equal(results, []bool{true, false}) || !slices.Equal(cuts, []string{search.OutOfWork, search.OutOfMemory, search.OutOfWork}) {
		t.Errorf("room was made: %v; the searches were ended by %q", results, cuts)
	}
	if a.Findings.EndedBy != search.OutOfWork || len(a.Notes) != 1 {
		t.Errorf("the effort was ended by %q, with the notes %q", a.Findings.EndedBy, a.Notes)
	}
}

// A search that ends for lack of memory can begin another, to repeat a path. That one must not try
// to end the search which is waiting for both.
func TestASearchThatMakesRoomIsNotDropped(t *testing.T) {
	var hasRoom []bool
	var isLargestRunning bool
	asking := working(light, func(s *search.Search) {
		s.StoredBytes = 2 << 20
		if isLargestRunning && hasRoom == nil {
			hasFreed := s.MakeRoom()
			hasRoom = append(hasRoom, hasFreed)
		}
	})
	largest := working(light, func(s *search.Search) {
		s.StoredBytes = 3 << 20
		isLargestRunning = true
	})
	runLargest := largest.Run
	largest.Run = func(e *Effort, t *Turn) error {
		first := runLargest(e, t)
		_, second := t.Search(Task{System: e.System, isBrief: true, Explore: func(s *search.Search) error {
			hasRoom = append(hasRoom, s.MakeRoom())
			return nil
		}})
		return errors.Join(first, second)
	}
	synctest.Test(t, func(t *testing.T) { // it reports a deadlock at once
		_, err := answer(t, 20, asking, largest)
		if err != nil || !slices.Equal(hasRoom, []bool{false, true}) {
			t.Errorf("room was made: %v; the error is %v", hasRoom, err)
		}
	})
}

func TestTheWorkOfStoppingIsNotSpent(t *testing.T) {
	slowToStop := Strategy{Kind: light, Run: func(e *Effort, t *Turn) error {
		defer t.count(testUnit)
		return working(light, func(*search.Search) {}).Run(e, t)
	}}
	a, err := answer(t, 10, slowToStop)
	if err != nil {
		t.Fatal(err)
	}
	if a.Spent != testUnit/100 {
		t.Errorf("ten slices have spent %d", a.Spent)
	}
}

// The winner of a smaller setting can prove the next one before any other search has begun.
func TestAProofOfAnotherSystemHasASearchForItsAssumptions(t *testing.T) {
	x := &Session{Ctx: t.Context(), Engine: plainEngine{}, Unit: testUnit}
	e := x.Alone("").begin(&model.System{Agents: []model.Node{model.Of(ticking{})}}, nil, schedule.ForStrategy(schedule.AtSmaller, testUnit))
	e.add(verdict.Findings{Proof: &verdict.Proof{IsOfSystem: true}})
	if a, err := e.abandon(); err != nil || a.Shown == nil {
		t.Errorf("there is no search; the error is %v", err)
	}
}
