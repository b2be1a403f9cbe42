package explorer_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"unique"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// These tests are about copies of states and messages, which must behave like their originals.

type tint struct{ Name string }

type marker struct{}

type quotaError struct{ Left int }

func (e *quotaError) Error() string { return "quota" }

var (
	errClash     = errors.New("clash")
	errOtherOne  = errors.New("clash")
	errWrapped   = fmt.Errorf("write: %w", errClash)
	redTint      = &tint{"red"}
	blueTint     = tint{"blue"}
	onlyMarker   marker
	tintWeights  = map[*tint]int{redTint: 1}
	errNoneLeft  = &quotaError{}
	errBadChoice = errors.New("it has the value")
)

// keeper is an agent whose state is the last body that it has received.
func keeper() model.Node {
	return model.Of(scripted[any, any]{receive: func(_ any, m model.Message[any]) (any, []model.Message[any]) { return m.Body, nil }})
}

// sendsOnce is an agent that sends the result of a function to agent 1, in an action.
func sendsOnce(body func() any) model.Node {
	return model.Of(scripted[bool, any]{actions: action("send", func(done bool) (bool, []model.Message[any], bool) {
		return true, send(1, body()), !done
	})})
}

func neverHas(matches func(v any) bool) model.Property {
	return model.Always("never", func(v model.View) error {
		if s := v.State(1); s != nil && matches(s) {
			return errBadChoice
		}
		return nil
	})
}

// comparers returns systems that send a value, and violate their property if it matches. They compare it in different places.
func comparers(body func() any, matches func(v any) bool) map[string]model.System {
	isTrue := neverHas(func(v any) bool { return v == true })
	with := func(receiver model.Node, p model.Property) model.System {
		sys := systemOf(receiver, sendsOnce(body))
		sys.Properties = []model.Property{p}
		return sys
	}
	judge := func(s any) any {
		if _, isJudged := s.(bool); s == nil || isJudged {
			return s
		}
		return matches(s)
	}
	receiver := scripted[any, any]{receive: func(_ any, m model.Message[any]) (any, []model.Message[any]) { return judge(m.Body), nil }}
	actor := scripted[any, any]{
		receive: func(_ any, m model.Message[any]) (any, []model.Message[any]) { return m.Body, nil },
		actions: action("judge", func(s any) (any, []model.Message[any], bool) { return judge(s), nil, true }),
	}
	chooser := model.Choosing(func(c model.Chooser) model.Node {
		choosing := actor
		choosing.receive = func(s any, m model.Message[any]) (any, []model.Message[any]) { return model.Choose(c, s, m.Body), nil }
		return model.Of(choosing)
	})
	observed := with(keeper(), model.Always("never", func(v model.View) error {
		if model.ObserverOf[bool](v) {
			return errBadChoice
		}
		return nil
	}))
	observed.Observer = model.Observe(false, func(was bool, e model.Event) bool { return was || e.Move.Body != nil && matches(e.Move.Body) })
	bounded := with(model.Of(actor), neverHas(func(v any) bool { _, isJudged := v.(bool); return isJudged }))
	bounded.Boundary = func(v model.View) bool { return v.State(1) == nil || judge(v.State(1)) == true }
	spec := model.Spec[any]{Starts: []any{nil}, Next: func(a any, step func(string, any)) {
		switch judge(a) {
		case nil:
			step("receive", body())
		case false:
			step("judge", false)
			step("judge", true)
		}
	}}
	return map[string]model.System{
		"Receive":       with(model.Of(receiver), isTrue),
		"an action":     with(model.Of(actor), isTrue),
		"a choice":      with(chooser, isTrue),
		"a property":    with(keeper(), neverHas(matches)),
		"the observer":  observed,
		"the boundary":  bounded,
		"specification": with(model.Of(actor), model.Refines("never", spec, func(v model.View) any { return v.State(1) })),
		"each agent": with(keeper(), model.EachAgent("never", func(_ model.ID, s any) error {
			if s != nil && matches(s) {
				return errBadChoice
			}
			return nil
		})),
		"in flight": with(keeper(), model.Always("never", func(v model.View) error {
			if model.AnyInFlight(v, func(m model.Message[any]) bool { return matches(m.Body) }) {
				return errBadChoice
			}
			return nil
		})),
	}
}

