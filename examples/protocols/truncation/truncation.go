// Package truncation is a replicated log whose followers cut off their tail when the leader changes. A follower asks
// where its last epoch ends on the leader. If the answer is only an offset, the follower keeps records of an epoch that
// the leader has never seen, and the logs differ below the high watermark (the kind of bug that Kafka's KIP-279 fixed).
//
// All brokers stay in sync, so each can be elected, and a record is committed when all have it.
package truncation

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type record struct{ Epoch, Value int }

type message struct {
	Type      string // Leader, Produce, Where, End, Fetch or Records
	Epoch     int    // of the leader
	Leader    model.ID
	LogEpoch  int // the epoch that Where and End are about
	Offset    int
	Watermark int
	Value     int
	Records   []record
}

func (m message) Kind() string { return m.Type }

type envelope = model.Message[message]

type config struct {
	fixed                    bool
	brokers, epochs, records int
}

type broker struct{ config }

type replica struct {
	Self, Leader model.ID
	Epoch        int
	Log          []record
	Watermark    int
	Fetched      map[model.ID]int // on the leader: the offset of each follower's last fetch
	Parked       map[model.ID]int // on the leader: the fetches that wait for news, with the follower's watermark
}

func lastEpoch(log []record) int {
	if len(log) == 0 {
		return 0
	}
	return log[len(log)-1].Epoch
}

// endOf returns the offset of the first record of a later epoch.
func endOf(log []record, epoch int) int {
	if i := slices.IndexFunc(log, func(r record) bool { return r.Epoch > epoch }); i >= 0 {
		return i
	}
	return len(log)
}

func (s replica) fetch() []envelope {
	return []envelope{{To: s.Leader, Body: message{Type: "Fetch", Epoch: s.Epoch, Offset: len(s.Log), Watermark: s.Watermark}}}
}

func (s replica) where() []envelope {
	if len(s.Log) == 0 {
		return s.fetch()
	}
	return []envelope{{To: s.Leader, Body: message{Type: "Where", Epoch: s.Epoch, LogEpoch: lastEpoch(s.Log)}}}
}

func (s replica) enter(epoch int, leader model.ID) (replica, []envelope) {
	s = replica{Self: s.Self, Leader: leader, Epoch: epoch, Log: s.Log, Watermark: s.Watermark}
	if leader == s.Self {
		return s, nil
	}
	return s, s.where()
}

func (broker) Fresh(self model.ID, _ []model.ID, _ int) (replica, []envelope) {
	return replica{Self: self}.enter(1, 1)
}

// Accepts lets a request wait until the broker has heard of its epoch.
func (broker) Accepts(s replica, m envelope) bool {
	return m.Body.Type == "Leader" || m.Body.Epoch <= s.Epoch
}

func (a broker) Receive(s replica, m envelope) (replica, []envelope) {
	b := m.Body
	switch {
	case b.Type == "Leader":
		return s.enter(b.Epoch, b.Leader)
	case b.Type == "Produce" && s.Leader == s.Self:
		s.Log = append(slices.Clone(s.Log), record{s.Epoch, b.Value})
		return a.serve(s)
	case b.Epoch != s.Epoch:
	case b.Type == "Where":
		end := endOf(s.Log, b.LogEpoch)
		return s, []envelope{{To: m.From, Body: message{Type: "End", Epoch: s.Epoch, LogEpoch: lastEpoch(s.Log[:end]), Offset: end}}}
	case b.Type == "End":
		end := min(b.Offset, len(s.Log))
		if a.fixed {
			end = min(end, endOf(s.Log, b.LogEpoch))
		}
		s.Log, s.Watermark = s.Log[:end], min(s.Watermark, end)
		if a.fixed && lastEpoch(s.Log) != b.LogEpoch {
			return s, s.where()
		}
		return s, s.fetch()
	case b.Type == "Fetch":
		s.Fetched, s.Parked = with(s.Fetched, m.From, b.Offset), with(s.Parked, m.From, b.Watermark)
		return a.serve(s)
	case b.Type == "Records":
		s.Log = slices.Concat(s.Log, b.Records)
		s.Watermark = max(s.Watermark, min(b.Watermark, len(s.Log)))
		return s, s.fetch()
	}
	return s, nil
}

