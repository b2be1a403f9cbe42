package machine

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// New returns the machine of a valid system. It returns a one-line error if a type is not plain.
//
// A value in an interface can be decoded only if its type is known. The possible types cannot be
// listed, so New makes some thousand random moves, and records the types that occur. These moves
// are always the same, and include faults that the system does not permit. Rarer types must be
// listed in the system's Values or, for messages, in its Bodies. The same goes for constants, such as sentinel errors.
func New(sys *model.System) (*Machine, error) {
	if err := sys.Portable(); err != nil {
		return nil, err
	}
	if sys.Agents[0].Versions() != nil {
		return nil, errors.New("the system is from scenario.Rolling, and can only be explored: give each node one of its two versions")
	}
	bodies, states := canonical.NewTypes(), canonical.NewTypes()
	codecs, err := call.NewCodecs(sys, bodies, states, canonical.NewTypes())
	if err != nil {
		return nil, err
	}
	m := &Machine{Sys: sys, Codecs: codecs, bodies: bodies, states: states, nodes: call.OwnNodes(sys, nil)}
	for _, id := range sys.Population() {
		u, err := upgradeOf(sys, id)
		if err != nil {
			return nil, err
		}
		m.upgrades = append(m.upgrades, u)
	}
	for i, v := range sys.Values {
		if err := cmp.Or(bodies.Register(reflect.TypeOf(v)), states.Register(reflect.TypeOf(v))); err != nil {
			return nil, fmt.Errorf("value %d of the system's Values: %w", i+1, err)
		}
	}
	if m.Body.Type().Kind() == reflect.Interface {
		for i, v := range sys.Bodies {
			if err := bodies.Register(reflect.TypeOf(v)); err != nil {
				return nil, fmt.Errorf("body %d of the system's Bodies: %w", i+1, err)
			}
		}
	}
	m.discoverTypes() // without constants, so that the fingerprints are those of earlier releases
	if m.Messages, err = fingerprint(bodies, m.Body.Type()); err != nil {
		return nil, err
	}
	for _, s := range m.States {
		print, err := fingerprint(states, s.Type())
		if err != nil {
			return nil, err
		}
		m.StateTypes = append(m.StateTypes, print)
	}
	if err := m.discoverConstants(); err != nil {
		return nil, err
	}
	return m, nil
}