// The verdict is what the comparison gives for the original.
func TestConstantsKeepTheirIdentity(t *testing.T) {
	longtest.RequireOrRace(t)
	is := func(target error) func(any) bool { return func(v any) bool { return errors.Is(v.(error), target) } }
	equals := func(target any) func(any) bool { return func(v any) bool { return v == target } }
	just := func(v any) func() any { return func() any { return v } }
	configured := &tint{"configured"}
	for name, c := range map[string]struct {
		body    func() any
		matches func(v any) bool
		want    bool
	}{
		"a sentinel":                {just(errClash), is(errClash), true},
		"another sentinel":          {just(io.EOF), is(errClash), false},
		"a sentinel of equal text":  {just(errOtherOne), is(errClash), false},
		"a new error of equal text": {func() any { return errors.New("clash") }, is(errClash), false},
		"io.EOF, wrapped":           {func() any { return fmt.Errorf("read: %w", io.EOF) }, is(io.EOF), true},
		"a sentinel that wraps":     {just(errWrapped), equals(errWrapped), true},
		"what a sentinel wraps":     {just(errWrapped), is(errClash), true},
		"joined":                    {func() any { return errors.Join(errors.New("x"), context.Canceled) }, is(context.Canceled), true},
		"in a PathError":            {func() any { return &fs.PathError{Op: "open", Err: fs.ErrNotExist} }, is(fs.ErrNotExist), true},
		"errors.As": {func() any { return fmt.Errorf("put: %w", errNoneLeft) }, func(v any) bool {
			e, _ := errors.AsType[*quotaError](v.(error))
			return e == errNoneLeft
		}, true},
		"an enumeration":     {just(redTint), equals(redTint), true},
		"an equal new value": {func() any { return &tint{"red"} }, equals(redTint), false},
		"an address":         {just(&blueTint), equals(&blueTint), true},
		"a key of a map":     {just(redTint), func(v any) bool { return tintWeights[v.(*tint)] == 1 }, true},
		"of size zero":       {just(&onlyMarker), equals(&onlyMarker), true},
		"configuration":      {just(configured), equals(configured), true},
		"a handle":           {func() any { return unique.Make("x") }, func(v any) bool { return v == unique.Make("x") }, true},
		"an IP address":      {func() any { return netip.AddrFrom4([4]byte{10}) }, func(v any) bool { return v.(netip.Addr).Is4() }, true},
	} {
		for place, sys := range comparers(c.body, c.matches) {
			r, err := explorer.Explore(t.Context(), sys, explorer.Options{Workers: 1})
			if err != nil {
				t.Errorf("%s in %s: %v", name, place, err)
				continue
			}
			if got := r.Violation != nil; got != c.want {
				t.Errorf("%s in %s: the verdict is %s", name, place, r.Verdict)
			}
		}
	}
}

// What a copy cannot keep is refused wherever it makes a difference, and nowhere else.
func TestLostIdentitiesAreRefused(t *testing.T) {
	type linked struct {
		First, Second *tint
		All           []tint
	}
	type settings struct{ Limits map[string]int }
	unusual := &settings{}
	for name, c := range map[string]struct {
		body    func() any
		matches func(v any) bool
		want    string
	}{
		"two pointers to one value": {
			func() any { p := &tint{"new"}; return linked{First: p, Second: p} },
			func(v any) bool { return v.(linked).First == v.(linked).Second },
			`whether two pointers to &tint{Name: "new"} are equal`,
		},
		"a pointer to an element": {
			func() any { all := []tint{{"a"}, {"b"}}; return linked{First: &all[1], All: all} },
			func(v any) bool { return v.(linked).First == &v.(linked).All[1] },
			`whether two pointers to &tint{Name: "b"} are equal`,
		},
		"a constant with a nil map": {
			func() any { return unusual },
			func(v any) bool { return v == unusual },
			"the address of &settings{Limits: map[]}",
		},
	} {
		for place, sys := range comparers(c.body, c.matches) {
			_, err := explorer.Explore(t.Context(), sys, explorer.Options{Workers: 1})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s in %s: the error is %v", name, place, err)
			}
		}
		for place, sys := range comparers(c.body, func(v any) bool { return v == nil }) {
			if r := explore(t, sys, explorer.Options{Workers: 1}); r.Violation != nil {
				t.Errorf("%s is only carried in %s, but: %s", name, place, r.Violation.Reason)
			}
		}
	}
}

