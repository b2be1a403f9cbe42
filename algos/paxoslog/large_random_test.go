package paxoslog

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// A search of mark7 has one key and few slots. These runs have many, so that a store changes while its pieces are sent.
// Servers restart as any kind, and clients repeat their calls at any server, or abandon them.
func TestRandomRunsOfMixedClusters(t *testing.T) {
	changedPieces := 0
	for seed := range uint64(longtest.Scale(4, 60)) {
		r := &run{cluster: newCluster(t, 20), random: rand.New(rand.NewPCG(seed, 1)), acknowledged: map[string][]string{}}
		r.name, r.isMixed = fmt.Sprint("seed ", seed), seed%2 == 1
		for range 1500 {
			r.move()
		}
		r.finish()
		changedPieces += r.changedPieces
	}
	if changedPieces == 0 {
		t.Error("no store has changed during a transfer")
	}
}

type run struct {
	*cluster
	name    string
	random  *rand.Rand
	isMixed bool

	calls         [3]openCall
	acknowledged  map[string][]string // by key: what was appended
	stores        []*Server           // by the number of slots: the first server that has applied them
	changedPieces int
}

type openCall struct {
	Request
	waits    bool
	mustRead []string
}

func (r *run) anyServer() model.ID { return model.ID(1 + r.random.IntN(servers)) }

func (r *run) move() {
	switch n := r.random.IntN(200); {
	case n == 0:
		kind := kindLarge
		if r.isMixed {
			kind = r.random.IntN(len(r.kinds))
		}
		r.restart(r.anyServer(), kind)
	case n < 3:
		r.down = model.ID(r.random.IntN(2 * servers)) // or none
	case n < 6:
		r.timeout(r.anyServer())
	case n < 30 || len(r.network) == 0:
		r.callAnyServer(r.random.IntN(len(r.calls)))
	default:
		i := r.random.IntN(1 + r.random.IntN(min(4, len(r.network))))
		m := r.network[i]
		if n >= 34 { // otherwise it is duplicated
			r.network = slices.Delete(r.network, i, i+1)
		}
		if n < 196 {
			r.check(m)
		}
	}
}

func (r *run) callAnyServer(client int) {
	c := &r.calls[client]
	if !c.waits || r.random.IntN(10) == 0 {
		key := fmt.Sprint(r.random.IntN(8))
		call := Call{Op: Read, Key: key}
		if r.random.IntN(2) == 0 {
			call = Call{Append, key, fmt.Sprintf("(%d.%d)", client, c.Number)}
		}
		*c = openCall{Request{c.Number + 1, call}, true, r.acknowledged[key]}
	} else if r.random.IntN(4) > 0 {
		return
	}
	r.network = append(r.network, Message{From: model.ID(servers + 1 + client), To: r.anyServer(), Body: c.Request})
}

// check delivers a message, and checks its effect.
func (r *run) check(m Message) {
	if m.To > servers {
		r.checkResponse(&r.calls[m.To-servers-1], m.Body.(Response))
		return
	}
	if p, ok := decoded(m.Body).(piece); ok && p.At.Lacks != lackNothing && p.At.Slot < p.Next.Slot {
		r.changedPieces++
	}
	r.deliver(m)
	s := r.server(m.To)
	for len(r.stores) <= s.Store.Applied {
		r.stores = append(r.stores, &s)
	}
	first := r.stores[s.Store.Applied]
	if err := haveOneStore(first.Self, *first, s.Self, s); err != nil {
		r.t.Fatalf("%s: %v:\n%v\n%v", r.name, err, first.Store, s.Store)
	}
	if l, ok := r.states[m.To].(largeServer); ok && l.Store.Bytes != l.Store.measured().Bytes {
		r.t.Fatalf("%s: the store %v has another size", r.name, l.Store)
	}
}

func (r *run) checkResponse(c *openCall, response Response) {
	if !c.waits || max(response.Number, -response.Number) < c.Number {
		return
	}
	c.waits = false
	if response.Number != c.Number {
		r.t.Fatalf("%s: %v gets %v", r.name, c.Request, response)
	}
	if c.Call.Op == Append {
		r.acknowledged[c.Call.Key] = append(r.acknowledged[c.Call.Key], c.Call.Value)
		return
	}
	for _, text := range c.mustRead {
		if strings.Count(response.Value, text) != 1 {
			r.t.Fatalf("%s: %s was appended before, and a client reads %q", r.name, text, response.Value)
		}
	}
}

// finish ends the faults. Every call must return then.
func (r *run) finish() {
	r.down = 0
	for turn := 0; slices.ContainsFunc(r.calls[:], func(c openCall) bool { return c.waits }); turn++ {
		if turn == 200 {
			r.t.Fatalf("%s: the calls %v do not return", r.name, r.calls)
		}
		if client := turn % len(r.calls); r.calls[client].waits {
			r.callAnyServer(client)
		}
		r.timeout(r.anyServer())
		r.drain(r.check)
	}
}
