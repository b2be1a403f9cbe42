// Package shardmove is a sharded store of lists, whose controller moves shards between servers
// while clients use them. The network reorders, loses and duplicates messages.
//
// Each attempt at a move has a new epoch. The source freezes the shard and sends a copy to the
// target, which stages it and tells the controller. The controller then decides for the target, or
// for the source if the deadline has passed. It waits only for the winner to confirm, so the loser
// may keep a useless copy for a while.
package shardmove

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// Mistake names a flaw in the design. The empty mistake is the correct design.
type Mistake string

const (
	sessionsStayBehind Mistake = "sessions-stay-behind"  // a copy has only the lists
	freezeInMemory     Mistake = "freeze-in-memory"      // a restart thaws a shard
	stagedOfAnyEpoch   Mistake = "staged-of-any-epoch"   // only shard and sender are compared
	installRepeats     Mistake = "install-repeats"       // installing is taken to be idempotent
	noTombstone        Mistake = "no-tombstone"          // the epoch is deleted with the data
	recoveryAborts     Mistake = "recovery-aborts"       // even if the move has been decided
	frozenServesReads  Mistake = "frozen-serves-reads"   // freezing stops only appends
	leftoverCopyReused Mistake = "leftover-copy-reused"  // a staged copy is not written again
	lastRequestOnly    Mistake = "last-request-only"     // older requests count as new ones
	decisionOfAnyEpoch Mistake = "decision-of-any-epoch" // any decision ends a pending move
)

// Mistakes lists the flaws that System can build in.
var Mistakes = []Mistake{
	sessionsStayBehind, freezeInMemory, stagedOfAnyEpoch, installRepeats, noTombstone,
	recoveryAborts, frozenServesReads, leftoverCopyReused, lastRequestOnly, decisionOfAnyEpoch,
}

const controllerID model.ID = 1

func firstOwners() map[string]model.ID { return map[string]model.ID{"carts": 2, "users": 3} }

func shardOf(key string) string {
	shard, _, _ := strings.Cut(key, "/")
	return shard
}

// An operation appends an item to the list under a key. Without an item, it reads the list.
type operation struct{ Key, Item string }

type attempt struct {
	Shard string
	Epoch int
}

type contents struct {
	Lists    map[string][]string
	Sessions map[model.ID]int // the number of each client's last append
}

type (
	message = model.Message[any]
	request struct {
		Seq int
		Op  operation
	}
	response struct {
		Seq   int
		Items []string
	}
	notHere struct{ Seq int }
	lookup  struct{}
	routes  struct{ Owners map[string]model.ID }
	freeze  struct {
		attempt
		Target model.ID
	}
	install struct {
		attempt
		Data contents
	}
	staged   struct{ attempt }
	decision struct {
		attempt
		Owner model.ID
	}
	settled struct{ attempt }
)

// with returns a copy of a map in which one key is set.
func with[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	next := make(map[K]V, len(m)+1)
	maps.Copy(next, m)
	next[key] = value
	return next
}

type placement struct {
	Shard  string
	Server model.ID
}

type migration struct {
	attempt
	Source, Target model.ID
	IsDecided      bool
}

type directory struct {
	Epoch   int
	Owners  map[string]model.ID
	Plan    []placement // the moves that have yet to succeed
	Current *migration
}

type controller struct{ mistake Mistake }

func (controller) Fresh(model.ID, []model.ID, int) (directory, []message) {
	plan := []placement{{"carts", 4}, {"carts", 2}, {"users", 4}}
	return directory{Owners: firstOwners(), Plan: plan}, nil
}

func (controller) Persist(d directory) directory { return d }

func (c controller) Restart(_ model.ID, _ []model.ID, _ int, d directory) (directory, []message) {
	if d.Current != nil && (!d.Current.IsDecided || c.mistake == recoveryAborts) {
		d = d.decide(d.Current.Source)
	}
	return d, d.orders()
}

func (controller) Actions() []model.Action[directory, any] {
	return []model.Action[directory, any]{
		{Name: "rebalance", Kind: model.Input, Do: directory.rebalance},
		{Name: "resend", Kind: model.Timer, Do: directory.resend},
		{Name: "deadline", Kind: model.Timer, Do: directory.deadline},
	}
}

func (d directory) rebalance() (directory, []message, bool) {
	if d.Current != nil || len(d.Plan) == 0 {
		return d, nil, false
	}
	next := d.Plan[0]
	d.Epoch++
	d.Current = &migration{
		attempt: attempt{next.Shard, d.Epoch},
		Source:  d.Owners[next.Shard],
		Target:  next.Server,
	}
	return d, d.orders(), true
}

func (d directory) resend() (directory, []message, bool) { return d, d.orders(), d.Current != nil }

