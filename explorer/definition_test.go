package explorer_test

// This file explores systems on tcp straight from the definition in model.Break, without the
// shortcuts that the engine and the reference explorer share. Connections have numbers, any of them
// can break at any time, no break loses a message, and an end can be any number of them behind.

import (
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// annalist writes down all that happens to it. Its seed and its annals decide when it sends, and to whom.
type annalist struct {
	seed           uint32
	agents, stamps int
}

type annals struct {
	Self   model.ID
	Stamps int // each letter needs one
	Text   string
}

type annalsLetter = model.Message[int]

func (a annalist) write(d annals, event string) (annals, []annalsLetter) {
	d.Text += event
	rng := rand.New(rand.NewPCG(uint64(a.seed), uint64(crc32.ChecksumIEEE([]byte(d.Text)))))
	if d.Stamps == 0 || event != "s" && rng.IntN(2) == 0 {
		return d, nil
	}
	d.Stamps--
	to := (int(d.Self)+rng.IntN(a.agents-1))%a.agents + 1
	return d, model.Send(model.ID(to), len(d.Text))
}

func (a annalist) Fresh(self model.ID, _ []model.ID, _ int) (annals, []annalsLetter) {
	return a.write(annals{Self: self, Stamps: a.stamps}, "")
}

func (a annalist) Receive(d annals, m annalsLetter) (annals, []annalsLetter) {
	return a.write(d, fmt.Sprintf("(%d from %d)", m.Body, m.From))
}

func (annalist) Persist(d annals) annals { return d }

func (a annalist) Restart(_ model.ID, _ []model.ID, _ int, d annals) (annals, []annalsLetter) {
	return a.write(d, "r")
}

func (a annalist) Actions() []model.Action[annals, int] {
	return []model.Action[annals, int]{{Name: "send", Do: func(d annals) (annals, []annalsLetter, bool) {
		next, sent := a.write(d, "s")
		return next, sent, d.Stamps > 0
	}}}
}

type toldAnnalist struct{ annalist }

func (a toldAnnalist) Disconnected(d annals, b model.Break) (annals, []annalsLetter) {
	return a.write(d, fmt.Sprintf("(no %d)", b.Peer))
}

// sighting is what a property can see of a state. Its arrays are indexed by ID.
type sighting struct {
	annals  [4]annals
	crashed [4]bool
	history string
}

// wiring is a state by the definition.
type wiring struct {
	sighting
	left   [4]int8      // of the breakingBudgets
	latest [4][4]byte   // the connection of two agents that has not broken
	uses   [4][4]byte   // by agent and peer
	queues [4][4]string // by receiver and sender; a letter is the number of its connection, and its body
}

var breakingBudgets = [4]model.Budget{model.Disconnects, model.Restarts, model.Wipes, model.Crashes}

// definition is a system of annalists.
type definition struct {
	model.System
	annalists  [4]annalist
	listens    [4]bool
	hasHistory bool
}

func randomDefinition(seed uint64) *definition {
	rng := rand.New(rand.NewPCG(seed, 154))
	d := &definition{hasHistory: rng.IntN(2) == 0}
	d.Network, d.Budgets = model.TCP, map[model.Budget]int{}
	ids := model.IDs(2 + rng.IntN(2))
	for range 1 + rng.IntN(4) {
		d.annalists[ids[rng.IntN(len(ids))]].stamps++
	}
	for _, id := range ids {
		a := annalist{rng.Uint32(), len(ids), d.annalists[id].stamps}
		d.annalists[id], d.listens[id] = a, rng.IntN(2) == 0
		d.Agents = append(d.Agents, model.Of(a))
		if d.listens[id] {
			d.Agents[id-1] = model.Of(toldAnnalist{a})
		}
	}
	for range 1 + rng.IntN(3) {
		fault := max(0, rng.IntN(6)-2)
		d.Budgets[breakingBudgets[fault]]++
		victims := []*[]model.ID{nil, &d.Restart, &d.Wipe, &d.Crash}[fault]
		if id := ids[rng.IntN(len(ids))]; victims != nil && !slices.Contains(*victims, id) {
			*victims = append(*victims, id)
		}
	}
	return d
}

// recorded appends a move to a history. The engine can make a disconnect at another time than the
// definition, so no history has those.
func (d *definition) recorded(history string, k model.MoveKind, id model.ID) string {
	isOfNetwork := k == model.Disconnect
	if !d.hasHistory || isOfNetwork || k == model.Beginning {
		return history
	}
	return fmt.Sprintf("%s%s %d, ", history, k, id)
}

// after returns the state after a handler has run.
func (d *definition) after(w wiring, k model.MoveKind, next annals, sent []annalsLetter) wiring {
	id := next.Self
	w.annals[id], w.history = next, d.recorded(w.history, k, id)
	for _, m := range sent {
		if c := w.uses[id][m.To]; c == w.latest[id][m.To] {
			w.queues[m.To][id] += string([]byte{c, byte(m.Body)})
		}
	}
	return w
}

func (w *wiring) disconnect(a, b model.ID) {
	w.latest[a][b]++
	w.latest[b][a]++
}

func (w *wiring) moveOn(id, peer model.ID, to byte) {
	w.uses[id][peer] = to
	for q := &w.queues[id][peer]; *q != "" && (*q)[0] < to; {
		*q = (*q)[2:]
	}
}

// ended returns the state after a fault has ended the process of an agent.
func (d *definition) ended(w wiring, id model.ID, fault int) wiring {
	w.left[fault]--
	for _, peer := range d.Population() {
		if peer == id {
			continue
		}
		w.disconnect(id, peer)
		w.moveOn(id, peer, w.latest[id][peer])
		if w.crashed[peer] { // the new process is told that it cannot reach this peer
			w.disconnect(id, peer)
		}
	}
	return w
}

// ownMoves visits the states after the moves of an agent that concern no single peer.
func (d *definition) ownMoves(w wiring, id model.ID, visit func(wiring)) {
	a := d.annalists[id]
	if next, sent, ok := a.Actions()[0].Do(w.annals[id]); ok {
		visit(d.after(w, model.Act, next, sent))
	}
	if w.left[1] > 0 && slices.Contains(d.Restart, id) {
		next, sent := a.Restart(id, nil, 0, w.annals[id])
		visit(d.after(d.ended(w, id, 1), model.Restart, next, sent))
	}
	if w.left[2] > 0 && slices.Contains(d.Wipe, id) {
		next, sent := a.Fresh(id, nil, 0)
		visit(d.after(d.ended(w, id, 2), model.Wipe, next, sent))
	}
	if w.left[3] > 0 && slices.Contains(d.Crash, id) {
		w.crashed[id] = true
		visit(d.after(d.ended(w, id, 3), model.Crash, w.annals[id], nil))
	}
}

// endMoves visits the states after the moves of an agent's end of its connections to a peer.
func (d *definition) endMoves(w wiring, id, peer model.ID, visit func(wiring)) {
	if q := w.queues[id][peer]; q != "" && q[0] == w.uses[id][peer] {
		taken := w
		taken.queues[id][peer] = q[2:]
		next, sent := d.annalists[id].Receive(w.annals[id], annalsLetter{From: peer, Body: int(q[1])})
		visit(d.after(taken, model.Deliver, next, sent))
	}
	for c := w.uses[id][peer] + 1; c <= w.latest[id][peer]; c++ {
		moved := w
		moved.moveOn(id, peer, c)
		if d.listens[id] {
			next, sent := toldAnnalist{d.annalists[id]}.Disconnected(w.annals[id], model.Break{Peer: peer})
			moved = d.after(moved, model.Notice, next, sent)
		}
		visit(moved)
	}
	if w.left[0] > 0 && id < peer && !w.crashed[peer] {
		w.left[0]--
		w.disconnect(id, peer)
		visit(w)
	}
}

// reachable returns the sightings of all states, or nil if there are more states than a limit.
func (d *definition) reachable(limit int) map[sighting]bool {
	var start wiring
	for i, b := range breakingBudgets {
		start.left[i] = int8(d.Budgets[b])
	}
	ids := d.Population()
	for _, id := range ids {
		next, sent := d.annalists[id].Fresh(id, nil, 0)
		start = d.after(start, model.Beginning, next, sent)
	}
	sightings, seen, open := map[sighting]bool{}, map[wiring]bool{start: true}, []wiring{start}
	visit := func(w wiring) {
		if !seen[w] {
			seen[w] = true
			open = append(open, w)
		}
	}
	for len(open) > 0 {
		if len(seen) > limit {
			return nil
		}
		w := open[len(open)-1]
		open = open[:len(open)-1]
		sightings[w.sighting] = true
		for _, id := range ids {
			for _, peer := range ids {
				switch {
				case w.crashed[id]:
				case peer == id:
					d.ownMoves(w, id, visit)
				default:
					d.endMoves(w, id, peer, visit)
				}
			}
		}
	}
	return sightings
}

// searched returns the sightings of the states that caulk explores.
func (d *definition) searched(t *testing.T) map[sighting]bool {
	sys, sightings := d.System, map[sighting]bool{}
	sys.Observer = model.Observe("", func(history string, e model.Event) string { return d.recorded(history, e.Move.Kind, e.Agent) })
	sys.Properties = []model.Property{model.Always("sighted", func(v model.View) error {
		s := sighting{history: model.ObserverOf[string](v)}
		for _, id := range v.Population() {
			s.annals[id], s.crashed[id] = model.StateOf[annals](v, id), v.Crashed(id)
		}
		sightings[s] = true
		return nil
	})}
	r, err := explorer.ExploreCopies(t.Context(), sys, explorer.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	isLimit := func(assumption string) bool {
		return assumption != "Disconnected runs before the next connection delivers"
	}
	if !r.Complete || slices.ContainsFunc(r.Assumptions, isLimit) {
		t.Fatalf("the verdict is %s, assuming %q", r.Verdict, r.Assumptions)
	}
	return sightings
}

func TestTCPAgreesWithItsDefinition(t *testing.T) {
	collectRarely(t)
	systems, compared := longtest.Scale[uint64](150, 1000), uint64(0)
	limit := 1500
	if longtest.Enabled() {
		limit = 20_000
	}
	for seed := range systems {
		d := randomDefinition(seed)
		want := d.reachable(limit)
		if want == nil {
			continue
		}
		compared++
		got := d.searched(t)
		if maps.Equal(got, want) {
			continue
		}
		t.Errorf("seed %d, listeners %v, budgets %v:\nonly in the definition: %s\nonly in caulk: %s",
			seed, d.listens[1:], d.Budgets, shortestMissing(want, got), shortestMissing(got, want))
	}
	t.Logf("%d of %d systems were small enough", compared, systems)
	if compared < systems/2 {
		t.Error("that is too few")
	}
}

// shortestMissing describes a small sighting of one set that another lacks.
func shortestMissing(of, in map[sighting]bool) (shortest string) {
	for s := range of {
		text := fmt.Sprintf("%+v", s)
		if !in[s] && (shortest == "" || len(text) < len(shortest)) {
			shortest = text
		}
	}
	return shortest
}

// detour keeps a log. Agent 1 sends "m" to agent 2, and then "go" by way of agent 3. Agent 2 answers both.
type detour struct{ self model.ID }

func (detour) Fresh(model.ID, []model.ID, int) (string, []model.Message[string]) { return "", nil }

func (a detour) Receive(log string, m model.Message[string]) (string, []model.Message[string]) {
	if a.self == 1 {
		return log + m.Body + " ", nil
	}
	return log + m.Body + " ", model.Send(a.self-1, m.Body)
}

func (a detour) Actions() []model.Action[string, string] {
	return action("send", func(log string) (string, []model.Message[string], bool) {
		return log + "send ", append(model.Send(2, "m"), model.Send(3, "go")...), a.self == 1 && !strings.Contains(log, "send")
	})
}

type toldDetour struct{ detour }

func (toldDetour) Disconnected(log string, b model.Break) (string, []model.Message[string]) {
	return fmt.Sprintf("%sno%d ", log, b.Peer), nil
}

// In these runs, a third agent orders the steps of two ends, so no observer is needed to see them.
func TestBreaksThatCannotBeMadeLater(t *testing.T) {
	for name, c := range map[string]struct {
		one, two       model.Node
		disconnects    int
		ofOne, ofOther string
	}{
		"an idle connection without a listener": {model.Of(detour{1}), model.Of(detour{2}), 1, "send m ", "go m "},
		"a connection that no end uses yet":     {model.Of(toldDetour{detour{1}}), model.Of(toldDetour{detour{2}}), 2, "no2 send ", "go no1 no1 m "},
	} {
		sys := systemOf(c.one, c.two, model.Of(detour{3}))
		sys.Network, sys.Budgets = model.TCP, map[model.Budget]int{model.Disconnects: c.disconnects}
		sys.Properties = []model.Property{always(func(v model.View) bool {
			return model.StateOf[string](v, 1) != c.ofOne || model.StateOf[string](v, 2) != c.ofOther
		})}
		if r := explore(t, sys, explorer.Options{}); r.Verdict != explorer.Violated {
			t.Errorf("%s: the verdict is %s, assuming %q", name, r.Verdict, r.Assumptions)
		}
	}
}
