package explorer_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// These tests are about the runs as plain Go that follow a search.

func exploreWhole(t *testing.T, sys model.System, o explorer.Options) *explorer.Report {
	t.Helper()
	r, err := explorer.Explore(t.Context(), sys, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// commanded returns a system in which agent 1 gets some commands in order, and must never be in a bad state.
func commanded[S any](first S, handle func(S, string) S, isBad func(S) bool, commands ...string) model.System {
	server := scripted[S, string]{
		fresh:   func(model.ID, int) (S, words) { return first, nil },
		receive: func(s S, m model.Message[string]) (S, words) { return handle(s, m.Body), nil },
	}
	sys := systemOf(model.Of(server), commanding(1, commands...))
	sys.Network = model.Fifo
	sys.Properties = []model.Property{neverIn(isBad)}
	return sys
}

func commanding[M any](to model.ID, bodies ...M) model.Node {
	return model.Of(scripted[struct{}, M]{fresh: func(model.ID, int) (s struct{}, sent []model.Message[M]) {
		for _, body := range bodies {
			sent = append(sent, send(to, body)...)
		}
		return s, sent
	}})
}

func neverIn[S any](isBad func(S) bool) model.Property {
	return model.EachAgent("never bad", func(_ model.ID, s S) error {
		if isBad(s) {
			return errors.New("it is bad")
		}
		return nil
	})
}

// diary has a field for each thing that a copy loses.
type diary struct {
	Log, Snapshot []string
	Saved         *[]string
	Allowed, Seen map[string]bool
	Balance       float64
	At            time.Time
	IsBad         bool
}

// midnightInTheEast is midnight in UTC, in a zone whose clocks show 1:00.
var midnightInTheEast = time.Unix(0, 0).In(time.FixedZone("east", 3600))

func isBadDiary(s diary) bool { return s.IsBad }

// onDiary is commanded with a function for each command, which all come in order.
func onDiary(first diary, steps ...func(s *diary)) model.System {
	var commands []string
	for i := range steps {
		commands = append(commands, fmt.Sprint(i))
	}
	return commanded(first, func(s diary, command string) diary {
		steps[slices.Index(commands, command)](&s)
		return s
	}, isBadDiary, commands...)
}

func emptyLog(s *diary) { s.Log = []string{} }

// roomyLog returns a log with spare capacity.
func roomyLog() []string { return make([]string, 1, 2) }

func makeRoom(s *diary) { s.Log = roomyLog() }

// loading has an agent that takes an empty log for one that is loaded. Only as plain Go can it then take its action.
func loading(load func(s diary) (diary, words, bool)) model.System {
	actions := action("use", func(s diary) (diary, words, bool) { return diary{IsBad: true}, nil, s.Log != nil })
	actions[0].Fair = true
	return systemOf(model.Of(scripted[diary, string]{actions: append(actions, action("load", load)...)}))
}

// plainFailure is a system that fails only as plain Go.
type plainFailure struct {
	sys        model.System
	moves      int
	difference string
}

// failuresOfForms returns systems that rely on the forms that searches and real nodes promise.
func failuresOfForms() map[string]plainFailure {
	see := func(s *diary) {
		s.Seen = maps.Clone(s.Seen)
		s.Seen["x"] = true
	}
	isNotNil := func(v model.View) error {
		if model.StateOf[diary](v, 1).Log != nil {
			return errors.New("it is bad")
		}
		return nil
	}
	unlessLoaded := systemOf(model.Of(scripted[diary, string]{
		fresh:   func(model.ID, int) (diary, words) { return diary{Log: []string{}}, nil },
		actions: action("load", func(s diary) (diary, words, bool) { return diary{Log: []string{"a"}}, nil, s.Log == nil }),
	}))
	unlessLoaded.Fairness = []model.Fairness{{Class: model.Move.Label}}
	observed := onDiary(diary{}, emptyLog)
	observed.Observer = model.Observe(false, func(_ bool, e model.Event) bool { return e.After.(diary).Log != nil }, 1)
	chooser := model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(scripted[diary, string]{actions: action("step", func(s diary) (diary, words, bool) {
			if s.Balance > 0 {
				return diary{IsBad: s.Log != nil, Balance: 2}, nil, s.Balance == 1
			}
			return diary{Log: model.Choose(c, []string{"a"}, nil)[:0], Balance: 1}, nil, true
		})})
	})
	tombstones := model.Of(scripted[diary, []byte]{receive: func(_ diary, m model.Message[[]byte]) (diary, []model.Message[[]byte]) {
		return diary{IsBad: m.Body != nil}, nil
	}})

	return map[string]plainFailure{
		"an empty slice": {onDiary(diary{}, emptyLog, func(s *diary) { s.IsBad = s.Log != nil }), 2,
			"move 2, {string;2->1}, sets IsBad of agent 1 to true, but with copies to false"},
		"a nil map": {onDiary(diary{}, func(s *diary) { s.IsBad = s.Allowed == nil }), 1, "sets IsBad"},
		"a nil map beside one that is written": {onDiary(diary{}, func(s *diary) {
			see(s)
			s.IsBad = s.Allowed == nil
		}), 1, "sets IsBad"},
		"a signed zero": {onDiary(diary{Balance: math.Round(-0.2)}, func(s *diary) { s.IsBad = math.Signbit(s.Balance) }), 1, "sets IsBad"},
		"an empty slice with capacity": {onDiary(diary{Log: []string{"a"}}, func(s *diary) { s.Log = s.Log[:0] },
			func(s *diary) { s.IsBad = s.Log != nil }), 2, "sets IsBad"},
		"a panic": {onDiary(diary{}, emptyLog, func(s *diary) {
			if s.Log != nil {
				s.IsBad = s.Log[0] == ""
			}
		}), 2, "does not panic with copies"},
		"a message":    {withProperties(systemOf(tombstones, commanding(1, []byte{})), neverIn(isBadDiary)), 1, "sets IsBad"},
		"a choice":     {withProperties(systemOf(chooser), neverIn(isBadDiary)), 2, "sets IsBad"},
		"an action":    {withProperties(loading(func(diary) (diary, words, bool) { return diary{Log: []string{}}, nil, true }), neverIn(isBadDiary)), 2, "move 2, use 1, is not possible with copies"},
		"a property":   {withProperties(onDiary(diary{}, emptyLog), model.Always("nil", isNotNil)), 1, "the property holds for copies"},
		"at the start": {withProperties(onDiary(diary{Log: []string{}}, emptyLog), model.Always("nil", isNotNil)), 0, "the property holds for copies"},
		"at the end":   {withProperties(onDiary(diary{}, emptyLog), model.AtEnd("nil", isNotNil)), 1, "the property holds for copies"},
		"a blocked run": {withProperties(unlessLoaded, model.Eventually("loaded", func(v model.View) bool { return len(model.StateOf[diary](v, 1).Log) > 0 })),
			0, "move 1, load 1, is possible only with copies"},
		"the observer": {withProperties(observed, model.Always("unseen", func(v model.View) error {
			if model.ObserverOf[bool](v) {
				return errors.New("it is bad")
			}
			return nil
		})), 1, "sets the state of the observer to true"},
	}
}

