package runner

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/port"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// relay passes a request on to agent 1, which answers the client with the key. It takes its time for the key "slow",
// and panics for one that begins with "!".
type relay struct{}

type relayed struct {
	Client  model.ID
	Request model.Request
}

func (relay) Fresh(model.ID, []model.ID, int) (string, []model.Message[relayed]) { return "", nil }

func (relay) Receive(_ string, m model.Message[relayed]) (string, []model.Message[relayed]) {
	key := m.Body.Request.Key
	if m.Body.Client == 0 {
		m.Body.Client = m.From
	}
	switch {
	case m.To > 1:
		return key, []model.Message[relayed]{{To: m.To - 1, Body: m.Body}}
	case key == "slow":
		<-time.After(port.AnswerTimeout / 20)
	case strings.HasPrefix(key, "!"):
		panic(key)
	}
	return key, []model.Message[relayed]{{To: m.Body.Client, Body: m.Body}}
}

func (relay) Ask(r model.Request) relayed { return relayed{Request: r} }

func (relay) Answer(m relayed) (model.Answer, bool) {
	return model.Answer{Number: m.Request.Number, Value: m.Request.Key}, true
}

func relays() model.System {
	return model.System{Agents: slices.Repeat([]model.Node{model.Of(relay{})}, 3)}
}

func TestAnotherAgentAnswers(t *testing.T) {
	inRack(t, relays(), func(r *rack) {
		r.expect(3, "k", "k")
		if reply, err := r.nodes[3].Load().Call(r.t.Context(), relayed{}); err != nil || r.log.String() != "" {
			r.t.Errorf("a call gives %v, %v\n%s", reply, err, &r.log)
		}
		if value, err := r.ask(3, 7, model.Request{Number: 1, Key: "k"}); value != "k" || err != nil {
			r.t.Errorf("a named client gets %q, %v", value, err)
		}
	})
}

// narrowRelay is a relay that keeps the ID of a client in 32 bits, as a field of a protocol buffer would.
type narrowRelay struct{ relay }

func (r narrowRelay) Receive(s string, m model.Message[relayed]) (string, []model.Message[relayed]) {
	m.From = model.ID(int32(m.From))
	return r.relay.Receive(s, m)
}

func TestAnIDIn32BitsIsAnswered(t *testing.T) {
	inRack(t, model.System{Agents: slices.Repeat([]model.Node{model.Of(narrowRelay{})}, 3)}, func(r *rack) {
		for _, id := range []model.ID{1, 3} {
			r.expect(id, "k", "k")
			if _, err := r.nodes[id].Load().Call(r.t.Context(), relayed{}); err != nil {
				r.t.Errorf("a call of node %d gives %v", id, err)
			}
		}
	})
}

func TestAnAmbiguousIDIsNotAnswered(t *testing.T) {
	n, err := open(Config{System: relays(), Self: 1})
	if err != nil {
		t.Fatal(err)
	}
	first, second := n.callers.idOf(1), n.callers.idOf(1+1<<lowBits)
	for _, id := range []model.ID{first, second} {
		n.callers.enter(id, &caller{})
	}
	if first == second || int32(first) != int32(second) || n.callers.answer(wire.Message{To: model.ID(int32(first))}) {
		t.Errorf("the clients %d and %d get an answer to their low bits", first, second)
	}
}

// After a restart or an upgrade, an agent can answer the clients of the earlier process.
func TestAnAnswerToAClientThatHasGoneIsNoLoss(t *testing.T) {
	inRack(t, relays(), func(r *rack) {
		n := r.nodes[1].Load()
		const ofC1c735ed = 3 + maxClients + 1
		for _, client := range []model.ID{n.callers.newID(), r.nodes[2].Load().callers.newID(), ofC1c735ed, 10} {
			if err := n.Send(r.t.Context(), relayed{Client: client}); err != nil {
				r.t.Fatal(err)
			}
		}
		synctest.Wait()
		if log := r.log.String(); log != "" || n.links.DroppedAnswers.Load() != 2 {
			r.t.Errorf("%d answers are counted, and the log is %q", n.links.DroppedAnswers.Load(), log)
		}
	})
}

func TestDropsAreCountedAndLogged(t *testing.T) {
	inRack(t, relays(), func(r *rack) {
		n := r.nodes[1].Load()
		if err := n.Send(r.t.Context(), relayed{Client: 1 << 30}); err != nil {
			r.t.Fatal(err)
		}
		body, err := n.machine.Body.Append(nil, relayed{})
		if err != nil {
			r.t.Fatal(err)
		}
		for _, number := range []int{2, 2, 1} {
			if err := n.Receive((&shop{Node: n}).packet(2, number, slices.Repeat([]wire.Message{{Seq: 1, Body: body}}, 2-number)...)); err != nil {
				r.t.Fatal(err)
			}
		}
		s, err := n.Status(r.t.Context())
		log := r.log.String()
		isLogged := strings.Contains(log, "no client waits") && strings.Contains(log, "has overtaken them")
		if err != nil || s.DroppedAnswers != 1 || s.Dropped != 1 || len(s.Unchecked) != 1 || !isLogged {
			r.t.Errorf("the status is %+v, %v\n%s", s, err, log)
		}
	})
}