// fingerprint returns a hash of a type and all known dynamic types.
func fingerprint(ts *canonical.Types, t reflect.Type) (string, error) {
	h := sha256.New()
	for _, t := range append([]reflect.Type{t}, ts.Dynamic()...) {
		print, err := ts.Fingerprint(t)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(h, print)
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// The number of random walks, and of moves in each.
const (
	walks = 64
	moves = 256
)

// discoverTypes adds the types that occur in states and messages during random walks. A value that
// cannot be encoded, or a panic, ends a walk; the search or the runner reports such errors.
func (m *Machine) discoverTypes() {
	hasInterfaces := func(c *canonical.Codec) bool { return c.Schema().HasInterfaces() }
	if !hasInterfaces(m.Body) && !slices.ContainsFunc(m.States, hasInterfaces) {
		return
	}
	_ = m.walkAll(nil) // only the discovery of constants can fail
}

// walkAll makes the walks. Unless ids is nil, they discover its constants, and the error is the first refusal.
func (m *Machine) walkAll(ids *canonical.Identities) (refusal error) {
	starts := m.Sys.AllStarts()
	for i := range walks {
		source := rand.NewPCG(uint64(i), 0)
		w := walk{Machine: m, source: source, rng: rand.New(source), states: make([][]byte, len(m.Sys.Agents)), discovered: ids}
		w.run(starts[i%len(starts)])
		refusal = cmp.Or(refusal, w.refusal)
	}
	return refusal
}

// walk is a random run of the system.
type walk struct {
	*Machine
	source   *rand.PCG // of rng
	rng      *rand.Rand
	states   [][]byte        // by agent
	network  []tracelog.Step // the deliveries of the messages in flight
	ends     int             // number of wipes and restarts
	requests int             // number of clients' requests

	discovered *canonical.Identities // nil if it only looks for types
	refusal    error                 // for the first handler that can tell a copy from its original
}

func (w *walk) run(starts map[model.ID]string) {
	defer func() {
		_ = recover() // see discoverTypes
	}()
	for _, id := range w.Sys.Population() {
		if !w.make(id, Begin(starts, id), nil) {
			return
		}
	}
	for range moves {
		if !w.move() {
			return
		}
	}
}

// move makes one move, usually a delivery. It returns false if something cannot be encoded.
func (w *walk) move() (ok bool) {
	id := model.ID(1 + w.rng.IntN(len(w.states)))
	node, state := w.Sys.Node(id), w.states[id-1]
	switch n := w.rng.IntN(20); {
	case n == 0:
		w.ends++
		return w.make(id, tracelog.Step{Move: tracelog.Wipe}, nil)
	case n == 1 && node.Persists():
		w.ends++
		kept, err := w.Kept(id, state)
		return err == nil && w.make(id, tracelog.Step{Move: tracelog.Restart}, kept)
	case n == 2 && node.Serves():
		w.requests++
		request := model.Request{Number: w.requests, Put: w.rng.IntN(2) == 0, Key: "k", Value: "v"}
		asked, err := w.settle(call.Site{Agent: id, What: "Ask"}, func() (o Outcome, err error) {
			o.After, err = w.Body.Append(nil, node.Ask(request))
			return o, err
		})
		client := model.ID(len(w.states) + 1 + w.rng.IntN(2))
		return err == nil && w.make(id, tracelog.Step{Move: tracelog.Deliver, Message: &tracelog.Received{From: client, Body: asked.After}}, state)
	case n == 3 && node.CanStart():
		return w.make(id, tracelog.Step{Move: tracelog.Start, Value: new("v")}, state)
	case n == 8 && len(w.states) > 1 && model.Notice.Concerns(w.Sys, id):
		peers := slices.DeleteFunc(model.IDs(len(w.states)), func(peer model.ID) bool { return peer == id })
		return w.make(id, Notice(peers[w.rng.IntN(len(peers))]), state)
	case n < 8 && len(node.Actions()) > 0:
		return w.make(id, tracelog.Step{Move: tracelog.Act, Action: node.Actions()[w.rng.IntN(len(node.Actions()))].Name}, state)
	case len(w.network) > 0:
		k := w.rng.IntN(len(w.network))
		delivery := w.network[k]
		if w.Sys.Network != model.Set {
			w.network = slices.Delete(w.network, k, k+1)
		}
		return w.make(delivery.Agent, delivery, w.states[delivery.Agent-1])
	}
	return true
}

// make makes a step, if it is possible, and records its results.
func (w *walk) make(id model.ID, s tracelog.Step, before []byte) bool {
	s.Agent, s.Incarnation = id, w.ends
	o, err := w.settle(call.Site{Agent: id, What: "the move " + s.Move, Action: s.Action}, func() (Outcome, error) {
		var state any
		if before != nil {
			state = w.States[id-1].MustDecode(string(before))
			if w.Sys.Node(id).Halted(state) {
				return Outcome{}, ErrDisabled
			}
		}
		r, err := w.callChoosing(&s, state, func(_, n int) []int { return w.rng.Perm(n) })
		if err != nil {
			return Outcome{}, err
		}
		return w.encode(id, r.Result)
	})
	if err != nil {
		return errors.Is(err, ErrDisabled)
	}
	w.states[id-1] = o.After
	for _, m := range o.Sent {
		if w.Sys.Has(m.To) == nil {
			w.network = append(w.network, tracelog.Step{Point: tracelog.Point{Agent: m.To}, Move: tracelog.Deliver, Message: &tracelog.Received{From: id, Body: m.Body}})
		}
	}
	return true
}