func TestFailuresOfFormsAreCaveats(t *testing.T) {
	for name, c := range failuresOfForms() {
		t.Run(name, func(t *testing.T) {
			r := exploreWhole(t, c.sys, explorer.Options{})
			i := slices.IndexFunc(r.Caveats, isOfPlainGo)
			searched := explore(t, c.sys, explorer.Options{})
			if r.Violation != nil || r.Verdict != searched.Verdict || i < 0 {
				t.Fatalf("%s, with %+v and the caveats %v", r.Verdict, r.Violation, r.Caveats)
			}
			where := map[int]string{0: "at the start: ", 1: "after 1 move (", 2: "after 2 moves ("}[c.moves]
			if text := r.Caveats[i].Text; !strings.Contains(text, `" fails `+where) || !strings.Contains(text, c.difference) {
				t.Error(text)
			}
		})
	}
}

// An earlier release has stored such paths as violations.
func TestAPathAsPlainGoStillFailsByAForm(t *testing.T) {
	sys := failuresOfForms()["an empty slice"].sys
	step := trace.Step{Label: "{string;2->1}", AsPlainGo: true}
	if o, err := trace.Replay(&sys, trace.Path{Steps: []trace.Step{step, step}}); err != nil || o.Verdict != trace.StillFails {
		t.Errorf("the replay: %v, %v", o, err)
	}
}