// In Go, the state after a move has the very error of the state before it.
func TestKeptErrorIsNoViolation(t *testing.T) {
	type failed struct {
		Err   error
		Tries int
	}
	sys := systemOf(model.Of(scripted[failed, any]{
		fresh:   func(model.ID, int) (failed, []model.Message[any]) { return failed{Err: errors.New("new")}, nil },
		actions: action("try", func(s failed) (failed, []model.Message[any], bool) { return failed{s.Err, 1}, nil, true }),
	}))
	sys.Properties = []model.Property{model.EachChange("keeps it", func(_ model.ID, before, after failed) error {
		if before.Err != after.Err {
			return errBadChoice
		}
		return nil
	})}
	if err := exploreFails(t, sys, explorer.Options{}); !strings.Contains(err.Error(), "whether two pointers") {
		t.Error(err)
	}
}

// restarting is an agent that starts with a value, and replaces it in its restart.
type restarting struct {
	scripted[any, any]
	restart func(kept any) any
}

func (restarting) Persist(s any) any { return s }

func (a restarting) Restart(_ model.ID, _ []model.ID, _ int, kept any) (any, []model.Message[any]) {
	return a.restart(kept), nil
}

func TestCopiesInRestart(t *testing.T) {
	restartsOnce := func(first func() any, restart func(kept any) any) model.System {
		fresh := func(model.ID, int) (any, []model.Message[any]) { return first(), nil }
		sys := systemOf(model.Of(restarting{scripted[any, any]{fresh: fresh}, restart}))
		sys.Restart, sys.Budgets = []model.ID{1}, map[model.Budget]int{model.Restarts: 1}
		sys.Properties = []model.Property{neverHas(func(v any) bool { return v == true })}
		return sys
	}
	sentinel := restartsOnce(func() any { return io.EOF }, func(kept any) any { return kept == io.EOF })
	if r := explore(t, sentinel, explorer.Options{}); r.Violation == nil {
		t.Errorf("with a sentinel, the verdict is %s", r.Verdict)
	}
	twice := func() any {
		p := &tint{"new"}
		return [2]*tint{p, p}
	}
	aliased := restartsOnce(twice, func(kept any) any { return kept.([2]*tint)[0] == kept.([2]*tint)[1] })
	if err := exploreFails(t, aliased, explorer.Options{}); !strings.Contains(err.Error(), "whether two pointers") {
		t.Error(err)
	}
	inPlace := restartsOnce(func() any { return &tint{"new"} }, func(kept any) any {
		kept.(*tint).Name += " again"
		return kept
	})
	if r := explore(t, inPlace, explorer.Options{}); r.States != 2 {
		t.Errorf("if Restart modifies its own copy, there are %d states", r.States)
	}
}

func TestConstantInASnapshot(t *testing.T) {
	sys := systemOf(keeper())
	sys.Snapshot = &model.Snapshot{Locals: []model.Local{{}}, InFlight: []model.Message[any]{{From: 1, To: 1, Body: redTint}}}
	sys.Properties = []model.Property{neverHas(func(v any) bool { return v == redTint })}
	if r := explore(t, sys, explorer.Options{}); r.Violation == nil {
		t.Errorf("the verdict is %s", r.Verdict)
	}
}

// Calls beyond those that are checked for purity discover constants, too.
func TestLateConstant(t *testing.T) {
	longtest.Require(t)
	const late = 10_003
	type counter struct {
		N    int
		Tint *tint
	}
	sys := systemOf(model.Of(scripted[counter, any]{actions: action("count", func(s counter) (counter, []model.Message[any], bool) {
		if s.N == late {
			return counter{-1, redTint}, nil, true
		}
		return counter{N: s.N + 1}, nil, s.N >= 0
	})}))
	sys.Properties = []model.Property{model.Sometimes("red", func(v model.View) bool { return model.StateOf[counter](v, 1).Tint == redTint })}
	if r := explore(t, sys, explorer.Options{Workers: 1}); r.Verdict != explorer.Holds {
		t.Errorf("the verdict is %s", r.Verdict)
	}
}