func with(m map[model.ID]int, id model.ID, n int) map[model.ID]int {
	next := map[model.ID]int{}
	maps.Copy(next, m)
	next[id] = n
	return next
}

// serve advances the watermark, and answers the fetches for which there is news.
func (a broker) serve(s replica) (_ replica, sent []envelope) {
	everywhere := len(s.Log)
	for id := model.ID(1); int(id) <= a.brokers; id++ {
		if id != s.Self {
			everywhere = min(everywhere, s.Fetched[id])
		}
	}
	s.Watermark, s.Parked = max(s.Watermark, everywhere), maps.Clone(s.Parked)
	for id := model.ID(1); int(id) <= a.brokers; id++ {
		if known, waits := s.Parked[id]; waits && (s.Fetched[id] < len(s.Log) || known < s.Watermark) {
			delete(s.Parked, id)
			sent = append(sent, envelope{To: id, Body: message{Type: "Records", Epoch: s.Epoch, Watermark: s.Watermark, Records: s.Log[s.Fetched[id]:]}})
		}
	}
	return s, sent
}

type controller struct{ config }

type leadership struct {
	Epoch  int
	Leader model.ID
}

func (controller) Fresh(model.ID, []model.ID, int) (leadership, []envelope) {
	return leadership{1, 1}, nil
}
func (controller) Receive(s leadership, _ envelope) (leadership, []envelope) { return s, nil }

func (a controller) Actions() (actions []model.Action[leadership, message]) {
	for id := model.ID(1); int(id) <= a.brokers; id++ {
		elect := func(s leadership) (_ leadership, sent []envelope, _ bool) {
			for to := model.ID(1); int(to) <= a.brokers; to++ {
				sent = append(sent, envelope{To: to, Body: message{Type: "Leader", Epoch: s.Epoch + 1, Leader: id}})
			}
			return leadership{s.Epoch + 1, id}, sent, id != s.Leader && s.Epoch < a.epochs
		}
		actions = append(actions, model.Action[leadership, message]{Name: fmt.Sprintf("elect(%d)", id), Kind: model.Timer, Do: elect})
	}
	return actions
}

type producer struct{ config }

func (producer) Fresh(model.ID, []model.ID, int) (int, []envelope) { return 0, nil }
func (producer) Receive(n int, _ envelope) (int, []envelope)       { return n, nil }

func (a producer) Actions() (actions []model.Action[int, message]) {
	for id := model.ID(1); int(id) <= a.brokers; id++ {
		produce := func(n int) (int, []envelope, bool) {
			return n + 1, []envelope{{To: id, Body: message{Type: "Produce", Value: n + 1}}}, n < a.records
		}
		actions = append(actions, model.Action[int, message]{Name: fmt.Sprintf("produce(%d)", id), Kind: model.Input, Do: produce})
	}
	return actions
}

// System has three brokers, four epochs and three records.
func System(fixed bool) model.System { return Sized(fixed, 3, 4, 3) }

// Sized has brokers, a controller and a producer.
func Sized(fixed bool, brokers, epochs, records int) model.System {
	c := config{fixed, brokers, epochs, records}
	sys := model.System{Network: model.Fifo, Agents: slices.Repeat([]model.Node{model.Named("broker", model.Of(broker{c}))}, brokers)}
	sys.Agents = append(sys.Agents, model.Named("controller", model.Of(controller{c})), model.Named("producer", model.Of(producer{c})))
	sys.Properties = []model.Property{
		model.EachPair("committed records agree", func(i model.ID, s replica, j model.ID, t replica) error {
			if n := min(s.Watermark, t.Watermark); !slices.Equal(s.Log[:n], t.Log[:n]) {
				return fmt.Errorf("broker %d has committed %v, but broker %d has committed %v", i, s.Log[:n], j, t.Log[:n])
			}
			return nil
		}),
		model.Sometimes("a record of the last epoch is committed", func(v model.View) bool {
			for _, s := range model.StatesOf[replica](v) {
				if lastEpoch(s.Log[:s.Watermark]) == epochs {
					return true
				}
			}
			return false
		}),
	}
	return sys
}