func plainViolations() map[string]plainFailure {
	truncate := func(s *diary) { s.Log = s.Log[:1] }
	grow := func(s *diary) { s.Log = append(s.Log, "c") }
	isRoomy := func(v model.View) error {
		if cap(model.StateOf[diary](v, 1).Log) > 1 {
			return errors.New("it is bad")
		}
		return nil
	}
	// Most runs fail by a form, and one by a capacity.
	rare := action("rare", func(s diary) (diary, words, bool) { return diary{IsBad: true}, nil, cap(s.Log) > 1 })
	for _, name := range []string{"a", "b", "c"} {
		rare = append(rare, action(name, func(s diary) (diary, words, bool) { return diary{IsBad: true}, nil, s.Seen == nil })...)
	}
	both := systemOf(model.Of(scripted[diary, string]{fresh: func(model.ID, int) (diary, words) { return diary{Log: roomyLog()}, nil }, actions: rare}))
	hasNoNilMap := model.EachAgent("no nil map", func(_ model.ID, s diary) error {
		if s.Seen == nil {
			return errors.New("it is nil")
		}
		return nil
	})

	return map[string]plainFailure{
		"after a form": {withProperties(onDiary(diary{}, makeRoom, func(s *diary) { s.IsBad = cap(s.Log) > 1 }), hasNoNilMap, neverIn(isBadDiary)), 2, "sets IsBad"},
		"a capacity":   {onDiary(diary{Log: make([]string, 0, 4)}, func(s *diary) { s.IsBad = cap(s.Log) == 4 }), 1, "sets IsBad"},
		"a time zone": {onDiary(diary{At: midnightInTheEast},
			func(s *diary) { s.IsBad = s.At.Hour() == 1 }), 1, "sets IsBad"},
		"a shared array": {onDiary(diary{Log: []string{"a", "b"}}, func(s *diary) { s.Snapshot = s.Log }, truncate, grow,
			func(s *diary) { s.IsBad = s.Snapshot[1] == "c" }), 4, `move 3, {string;2->1}, sets Snapshot[1] of agent 1 to "c", but with copies to "b"`},
		"an array behind a pointer": {onDiary(diary{Log: []string{"a", "b"}}, func(s *diary) { s.Saved = new(s.Log) }, truncate, grow,
			func(s *diary) { s.IsBad = (*s.Saved)[1] == "c" }), 4, "sets Saved[1]"},
		"a panic":                {onDiary(diary{}, makeRoom, func(s *diary) { _ = s.Log[len(s.Log)-cap(s.Log)] }), 2, "does not panic with copies"},
		"at the start":           {withProperties(onDiary(diary{Log: roomyLog()}, emptyLog), model.Always("full", isRoomy)), 0, "the property holds for copies"},
		"at the end":             {withProperties(onDiary(diary{}, makeRoom), model.AtEnd("full", isRoomy)), 1, "the property holds for copies"},
		"beside a form":          {withProperties(both, neverIn(isBadDiary)), 1, "is not possible with copies"},
		"a form would fail, too": {onDiary(diary{}, makeRoom, func(s *diary) { s.IsBad = s.Seen == nil || cap(s.Log) > 1 }), 2, "sets IsBad"},
	}
}