// These systems never compare addresses, and have as many states as they have contents.
func TestCarriedPointersAddNoStates(t *testing.T) {
	type tally struct {
		Seen map[int]bool
		N    int
	}
	cycle := func(first *tally) model.Node {
		return model.Of(scripted[*tally, any]{
			fresh: func(model.ID, int) (*tally, []model.Message[any]) { return first, nil },
			actions: action("count", func(s *tally) (*tally, []model.Message[any], bool) {
				next := &tally{maps.Clone(s.Seen), (s.N + 1) % 3}
				next.Seen[0] = true // a copy has no nil map
				delete(next.Seen, 0)
				return next, nil, true
			}),
		})
	}
	failing := model.Of(scripted[any, any]{actions: action("fail", func(any) (any, []model.Message[any], bool) {
		return fmt.Errorf("again: %w", errors.Join(errors.New("new"), io.EOF)), nil, true
	})})
	perInstance := model.Choosing(func(c model.Chooser) model.Node {
		own := []*tint{{"a"}, {"b"}}
		return model.Of(scripted[*tint, any]{
			fresh:   func(model.ID, int) (*tint, []model.Message[any]) { return own[0], nil },
			actions: action("choose", func(*tint) (*tint, []model.Message[any], bool) { return model.Choose(c, own...), nil, true }),
		})
	})
	scratch := &tint{}
	overwriting := model.Of(scripted[int, any]{actions: action("send", func(n int) (int, []model.Message[any], bool) {
		scratch.Name = fmt.Sprint(n)
		return n + 1, send[any](1, scratch), n < 2
	})})
	symmetric := systemOf(cycle(&tally{Seen: map[int]bool{}}), cycle(&tally{Seen: map[int]bool{}}))
	symmetric.Symmetric = [][]model.ID{{1, 2}}
	for name, c := range map[string]struct {
		sys    model.System
		states int64
	}{
		"a new error in each call":           {systemOf(failing), 2},
		"a first state with a nil map":       {systemOf(cycle(&tally{})), 3},
		"equal first states":                 {symmetric, 6},
		"equal first states with nil maps":   {systemOf(cycle(&tally{}), cycle(&tally{})), 9},
		"the configuration of a chooser":     {systemOf(perInstance), 2},
		"a value that its sender overwrites": {systemOf(keeper(), overwriting), 8},
	} {
		r := explore(t, c.sys, explorer.Options{Symmetry: c.sys.Symmetric != nil})
		if r.States != c.states {
			t.Errorf("%s: %d states, want %d", name, r.States, c.states)
		}
	}
}

// A token that appears after its look-alike has been explored is still told from it.
func TestLateLookAlike(t *testing.T) {
	type token struct{ Holders map[int]bool }
	for name, tokens := range map[string][]*token{"with nil maps": {{}, {}}, "with maps": {{map[int]bool{}}, {map[int]bool{}}}} {
		sender := scripted[int, any]{actions: action("send", func(n int) (int, []model.Message[any], bool) {
			return n + 1, send[any](1, tokens[min(n, 1)]), n < 2
		})}
		receiver := scripted[bool, any]{receive: func(_ bool, m model.Message[any]) (bool, []model.Message[any]) {
			return m.Body == tokens[1], nil
		}}
		sys := systemOf(model.Of(receiver), model.Of(sender))
		sys.Properties = []model.Property{neverHas(func(v any) bool { return v == true })}
		if r := explore(t, sys, explorer.Options{}); r.Violation == nil || r.Violation.Moves != 3 {
			t.Errorf("%s: the verdict is %s", name, r.Verdict)
		}
	}
}

// Exchanging two agents can name a constant that no handler has returned yet.
func TestSymmetryWithConstants(t *testing.T) {
	type badge struct{ Of model.ID }
	badges := []*badge{nil, {1}, {2}}
	type holder struct {
		Self  model.ID
		Badge *badge
	}
	node := model.Of(scripted[holder, any]{
		fresh:   func(self model.ID, _ int) (holder, []model.Message[any]) { return holder{Self: self}, nil },
		actions: action("take", func(s holder) (holder, []model.Message[any], bool) { return holder{s.Self, badges[s.Self]}, nil, true }),
	})
	sys := systemOf(node, node)
	sys.Symmetric = [][]model.ID{{1, 2}}
	sys.Properties = []model.Property{model.EachAgent("own", func(id model.ID, s holder) error {
		if s.Badge != nil && s.Badge != badges[id] {
			return errBadChoice
		}
		return nil
	})}
	if r := explore(t, sys, explorer.Options{Symmetry: true}); r.Verdict != explorer.Holds || r.States != 3 {
		t.Errorf("%s in %d states, want 3", r.Verdict, r.States)
	}
}