func TestAReusedNumberIsRefused(t *testing.T) {
	withEachStore(t, func(r *rack) {
		for i, c := range []struct {
			node    model.ID
			request model.Request
			want    error
		}{
			{1, model.Request{Number: 2, Put: true, Value: "a"}, nil},
			{1, model.Request{Number: 2, Put: true, Value: "a"}, nil},
			{1, model.Request{Number: 2, Put: true, Value: "b"}, ErrReplaced},
			{1, model.Request{Number: 2}, ErrReplaced},
			{1, model.Request{Number: 1, Put: true, Value: "b"}, ErrReplaced},
			{2, model.Request{Number: 1, Put: true, Value: "b"}, ErrReplaced},
			{2, model.Request{Number: 2, Put: true, Value: "a"}, nil},
			{3, model.Request{Number: 2, Put: true, Value: "b"}, ErrReplaced},
			{3, model.Request{Number: 2, Put: true, Value: "a"}, nil}, // the refused request does not count
		} {
			if _, err := r.ask(c.node, 7, c.request); !errors.Is(err, c.want) {
				r.t.Errorf("request %d gives %v", i, err)
			}
		}
		r.expect(3, "", "a")
	})
}

// The client gives up at a master without a majority, and uses the number again at another node.
func TestAnAbandonedRequestAnswersNoOther(t *testing.T) {
	inRack(t, largeStoreSystem(t), func(r *rack) {
		r.put(1, "secret", "s")
		r.put(1, "k", "v")
		r.kill(2, 3)
		if value, err := r.ask(1, 7, model.Request{Number: 1, Key: "secret"}); err == nil {
			r.t.Fatalf("a node without a majority reads %q", value)
		}
		r.start(2)
		if value, err := r.ask(2, 7, model.Request{Number: 1, Key: "k"}); value != "v" {
			r.t.Errorf("the client reads %q, with the error %v", value, err)
		}
	})
}

// The client repeats a request, so the agent answers twice. The second answer must not reach another request with this number.
func TestARepeatedAnswerAnswersNoOther(t *testing.T) {
	inRack(t, relays(), func(r *rack) {
		slow := model.Request{Number: 1, Key: "slow"}
		go func() { _, _ = r.ask(1, 7, slow) }() // it is replaced
		synctest.Wait()
		if value, err := r.ask(1, 7, slow); value != "slow" {
			r.t.Fatalf("the repetition gives %q, %v", value, err)
		}
		if value, err := r.ask(2, 7, slow); value != "slow" {
			r.t.Fatalf("at another node, it gives %q, %v", value, err)
		}
		if value, _ := r.ask(3, 7, model.Request{Number: 1, Key: "k"}); value == "slow" {
			r.t.Error("the client gets the value of another key")
		}
	})
}

// A slow agent serves what it can in time. The other requests never reach it.
func TestOverloadIsRefused(t *testing.T) {
	inRack(t, relays(), func(r *rack) {
		n := r.nodes[1].Load()
		routes, statuses := newClientAPI(n).Routes(), make(chan int)
		for range 50 {
			go func() {
				answer := httptest.NewRecorder()
				routes.ServeHTTP(answer, httptest.NewRequest("GET", "/get?key=slow", nil))
				statuses <- answer.Code
			}()
		}
		counts := map[int]int{}
		for range 50 {
			counts[<-statuses]++
		}
		synctest.Wait()
		served := counts[http.StatusOK]
		if served < 10 || served+counts[http.StatusServiceUnavailable] != 50 || int(n.vitals.steps.Load()) != 1+served {
			r.t.Errorf("the statuses are %v, after %d steps", counts, n.vitals.steps.Load())
		}
	})
}

func TestTheErrorOfAStepIsShort(t *testing.T) {
	inRack(t, relays(), func(r *rack) {
		long := strings.Repeat("x", 100_000)
		r.expect(1, long, long)
		_, _ = r.ask(1, 0, model.Request{Key: "!" + long})
		if err := r.nodes[1].Load().Wait(); err == nil || len(err.Error()) > 3000 || !strings.Contains(err.Error(), "panics: !xxx") {
			r.t.Errorf("the node ends with %.4000v", err)
		}
	})
}

// The longest key that fits into a put can be read, more often than there are slots for large headers.
func TestALongKeyCanBeRead(t *testing.T) {
	s := newShop(t, func(c *Config) { c.System, c.Trace, c.MaxState = relays(), "", 1 })
	keys := append(slices.Repeat([]string{strings.Repeat("k", 2*port.SmallHeader)}, port.MaxLargeHeaders+1), strings.Repeat("/", port.MaxBody))
	for _, key := range keys {
		if status, answer := s.ask("GET", "/get?key="+url.QueryEscape(key), nil); status != http.StatusOK || answer["value"] != key {
			t.Fatalf("a key of %d bytes gives %d %.100v", len(key), status, answer)
		}
	}
}