func TestViolationsAsPlainGo(t *testing.T) {
	for name, c := range plainViolations() {
		t.Run(name, func(t *testing.T) {
			r := exploreWhole(t, c.sys, explorer.Options{Graph: explorer.DefaultGraph})
			v := r.Violation
			if r.Verdict != explorer.Violated || v == nil {
				t.Fatalf("%s, with the caveats %v", r.Verdict, r.Caveats)
			}
			if v.Moves != c.moves || !strings.HasPrefix(v.Reason, "as plain Go, ") || !strings.Contains(v.Reason, c.difference) {
				t.Errorf("after %d moves: %s", v.Moves, v.Reason)
			}
			if !strings.Contains(r.Diagram.Failure, "as plain Go") {
				t.Errorf("the diagram says %q", r.Diagram.Failure)
			}
			r.Algo = "test"
			stored, _ := json.Marshal(r)
			path, err := trace.Read(bytes.NewReader(stored))
			if err != nil {
				t.Fatal(err)
			}
			if o, err := trace.Replay(&c.sys, path); err != nil || !strings.HasPrefix(o.String(), "still fails as plain Go") {
				t.Errorf("the replay: %v, %v", o, err)
			}
		})
	}
}

// The receiver looks only at the first message that it gets. The two are equal, but only the later one does harm.
func TestEachOfEqualMessagesIsDeliveredAsPlainGo(t *testing.T) {
	type store struct{ HasValue, IsBad bool }
	receiver := scripted[store, time.Time]{receive: func(s store, m model.Message[time.Time]) (store, []model.Message[time.Time]) {
		return store{true, s.IsBad || !s.HasValue && m.Body.Hour() == 1}, nil
	}}
	for _, network := range []model.Network{model.Set, model.Bag, model.Fifo} {
		sys := systemOf(model.Of(receiver), commanding(1, midnightInTheEast.UTC(), midnightInTheEast))
		sys.Network, sys.Properties = network, []model.Property{neverIn(func(s store) bool { return s.IsBad })}
		r := exploreWhole(t, sys, explorer.Options{})
		if network.Ordered() {
			wantCaveats(t, r)
			continue
		}
		if r.Violation == nil || r.Violation.Moves != 1 {
			t.Fatalf("%s: %s, with %+v", network, r.Verdict, r.Violation)
		}
		if o, err := trace.Replay(&sys, trace.Path{Steps: r.Violation.Path}); err != nil || o.Verdict != trace.StillFails {
			t.Errorf("%s: the replay: %v, %v", network, o, err)
		}

		sys.Agents[0] = model.Of(scripted[store, time.Time]{receive: func(_ store, m model.Message[time.Time]) (store, []model.Message[time.Time]) {
			return store{true, m.Body.Unix() > 0}, nil
		}})
		wantCaveats(t, exploreWhole(t, sys, explorer.Options{}))
	}
}

func TestAHarmlessDifferenceIsACaveat(t *testing.T) {
	r := exploreWhole(t, onDiary(diary{}, emptyLog, func(s *diary) { s.Snapshot = []string{fmt.Sprint(s.Log == nil)} }), explorer.Options{})
	if r.Verdict != explorer.Holds || len(r.Caveats) != 1 {
		t.Fatalf("%s, with the caveats %v", r.Verdict, r.Caveats)
	}
	if c := r.Caveats[0]; c.Kind != explorer.CaveatPlainGo || !strings.Contains(c.Text, `sets Snapshot[0] of agent 1 to "false", but with copies to "true"`) {
		t.Errorf("%+v", c)
	}
}