// twoClashes sends two sentinels with the same text. Only one order of their arrival violates its property.
func twoClashes() model.System {
	receiver := scripted[[]error, any]{receive: func(s []error, m model.Message[any]) ([]error, []model.Message[any]) {
		return append(s, m.Body.(error)), nil
	}}
	sender := scripted[bool, any]{actions: action("send", func(done bool) (bool, []model.Message[any], bool) {
		return true, append(send[any](1, errClash), send[any](1, errOtherOne)...), !done
	})}
	sys := systemOf(model.Of(receiver), model.Of(sender))
	sys.Properties = []model.Property{neverHas(func(v any) bool {
		got := v.([]error)
		return len(got) == 2 && got[1] == errClash
	})}
	return sys
}

func TestConstantsOutliveTheSearch(t *testing.T) {
	sys := twoClashes()
	whole := explore(t, sys, explorer.Options{})
	if whole.Violation == nil || whole.Violation.Moves != 3 {
		t.Fatalf("the verdict is %s", whole.Verdict)
	}
	file := filepath.Join(t.TempDir(), "checkpoint")
	cutAt(t, sys, explorer.Options{}, 3, file)
	together, err := exploreTogether(t, sys, explorer.Options{}, newExchange(2))
	if err != nil {
		t.Fatal(err)
	}
	for name, r := range map[string]*explorer.Report{"resumed": explore(t, sys, explorer.Options{Resume: file}), "together": together} {
		if r.Verdict != whole.Verdict || r.States != whole.States {
			t.Errorf("%s: %s in %d states, want %d", name, r.Verdict, r.States, whole.States)
		}
	}
	o, err := trace.Replay(&sys, trace.Path{Steps: whole.Violation.Path, Property: "never"})
	if err != nil || o.Verdict != trace.StillFails {
		t.Errorf("the replay: %v, %v", o, err)
	}
}

func TestASpecificationConfusesNoSentinels(t *testing.T) {
	type slots [2]error
	just := func(s slots) func() slots { return func() slots { return s } }
	fresh := func() slots { return slots{errors.New("clash")} }
	wrapping := func(err error) func() slots { return func() slots { return slots{fmt.Errorf("put: %w", err)} } }
	one, other, both := slots{errClash}, slots{errOtherOne}, slots{errClash, errOtherOne}
	for name, c := range map[string]struct {
		start, specStart slots
		next, specNext   func() slots
		isRefused        bool
	}{
		"the same":           {next: just(one), specNext: just(one)},
		"both":               {next: just(both), specNext: just(both)},
		"new errors":         {next: fresh, specNext: fresh},
		"a new error":        {next: fresh, specNext: just(one)},
		"the same, wrapped":  {next: wrapping(errClash), specNext: wrapping(errClash)},
		"the other":          {next: just(other), specNext: just(one), isRefused: true},
		"exchanged":          {next: just(slots{errOtherOne, errClash}), specNext: just(both), isRefused: true},
		"the other, wrapped": {next: wrapping(errOtherOne), specNext: wrapping(errClash), isRefused: true},
		"at the start":       {start: other, specStart: one, next: just(both), specNext: just(both), isRefused: true},
		"without a step":     {start: one, specStart: one, next: just(other), specNext: just(both), isRefused: true},
	} {
		sys := systemOf(model.Of(scripted[slots, int]{
			fresh:   func(model.ID, int) (slots, []model.Message[int]) { return c.start, nil },
			actions: action("fail", func(slots) (slots, []model.Message[int], bool) { return c.next(), nil, true }),
		}))
		spec := model.Spec[slots]{Starts: []slots{c.specStart}, Next: func(_ slots, step func(string, slots)) { step("fail", c.specNext()) }}
		sys.Properties = []model.Property{model.Refines("errors", spec, func(v model.View) slots { return model.StateOf[slots](v, 1) })}
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{})
		if c.isRefused {
			if err == nil || !strings.Contains(err.Error(), "different sentinel errors") {
				t.Errorf("%s: the error is %v", name, err)
			}
		} else if err != nil || r.Verdict != explorer.Holds {
			t.Errorf("%s: it does not hold; the error is %v", name, err)
		}
	}
}
