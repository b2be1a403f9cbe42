package explorer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// files is the state of an agent that writes two files in a step, one after the other.
type files struct{ First, Second int }

type writer struct {
	scripted[files, ticket]
	again  bool // a restart sends a message to itself
	strict bool // it does not start if only one file was written
}

func (writer) Persist(s files) files { return s }

func (writer) Writes(before, after files) []files {
	return []files{{after.First, before.Second}}
}

func (writer) DescribesRewrites() {}

func (w writer) Restart(self model.ID, _ []model.ID, _ int, disk files) (files, []model.Message[ticket]) {
	if w.strict && disk.First != disk.Second {
		panic("half written")
	}
	if w.again {
		return disk, send(self, ticket{2})
	}
	return disk, nil
}

func writes(w writer, restarts int) model.System {
	w.receive = func(_ files, m model.Message[ticket]) (files, []model.Message[ticket]) {
		return files{m.Body.N, m.Body.N}, send(1, m.Body)
	}
	s := systemOf(model.Of(scripted[int, ticket]{fresh: func(model.ID, int) (int, []model.Message[ticket]) { return 0, send(2, ticket{1}) }}), model.Of(w))
	s.Restart, s.Budgets = []model.ID{2}, map[model.Budget]int{model.Restarts: restarts}
	return s
}

func TestCrashBetweenTwoWrites(t *testing.T) {
	// Files, messages, restarts left: 00 {1→2} 1; 11 {2→1} 1; 11 {} 1; then without a restart left
	// 00 {1→2}; 11 {2→1}; 11 {}; and, interrupted, 10 {}.
	wantSize(t, writes(writer{}, 1), size{7, 8, 3, 2})

	tick := func(s files) (files, []model.Message[ticket], bool) { return files{1, 1}, nil, s.First == 0 }
	s := systemOf(model.Of(writer{scripted: scripted[files, ticket]{actions: []model.Action[files, ticket]{{Name: "tick", Kind: model.Timer, Do: tick}}}}))
	s.Restart, s.Budgets = []model.ID{1}, map[model.Budget]int{model.Restarts: 1, model.Timeouts: 1}
	// Files, restarts and timeouts left: 00 1 1; 11 1 0; 00 0 1; 10 0 0, which took one of both; 11 0 0.
	wantSize(t, s, size{5, 5, 2, 2})
	s.Budgets[model.Timeouts] = 0
	wantSize(t, s, size{2, 1, 1, 1})
}

// An agent that does not start with what a crash left is to blame where a crash can happen.
func TestRestartFailsBetweenTwoWrites(t *testing.T) {
	for _, o := range searches() {
		r := explore(t, writes(writer{strict: true}, 1), o)
		if v := r.Violation; v == nil || !strings.Contains(v.Reason, "panics: half written") || !strings.HasPrefix(v.Path[len(v.Path)-1].Label, "{ticket;1->2;N=1}") {
			t.Errorf("%s: the violation is %+v", o.Search, v)
		}
		// The message to itself is there after the restart, and no other is possible.
		late := writes(writer{strict: true, again: true}, 1)
		late.Agents[0] = model.Of(scripted[int, ticket]{})
		if r := explore(t, late, o); r.Violation != nil || r.States < 2 {
			t.Errorf("%s: no crash is left, and the violation is %+v", o.Search, r.Violation)
		}
		if r := explore(t, writes(writer{strict: true}, 0), o); r.Violation != nil {
			t.Errorf("%s: no crash is possible, and the violation is %+v", o.Search, r.Violation)
		}
	}
}

// journal can lose the end of its log, and appends to the rest when it restarts.
type journal struct{}

func (journal) Fresh(model.ID, []model.ID, int) ([]int, []model.Message[int]) {
	return []int{1, 2}, nil
}
func (journal) Receive(s []int, _ model.Message[int]) ([]int, []model.Message[int]) { return s, nil }
func (journal) Persist(s []int) []int                                               { return slices.Clone(s) }
func (journal) PowerFailure(s []int) [][]int                                        { return [][]int{s[:1], s[:0]} }

func (journal) Restart(_ model.ID, _ []model.ID, _ int, s []int) ([]int, []model.Message[int]) {
	return append(s, 9), nil
}

// The disks after a power failure can be parts of one slice.
func TestDisksShareNoMemory(t *testing.T) {
	sys := systemOf(model.Of(journal{}))
	sys.Budgets = map[model.Budget]int{model.PowerFailures: 1}
	sys.Properties = []model.Property{model.Sometimes("torn", func(v model.View) bool { return slices.Equal(model.StateOf[[]int](v, 1), []int{1, 9}) })}
	if r := explore(t, sys, explorer.Options{}); r.Properties[0].Verdict != explorer.Holds {
		t.Errorf("the log [1 9] is %s", r.Properties[0].Verdict)
	}
}

// bufferedWriter syncs its first file only together with the second.
type bufferedWriter struct{ writer }

func (bufferedWriter) PowerFailure(disk files) []files {
	if disk.First != disk.Second {
		disk.First = -1
	}
	return []files{disk}
}

func TestPowerFailsBetweenTwoWrites(t *testing.T) {
	var w bufferedWriter
	w.receive = func(files, model.Message[ticket]) (files, []model.Message[ticket]) { return files{1, 1}, nil }
	receives := writes(writer{}, 0)
	receives.Agents[1], receives.Restart = model.Of(w), nil
	w.actions = action("save", func(s files) (files, []model.Message[ticket], bool) { return files{1, 1}, nil, s.First == 0 })
	acts := systemOf(model.Of(scripted[int, ticket]{}), model.Of(w))
	for label, sys := range map[string]model.System{
		"{ticket;1->2;N=1} loses power and data after write 1": receives,
		"2: save loses power and data after write 1":           acts,
	} {
		sys.Budgets = map[model.Budget]int{model.PowerFailures: 1}
		// The files are 0 0 or 1 1, before or after the failure; 1 0 and -1 0 only after it.
		wantSize(t, sys, size{6, 6, 2, 3})
		sys.Properties = []model.Property{model.Sometimes("torn", func(v model.View) bool { return model.StateOf[files](v, 2).First < 0 })}
		if path := explore(t, sys, explorer.Options{}).Properties[0].Witness; len(path) != 1 || path[0].Label != label {
			t.Errorf("the path is %v, not %s", path, label)
		}
	}
}