func TestCorrectSystemsRunAlikeAsPlainGo(t *testing.T) {
	type entries = []model.Message[[]int]
	isMixed := func(log []int) bool { return len(log) > 2 && log[1] != log[2] }
	appender := func(first []int, sent entries) model.Node {
		return model.Of(scripted[[]int, []int]{
			fresh:   func(model.ID, int) ([]int, entries) { return first, sent },
			receive: func(_ []int, m model.Message[[]int]) ([]int, entries) { return append(m.Body, int(m.To)), nil },
			actions: action("repeat", func(log []int) ([]int, entries, bool) {
				if len(log) == 0 {
					return nil, nil, false
				}
				return append(log, log[len(log)-1]), nil, len(log) < 3
			}),
		})
	}
	roomy := append(make([]int, 0, 8), 0)
	ownID := func(self int) model.Node {
		return model.Of(scripted[[]int, []int]{
			fresh:   func(model.ID, int) ([]int, entries) { return roomy, nil },
			actions: action("add", func(log []int) ([]int, entries, bool) { return append(log, self), nil, len(log) < 3 }),
		})
	}
	chooser := model.Choosing(func(c model.Chooser) model.Node {
		return model.Of(scripted[[]int, []int]{actions: action("add", func(log []int) ([]int, entries, bool) {
			return append(log, model.Choose(c, 1, 2)), nil, len(log) < 5
		})})
	})
	written := func(s *diary) {
		s.Seen, s.Allowed = maps.Clone(s.Seen), maps.Clone(s.Allowed)
		s.Seen["x"], s.Allowed["x"] = true, true
	}
	for name, sys := range map[string]model.System{
		"writes to nil maps": onDiary(diary{}, written, func(s *diary) { *s = diary{} }, written),
		"a property writes to a nil map": commanded(diary{}, func(diary, string) diary { return diary{Balance: 1} }, func(s diary) bool {
			written(&s)
			return false
		}, "go"),
		"a broadcast of a slice": withProperties(systemOf(appender(nil, model.ToAll(model.IDs(3), roomy)), appender(nil, nil), appender(nil, nil)), neverIn(isMixed)),
		"a shared first state":   withProperties(systemOf(ownID(1), ownID(2)), neverIn(isMixed)),
		"appends of choices":     withProperties(systemOf(chooser), neverIn(func(log []int) bool { return len(log) > 5 })),
		"nil and empty are no change": withProperties(onDiary(diary{}, func(s *diary) { s.Balance++ }, emptyLog),
			model.EachChange("it grows", func(_ model.ID, before, after diary) error {
				if after.Balance <= before.Balance {
					return errors.New("it has not grown")
				}
				return nil
			})),
	} {
		sys.Observer = model.Observe(0, func(n int, _ model.Event) int { return n + 1 }) // so properties of moves see every move
		if r := exploreWhole(t, sys, explorer.Options{}); r.Verdict != explorer.Holds || r.Caveats != nil {
			t.Errorf("%s: %s, with %+v and the caveats %v", name, r.Verdict, r.Violation, r.Caveats)
		}
	}
	if !slices.Equal(roomy[:3], []int{0, 0, 0}) {
		t.Errorf("the runs have written to the user's array: %v", roomy[:3])
	}
}

// No result of these systems depends on what a copy loses.
func TestRandomSystemsRunAlikeAsPlainGo(t *testing.T) {
	compareMany(t, longtest.Scale[uint64](20, 400), func(t *testing.T, seed uint64) bool {
		sys, _ := drawAny(seed)
		if seed%2 == 1 {
			sys = drawInEnvironment(seed)
		}
		// With a list in its state, the system gets runs as plain Go, even if all its other values are numbers.
		if sys.Observer == nil {
			sys.Observer = model.Observe([]int{}, func(none []int, _ model.Event) []int { return none })
		}
		if sys.Network == model.TCP { // with the default, only Explore would follow an incomplete search with a second one
			limit, _ := sys.Behind()
			sys.MaxBehind = &limit
		}
		o := explorer.Options{MaxStates: 200, Workers: 1, CheapLabels: true}
		searched := explore(t, sys, o)
		if diff := cmp.Diff(render(t, searched), render(t, exploreWhole(t, sys, o))); diff != "" {
			t.Error(diff)
		}
		return searched.Complete || searched.Violation != nil
	})
}

func TestConstantsStayThemselvesAsPlainGo(t *testing.T) {
	for _, constant := range []any{errClash, errWrapped, redTint, &onlyMarker} {
		for place, sys := range comparers(func() any { return constant }, func(v any) bool { return v != constant && v != false }) {
			if r := exploreWhole(t, sys, explorer.Options{Workers: 1}); r.Violation != nil || slices.ContainsFunc(r.Caveats, isOfPlainGo) {
				t.Errorf("%v in %s: %+v, with the caveats %v", constant, place, r.Violation, r.Caveats)
			}
		}
		if !longtest.Enabled() {
			break
		}
	}
}

func isOfPlainGo(c explorer.Caveat) bool { return c.Kind == explorer.CaveatPlainGo }

