package walk_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// changer changes its only field once.
type changer[T any] struct{ from, to T }

type holder[T any] struct{ Of T }

func (c changer[T]) Fresh(model.ID, []model.ID, int) (holder[T], []model.Message[int]) {
	return holder[T]{c.from}, nil
}

func (changer[T]) Receive(h holder[T], _ model.Message[int]) (holder[T], []model.Message[int]) {
	return h, nil
}

func (c changer[T]) Actions() []model.Action[holder[T], int] {
	return []model.Action[holder[T], int]{{Name: "change", Do: func(holder[T]) (holder[T], []model.Message[int], bool) {
		return holder[T]{c.to}, nil, true
	}}}
}

func checkChange[T any](t *testing.T, from, to T, want string) {
	t.Helper()
	sys := model.System{Agents: []model.Node{model.Of(changer[T]{from, to})}}
	if got := strings.Join(along(&sys, []trace.Step{{Label: "change 1"}}, "").Steps[0].Changes, "; "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

type address [4]int

func (a address) String() string { return fmt.Sprintf("%d.%d.%d.%d", a[0], a[1], a[2], a[3]) }

func TestAChangeShowsItsEntries(t *testing.T) {
	type record struct{ Epoch, Until int }
	old, later := record{1, 2}, record{1, 3}
	checkChange(t, map[int]record{3: old, 4: old}, map[int]record{3: old, 4: later}, "Of[4].Until 2 → 3")
	checkChange(t, map[int]record{3: old, 4: old}, map[int]record{3: {2, 2}, 4: later}, "Of[3].Epoch 1 → 2, Of[4].Until 2 → 3")
	checkChange(t, map[string]int{"a": 1, "b": 2}, map[string]int{"a": 1}, `Of["b"] 2 → nothing`)
	shared := model.Map[int, record]{}.With(3, old).With(4, old)
	checkChange(t, shared, shared.With(4, later), "Of[4].Until 2 → 3")
	checkChange(t, []record{old, old}, []record{old, later}, "Of[1].Until 2 → 3")
	checkChange(t, []record{old}, []record{old, later}, "Of[1] → {Epoch: 1, Until: 3}")
	checkChange(t, []record{old, later}, []record{later}, "Of[0] {Epoch: 1, Until: 2} → nothing")
	checkChange(t, model.IDSet{1: true, 2: true, 3: true, 4: true, 5: true}, model.IDSet{1: true, 2: true, 3: true, 4: true, 5: true, 6: true}, "Of[6] → true")
	checkChange(t, []int{1, 2, 3, 4, 5, 6}, []int{1, 2, 3, 4, 5, 7}, "Of[5] 6 → 7")
	checkChange(t, []bool{false, false}, []bool{false, true}, "Of[1] → true")
	checkChange(t, [3]int{}, [3]int{1: 4}, "Of[1] 0 → 4")

	// Here the whole values say more, or are shorter.
	checkChange(t, nil, []record{old}, "Of [] → [{Epoch: 1, Until: 2}]")
	checkChange(t, map[int]int{1: 2}, nil, "Of {1: 2} → {}")
	checkChange(t, model.IDSet{1: true}, model.IDSet{1: true, 2: true}, "Of {1} → {1, 2}")
	checkChange(t, []int{1, 2, 3}, []int{2, 3, 4}, "Of [1, 2, 3] → [2, 3, 4]")
	checkChange(t, []int{1, 2, 3}, []int{1, 3}, "Of [1, 2, 3] → [1, 3]")
	checkChange(t, []int{100, 200, 300}, []int{100, 200, 400}, "Of [100, 200, 300] → [100, 200, 400]")
	checkChange(t, map[int][]int{1: {3}, 2: {3}}, map[int][]int{1: {3}, 2: {1, 3}}, "Of[2] [3] → [1, 3]")
	checkChange(t, address{10, 0, 0, 1}, address{10, 0, 0, 2}, "Of 10.0.0.1 → 10.0.0.2")
}

// ballot hides its owner.
type ballot struct{ Round, Step, Owner int }

func (b ballot) String() string { return fmt.Sprintf("%d.%d", b.Round, b.Step) }

func TestAStructPrintsByItsMethodUnlessThatHidesTheChange(t *testing.T) {
	type entry struct {
		Ballot ballot
		Value  string
	}
	type private struct {
		promised ballot
		log      []entry
	}
	first, second, ofOther := ballot{1, 2, 0}, ballot{2, 3, 0}, ballot{1, 2, 7}
	checkChange(t, []entry{{first, "x"}, {}}, []entry{{second, "x"}, {}}, "Of[0].Ballot 1.2 → 2.3")
	checkChange(t, []entry{{first, "x"}}, []entry{{second, "y"}}, `Of[0].Ballot 1.2 → 2.3, Of[0].Value "x" → "y"`)
	checkChange(t, []entry{{first, "x"}}, []entry{{ofOther, "x"}}, "Of[0].Ballot.Owner 0 → 7")
	checkChange(t, private{promised: first}, private{promised: second}, "Of.promised 1.2 → 2.3")
	checkChange(t, private{promised: first}, private{promised: ofOther}, "Of.promised.Owner 0 → 7")
	checkChange(t, private{}, private{log: []entry{{Ballot: first}}}, "Of.log [] → [{Ballot: 1.2}]")
	if label := canonical.Short(private{promised: first}); label != "private{promised: {Round: 1, Step: 2}}" {
		t.Errorf("the label of a state, which paths store, is now %s", label)
	}
}

func TestTheMarkOfAFixShowsOnlyWhatDiffers(t *testing.T) {
	type node struct{ Term, Votes int }
	twin := func(to []node) *model.System {
		return &model.System{Agents: []model.Node{model.Of(changer[[]node]{[]node{{1, 1}, {2, 2}}, to})}}
	}
	for want, broken := range map[string][]node{"Of[1].Votes stays 2": {{1, 1}, {2, 3}}, "Of[2] is not added": {{1, 1}, {2, 2}, {3, 3}}} {
		if _, got := walk.FindFix(twin(broken), twin([]node{{1, 1}, {2, 2}}), nil, []trace.Step{{Label: "change 1"}}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