func (d directory) deadline() (directory, []message, bool) {
	if d.Current == nil || d.Current.IsDecided {
		return d, nil, false
	}
	d = d.decide(d.Current.Source)
	return d, d.orders(), true
}

func (d directory) decide(owner model.ID) directory {
	move := *d.Current
	move.IsDecided = true
	d.Current = &move
	d.Owners = with(d.Owners, move.Shard, owner)
	return d
}

// orders returns the messages that drive the current move forward.
func (d directory) orders() []message {
	move := d.Current
	if move == nil {
		return nil
	}
	if !move.IsDecided {
		return model.Send[any](move.Source, freeze{move.attempt, move.Target})
	}
	both := []model.ID{move.Source, move.Target}
	return model.ToAll[any](both, decision{move.attempt, d.Owners[move.Shard]})
}

func (c controller) Receive(d directory, m message) (directory, []message) {
	move := d.Current
	switch b := m.Body.(type) {
	case lookup:
		return d, m.Reply(routes{d.Owners})
	case staged:
		if move == nil || move.IsDecided || b.Shard != move.Shard || m.From != move.Target {
			break
		}
		if b.Epoch == move.Epoch || c.mistake == stagedOfAnyEpoch {
			d = d.decide(move.Target)
			return d, d.orders()
		}
	case settled:
		if move == nil || b.attempt != move.attempt || m.From != d.Owners[b.Shard] {
			break
		}
		if m.From == move.Target {
			d.Plan = d.Plan[1:]
		}
		d.Current = nil
	}
	return d, nil
}

type mode string

const (
	serving  mode = "serving"
	frozen   mode = "frozen"
	incoming mode = "incoming"
	released mode = "released"
)

type shard struct {
	Mode  mode
	Epoch int
	Data  contents
}

type store struct {
	Self   model.ID
	Shards map[string]shard
}

type server struct{ mistake Mistake }

func (server) Fresh(self model.ID, _ []model.ID, _ int) (store, []message) {
	s := store{Self: self, Shards: map[string]shard{}}
	for name, owner := range firstOwners() {
		if owner == self {
			s.Shards[name] = shard{Mode: serving}
		}
	}
	return s, nil
}

func (a server) Persist(s store) store {
	for name, sh := range s.Shards {
		if sh.Mode == frozen && a.mistake == freezeInMemory {
			sh.Mode = serving
			s.Shards = with(s.Shards, name, sh)
		}
	}
	return s
}

func (server) Restart(_ model.ID, _ []model.ID, _ int, s store) (store, []message) { return s, nil }

func (a server) Receive(s store, m message) (store, []message) {
	switch b := m.Body.(type) {
	case request:
		return a.serve(s, m, b)
	case freeze:
		sh := s.Shards[b.Shard]
		if sh.Mode == serving && b.Epoch > sh.Epoch {
			sh = shard{frozen, b.Epoch, sh.Data}
			s.Shards = with(s.Shards, b.Shard, sh)
		}
		if sh.Mode != frozen || sh.Epoch != b.Epoch {
			break
		}
		if a.mistake == sessionsStayBehind {
			sh.Data.Sessions = nil
		}
		return s, model.Send[any](b.Target, install{b.attempt, sh.Data})
	case install:
		sh := s.Shards[b.Shard]
		if b.Epoch < sh.Epoch {
			break
		}
		if b.Epoch > sh.Epoch || a.mistake == installRepeats {
			if sh.Mode != incoming || a.mistake != leftoverCopyReused {
				sh.Data = b.Data
			}
			s.Shards = with(s.Shards, b.Shard, shard{incoming, b.Epoch, sh.Data})
		}
		return s, model.Send[any](controllerID, staged{b.attempt})
	case decision:
		sh := s.Shards[b.Shard]
		isPending := sh.Mode == frozen || sh.Mode == incoming
		if b.Epoch < sh.Epoch && (!isPending || a.mistake != decisionOfAnyEpoch) {
			break
		}
		if b.Owner == s.Self {
			s.Shards = with(s.Shards, b.Shard, shard{serving, b.Epoch, sh.Data})
			return s, m.Reply(settled{b.attempt})
		}
		s.Shards = with(s.Shards, b.Shard, shard{Mode: released, Epoch: b.Epoch})
		if a.mistake == noTombstone {
			delete(s.Shards, b.Shard)
		}
	}
	return s, nil
}