// Go begins to range over a small map at its second key once in eight times.
func TestTheOrderOfAMap(t *testing.T) {
	firstKey := onDiary(diary{Allowed: map[string]bool{"a": false, "b": true}}, func(s *diary) {
		for _, s.IsBad = range s.Allowed {
			break
		}
	})
	broadcast := systemOf(commanding(2, "go"), model.Of(scripted[int, string]{receive: func(n int, _ model.Message[string]) (_ int, sent words) {
		for id := range (model.IDSet{1: true, 3: true}) {
			sent = append(sent, model.Message[string]{To: id, Body: "first"}, model.Message[string]{To: id, Body: "second"})
		}
		return n + 1, sent
	}}), commanding[string](1))
	broadcast.Network = model.Fifo
	broadcast.Properties = []model.Property{model.Sometimes("sent", func(v model.View) bool { return v.State(2) == 1 })}
	for range longtest.Scale(10, 200) {
		if r, err := explorer.Explore(t.Context(), firstKey, explorer.Options{Workers: 1}); err == nil && r.Verdict != explorer.Violated {
			t.Fatalf("the first key of a map: %s, with the caveats %v", r.Verdict, r.Caveats)
		}
		if r := exploreWhole(t, broadcast, explorer.Options{Workers: 1}); r.Verdict != explorer.Holds || r.Caveats != nil {
			t.Fatalf("a broadcast over a map: %s, with the caveats %v", r.Verdict, r.Caveats)
		}
	}
}

func TestAnObserverOfTheOrderOfAMap(t *testing.T) {
	const receivers = 30 // so that two orders are hardly ever the same
	everyone := model.IDSet{}
	for id := range model.ID(receivers) {
		everyone[id+1] = true
	}
	sys := systemOf(slices.Repeat([]model.Node{commanding[string](1)}, receivers)...)
	sys.Agents[0] = model.Of(scripted[bool, string]{actions: action("broadcast", func(isDone bool) (_ bool, sent words, _ bool) {
		for id := range everyone {
			sent = append(sent, send(id, "hello")...)
		}
		return true, sent, !isDone
	})})
	sys.Properties = []model.Property{neverIn(func(bool) bool { return false })}
	sys.Observer = model.Observe(nil, func(order []model.ID, e model.Event) []model.ID {
		for _, m := range e.Sent {
			order = append(order, m.To)
		}
		return order
	})
	_, err := explorer.Explore(t.Context(), sys, explorer.Options{Depth: new(1)})
	if err == nil || !strings.Contains(err.Error(), "the observer is not pure") || !strings.Contains(err.Error(), "order of Event.Sent") {
		t.Errorf("the error is %v", err)
	}
}

// The client retries for ever, so only a simpler system can prove anything.
func TestAViolationAsPlainGoRetractsItsProof(t *testing.T) {
	type put = model.Message[time.Time]
	client := scripted[struct{}, time.Time]{actions: action("retry", func(s struct{}) (struct{}, []put, bool) { return s, send(2, midnightInTheEast), true })}
	server := scripted[int, time.Time]{receive: func(_ int, m put) (int, []put) {
		if m.Body.Hour() == 1 {
			return 2, nil
		}
		return 1, nil
	}}
	sys := systemOf(model.Of(client), model.Of(server))
	sys.Properties = []model.Property{neverIn(func(n int) bool { return n == 2 })}
	r := exploreWhole(t, sys, explorer.Options{Effort: 1})
	e := r.Effort
	claimsProof := e.Proved != nil || len(e.OnSet) > 0 || e.AnyNumberOf != nil || e.IsSymbolic
	hadProof := slices.ContainsFunc(r.Notes, func(note string) bool { return strings.HasPrefix(note, "the counts are those of") })
	if r.Violation == nil || claimsProof || !hadProof {
		t.Errorf("%s, with %+v and the notes %q", r.Verdict, e, r.Notes)
	}
}