func (a server) serve(s store, m message, r request) (store, []message) {
	name := shardOf(r.Op.Key)
	sh := s.Shards[name]
	list := sh.Data.Lists[r.Op.Key]
	isReadable := sh.Mode == serving || sh.Mode == frozen && a.mistake == frozenServesReads
	if r.Op.Item == "" && isReadable {
		return s, m.Reply(response{r.Seq, list})
	}
	if sh.Mode != serving {
		return s, m.Reply(notHere{r.Seq})
	}
	last := sh.Data.Sessions[m.From]
	if r.Seq > last || r.Seq != last && a.mistake == lastRequestOnly {
		sh.Data.Lists = with(sh.Data.Lists, r.Op.Key, append(slices.Clone(list), r.Op.Item))
		sh.Data.Sessions = with(sh.Data.Sessions, m.From, r.Seq)
		s.Shards = with(s.Shards, name, sh)
	}
	return s, m.Reply(response{Seq: r.Seq})
}

type result struct {
	Op    operation
	Items []string
}

type progress struct {
	Owners map[string]model.ID // only a hint, because servers refuse what they do not own
	Todo   []operation
	Done   []result
}

type client struct{ work []operation }

func (c client) Fresh(model.ID, []model.ID, int) (progress, []message) {
	p := progress{Owners: firstOwners(), Todo: slices.Clone(c.work)}
	return p, p.ask()
}

func (p progress) ask() []message {
	if len(p.Todo) == 0 {
		return nil
	}
	return model.Send[any](p.Owners[shardOf(p.Todo[0].Key)], request{len(p.Done) + 1, p.Todo[0]})
}

func (client) Actions() []model.Action[progress, any] {
	return []model.Action[progress, any]{{Name: "retry", Kind: model.Timer, Do: progress.retry}}
}

func (p progress) retry() (progress, []message, bool) { return p, p.ask(), len(p.Todo) > 0 }

func (client) Receive(p progress, m message) (progress, []message) {
	switch b := m.Body.(type) {
	case response:
		if b.Seq == len(p.Done)+1 {
			p.Done = append(slices.Clone(p.Done), result{p.Todo[0], b.Items})
			p.Todo = p.Todo[1:]
			return p, p.ask()
		}
	case notHere:
		if b.Seq == len(p.Done)+1 {
			return p, model.Send[any](controllerID, lookup{})
		}
	case routes:
		if !maps.Equal(p.Owners, b.Owners) {
			p.Owners = b.Owners
			return p, p.ask()
		}
	}
	return p, nil
}

func oneOwner(a model.ID, s store, b model.ID, t store) error {
	for _, name := range slices.Sorted(maps.Keys(s.Shards)) {
		if s.Shards[name].Mode == serving && t.Shards[name].Mode == serving {
			return fmt.Errorf("servers %d and %d both serve %s", a, b, name)
		}
	}
	return nil
}

func storedOnce(v model.View) error {
	for id, s := range model.StatesOf[store](v) {
		for _, p := range model.StatesOf[progress](v) {
			for _, r := range p.Done {
				sh := s.Shards[shardOf(r.Op.Key)]
				if r.Op.Item == "" || sh.Mode != serving {
					continue
				}
				list := sh.Data.Lists[r.Op.Key]
				at := slices.Index(list, r.Op.Item)
				if at < 0 || slices.Contains(list[at+1:], r.Op.Item) {
					return fmt.Errorf("%q is confirmed, but server %d has %q", r.Op.Item, id, list)
				}
			}
		}
	}
	return nil
}

func readsOwnWrites(id model.ID, p progress) error {
	for i, r := range p.Done {
		for _, earlier := range p.Done[:i] {
			w := earlier.Op
			mustSee := r.Op.Item == "" && w.Item != "" && w.Key == r.Op.Key
			if mustSee && !slices.Contains(r.Items, w.Item) {
				return fmt.Errorf("client %d appended %q, and then read %q", id, w.Item, r.Items)
			}
		}
	}
	return nil
}

// System returns a controller, three servers and two clients, with a mistake built in.
func System(mistake Mistake) model.System {
	node := model.Named("server", model.Of(server{mistake}))
	first := client{[]operation{{"carts/7", "tea"}, {"carts/7", "jam"}, {Key: "carts/7"}}}
	second := client{[]operation{{"users/3", "admin"}, {"carts/7", "rye"}, {Key: "users/3"}}}
	return model.System{
		Name: "shardmove",
		Agents: []model.Node{
			model.Named("controller", model.Of(controller{mistake})), node, node, node,
			model.Named("client", model.Of(first)), model.Named("client", model.Of(second)),
		},
		Network: model.Bag,
		Lossy:   true,
		Restart: []model.ID{controllerID, 2, 3, 4},
		Budgets: map[model.Budget]int{
			model.Restarts: 2, model.Drops: 2, model.Duplicates: 1, model.Timeouts: 4,
		},
		Bodies: []any{
			request{}, response{}, notHere{}, lookup{}, routes{},
			freeze{}, install{}, staged{}, decision{}, settled{},
		},
		Properties: []model.Property{
			model.EachPair("one owner", oneOwner),
			model.Always("stored once", storedOnce),
			model.EachAgent("reads own writes", readsOwnWrites),
		},
	}
}