func TestPlainRunsFollowEverySearch(t *testing.T) {
	sys := onDiary(diary{}, makeRoom, func(s *diary) { s.IsBad = cap(s.Log) > 1 })
	for name, o := range map[string]explorer.Options{
		"depth first": {Search: explorer.DFS},
		"an effort":   {Effort: 1},
		"a limit":     {Depth: new(2)},
	} {
		if r := exploreWhole(t, sys, o); r.Violation == nil {
			t.Errorf("%s: %s", name, r.Verdict)
		}
	}
	for name, o := range map[string]explorer.Options{
		"beyond the depth":    {Depth: new(1)},
		"of another property": {Properties: []string{}},
	} {
		if r := exploreWhole(t, sys, o); r.Violation != nil {
			t.Errorf("a violation %s is reported", name)
		}
	}
}

func TestPlainRunsAreRepeatable(t *testing.T) {
	sys := onDiary(diary{}, makeRoom, func(s *diary) { s.IsBad = cap(s.Log) > 1 })
	for range 3 {
		sys.Agents = append(sys.Agents, model.Of(scripted[int, string]{actions: countTo[string](3)}))
	}
	first := exploreWhole(t, sys, explorer.Options{Workers: 1}).Violation
	if first == nil || first.Moves != 2 {
		t.Fatalf("%+v; want a path without the moves of the other agents", first)
	}
	if again := exploreWhole(t, sys, explorer.Options{Workers: 3}).Violation; !reflect.DeepEqual(first, again) {
		t.Errorf("%+v, and then %+v", first, again)
	}
}

// Two sentinel errors have the same text.
func TestEachChangeTellsSentinelsApart(t *testing.T) {
	results := map[string]error{"first": errClash, "second": errOtherOne}
	sys := commanded(nil, func(_ error, command string) error { return results[command] }, nil, "first", "second")
	sys.Properties = []model.Property{model.EachChange("final", func(_ model.ID, before, _ error) error { return before })}
	if v := exploreWhole(t, sys, explorer.Options{}).Violation; v == nil || v.Reason != "clash" || v.Moves != 2 {
		t.Errorf("%+v", v)
	}
}

func TestTwinsAsPlainGo(t *testing.T) {
	twin := func(isBad func(log []string) bool) explorer.Twin {
		return explorer.Twin{System: onDiary(diary{}, makeRoom, func(s *diary) { s.IsBad, s.Balance = isBad(s.Log), 1 })}
	}
	always, asPlainGo, never := twin(func([]string) bool { return true }), twin(func(log []string) bool { return cap(log) > 1 }), twin(func([]string) bool { return false })
	r, err := explorer.ExploreTwins(t.Context(), always, asPlainGo, explorer.Options{Effort: 1})
	if err != nil || r.Fixed.Violation == nil || r.Proof != nil {
		t.Errorf("a fix that works only with copies: %+v, %v", r, err)
	}
	r, err = explorer.ExploreTwins(t.Context(), asPlainGo, never, explorer.Options{Effort: 1})
	if err != nil || r.Broken.Violation == nil || r.Fixed.Verdict != explorer.Holds || r.Proof != nil {
		t.Fatalf("a bug that copies hide: %+v, %v", r, err)
	}
	wantCaveats(t, r.Fixed)

	larger, blind, renamed := never, asPlainGo, never
	larger.System.Agents = append(slices.Clone(larger.System.Agents), larger.System.Agents[0])
	blind.System.Properties = []model.Property{neverIn(func(s diary) bool { return s.Balance > 1 })}
	for kind, fixed := range map[explorer.CaveatKind]explorer.Twin{explorer.CaveatOtherSetting: larger, explorer.CaveatOtherProperty: blind} {
		r, err = explorer.ExploreTwins(t.Context(), asPlainGo, fixed, explorer.Options{Effort: 1})
		if err != nil || !slices.ContainsFunc(r.Fixed.Caveats, func(c explorer.Caveat) bool { return c.Kind == kind }) {
			t.Errorf("want the caveat %s: %+v, %v", kind, r, err)
		}
	}
	renamed.System.Properties = []model.Property{model.Always("other", func(model.View) error { return nil })}
	if _, err = explorer.ExploreTwins(t.Context(), asPlainGo, renamed, explorer.Options{Effort: 1}); err == nil || !strings.Contains(err.Error(), "has no property") {
		t.Errorf("without the property, the error is %v", err)
	}
}
