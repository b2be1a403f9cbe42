// Package chainlog is an append-only log with chain replication and repair, over TCP.
//
// Records enter at the head and flow to the tail, which commits them. Acknowledgements flow back,
// and the head answers the client. A master evicts replicas that it suspects, rightly or not, and
// later admits them again behind the tail. Such a joiner drops what it has not committed, fetches
// the rest, and counts as a copy only when it has caught up. Replicas attach their configuration to
// what they send each other, and work together only within one epoch.
package chainlog

import (
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Mistake names a flaw in the design. The empty mistake is the correct design.
type Mistake string

const (
	batchOfOldEpoch    Mistake = "batch-of-old-epoch"   // any batch that fits the log is taken
	rejoinKeepsSuffix  Mistake = "rejoin-keeps-suffix"  // a joiner trusts its whole log
	truncateOnEviction Mistake = "truncate-on-eviction" // but a replica can miss its eviction
	readyOfOldEpoch    Mistake = "ready-of-old-epoch"   // the master checks only the sender
	gapNotChecked      Mistake = "gap-not-checked"      // TCP is trusted to lose nothing
	overlapNotSkipped  Mistake = "overlap-not-skipped"  // a fetch can cross a batch
	retryAnsweredEarly Mistake = "retry-answered-early" // a known record counts as committed
	joinerInMemory     Mistake = "joiner-in-memory"     // the master stores only the chain
	indexNotTruncated  Mistake = "index-not-truncated"  // dropped records stay in the index
	configInMemory     Mistake = "config-in-memory"     // a replica boots with the first chain
)

// Mistakes lists the flaws that System can build in.
var Mistakes = []Mistake{
	batchOfOldEpoch, rejoinKeepsSuffix, truncateOnEviction, readyOfOldEpoch, gapNotChecked,
	overlapNotSkipped, retryAnsweredEarly, joinerInMemory, indexNotTruncated, configInMemory,
}

const masterID model.ID = 1

var replicaIDs, clientIDs = []model.ID{2, 3, 4}, []model.ID{5, 6}

type member struct {
	ID    model.ID
	Since int // the epoch of its admission
}

type config struct {
	Epoch int
	Chain []member // from head to tail
}

func firstConfig() config {
	c := config{Epoch: 1}
	for _, id := range replicaIDs {
		c.Chain = append(c.Chain, member{id, 1})
	}
	return c
}

func (c config) head() model.ID { return c.Chain[0].ID }

func (c config) tail() model.ID { return c.Chain[len(c.Chain)-1].ID }

// at returns the member at a distance behind a replica, or the zero member if there is none.
func (c config) at(id model.ID, distance int) member {
	i := slices.IndexFunc(c.Chain, func(m member) bool { return m.ID == id })
	if i < 0 || i+distance < 0 || i+distance >= len(c.Chain) {
		return member{}
	}
	return c.Chain[i+distance]
}

func (c config) has(id model.ID) bool { return c.at(id, 0).ID == id }

type record struct {
	Client model.ID
	Key    string // unique, so that a retry can be recognised
}

type (
	message = model.Message[any]
	write   struct{ Key string }
	written struct {
		Key    string
		Offset int
	}
	// A batch always extends to the end of its sender's log.
	batch struct {
		Config  config
		Offset  int
		Records []record
	}
	fetch struct {
		Config            config
		Offset, Committed int
	}
	ack struct {
		Config    config
		Committed int
	}
	ready struct{ Epoch int }
)

type roster struct {
	Config config
	Joiner model.ID // the tail, until it has caught up
}

type master struct{ mistake Mistake }

func (master) Fresh(model.ID, []model.ID, int) (roster, []message) {
	return roster{Config: firstConfig()}, nil
}

func (a master) Persist(r roster) roster {
	if a.mistake == joinerInMemory {
		return roster{Config: r.Config}
	}
	return r
}

func (master) Restart(_ model.ID, _ []model.ID, _ int, r roster) (roster, []message) {
	return r, r.announce()
}

func (master) Disconnected(r roster, b model.Break) (roster, []message) {
	return r, model.Send[any](b.Peer, r.Config)
}

func (master) Actions() (actions []model.Action[roster, any]) {
	for _, id := range replicaIDs {
		actions = append(actions, model.Action[roster, any]{
			Name: fmt.Sprintf("suspect %d", id),
			Kind: model.Timer,
			Do:   func(r roster) (roster, []message, bool) { return r.evict(id) },
		}, model.Action[roster, any]{
			Name: fmt.Sprintf("admit %d", id),
			Do:   func(r roster) (roster, []message, bool) { return r.admit(id) },
		})
	}
	return actions
}

func (r roster) announce() []message {
	return model.ToAll[any](slices.Concat(replicaIDs, clientIDs), r.Config)
}

// evict removes a replica, unless it has the last complete copy.
func (r roster) evict(id model.ID) (roster, []message, bool) {
	rest := slices.Clone(r.Config.Chain)
	rest = slices.DeleteFunc(rest, func(m member) bool { return m.ID == id })
	if !r.Config.has(id) || len(rest) == 0 || rest[0].ID == r.Joiner {
		return r, nil, false
	}
	if r.Joiner == id {
		r.Joiner = 0
	}
	r.Config = config{r.Config.Epoch + 1, rest}
	return r, r.announce(), true
}

func (r roster) admit(id model.ID) (roster, []message, bool) {
	if r.Joiner != 0 || r.Config.has(id) {
		return r, nil, false
	}
	r.Joiner = id
	r.Config.Epoch++
	r.Config.Chain = append(slices.Clone(r.Config.Chain), member{id, r.Config.Epoch})
	return r, r.announce(), true
}

func (a master) Receive(r roster, m message) (roster, []message) {
	b, ok := m.Body.(ready)
	if ok && m.From == r.Joiner && (b.Epoch == r.Config.Epoch || a.mistake == readyOfOldEpoch) {
		r.Joiner = 0
	}
	return r, nil
}

type journal struct {
	Self      model.ID
	Config    config
	Log       []record
	Index     map[string]int // the offset of each key
	Committed int            // how many records have reached a tail
	Reported  int            // the last epoch in which the master was told that it has caught up
}

// A turn is one run of a replica's handler, on a private copy of its state.
type turn struct {
	journal
	mistake Mistake
	sent    []message
}

type replica struct{ mistake Mistake }

func (a replica) begin(j journal) *turn {
	t := &turn{journal: j, mistake: a.mistake}
	t.Log = slices.Clone(j.Log)
	t.Index = map[string]int{}
	maps.Copy(t.Index, j.Index)
	return t
}

func (replica) Fresh(self model.ID, _ []model.ID, _ int) (journal, []message) {
	return journal{Self: self, Config: firstConfig()}, nil
}

func (a replica) Persist(j journal) journal {
	j.Reported = 0
	if a.mistake == configInMemory {
		j.Config = firstConfig()
	}
	return j
}

func (a replica) Restart(_ model.ID, _ []model.ID, _ int, j journal) (journal, []message) {
	t := a.begin(j)
	t.catchUp()
	return t.journal, t.sent
}

func (a replica) Disconnected(j journal, b model.Break) (journal, []message) {
	t := a.begin(j)
	if b.Peer == t.upstream() {
		t.catchUp()
	}
	if b.Peer == masterID && t.Reported == t.Config.Epoch {
		t.send(masterID, ready{t.Reported})
	}
	return t.journal, t.sent
}

func (a replica) Receive(j journal, m message) (journal, []message) {
	t := a.begin(j)
	switch b := m.Body.(type) {
	case config:
		t.adopt(b)
	case write:
		t.accept(record{m.From, b.Key})
	case batch:
		if t.adopt(b.Config) || a.mistake == batchOfOldEpoch {
			t.replicate(b)
		}
	case fetch:
		if t.adopt(b.Config) {
			t.commit(b.Committed)
			t.forward(min(b.Offset, len(t.Log)))
		}
	case ack:
		if t.adopt(b.Config) {
			t.commit(b.Committed)
		}
	}
	return t.journal, t.sent
}

func (t *turn) upstream() model.ID { return t.Config.at(t.Self, -1).ID }

func (t *turn) send(to model.ID, body any) {
	if to != 0 {
		t.sent = append(t.sent, message{To: to, Body: body})
	}
}

func (t *turn) catchUp() { t.send(t.upstream(), fetch{t.Config, len(t.Log), t.Committed}) }

func (t *turn) forward(offset int) {
	t.send(t.Config.at(t.Self, 1).ID, batch{t.Config, offset, slices.Clone(t.Log[offset:])})
}

// adopt switches to a configuration if it is newer, and reports whether it is now the current one.
func (t *turn) adopt(c config) bool {
	if c.Epoch <= t.Config.Epoch {
		return c.Epoch == t.Config.Epoch
	}
	mayDiverge := c.at(t.Self, 0).Since > t.Config.Epoch
	if t.mistake == truncateOnEviction {
		mayDiverge = !c.has(t.Self)
	}
	if mayDiverge && t.mistake != rejoinKeepsSuffix {
		t.Log = t.Log[:t.Committed]
		if t.mistake != indexNotTruncated {
			maps.DeleteFunc(t.Index, func(_ string, at int) bool { return at >= t.Committed })
		}
	}
	t.Config = c
	t.catchUp()
	if c.tail() == t.Self {
		t.commit(len(t.Log))
	}
	return true
}

func (t *turn) accept(r record) {
	offset, isKnown := t.Index[r.Key]
	switch {
	case t.Config.head() != t.Self:
		t.send(r.Client, t.Config)
	case !isKnown:
		t.extend([]record{r})
	case offset < t.Committed || t.mistake == retryAnsweredEarly:
		t.send(r.Client, written{r.Key, offset})
	}
}

func (t *turn) replicate(b batch) {
	overlap := len(t.Log) - b.Offset
	if overlap < 0 && t.mistake != gapNotChecked {
		t.catchUp()
		return
	}
	if overlap > 0 && t.mistake != overlapNotSkipped {
		b.Records = b.Records[min(overlap, len(b.Records)):]
	}
	if len(b.Records) > 0 {
		t.extend(b.Records)
	}
	mayBeJoiner := t.Config.tail() == t.Self && t.Config.at(t.Self, 0).Since > 1
	if mayBeJoiner && t.Reported < t.Config.Epoch {
		t.Reported = t.Config.Epoch
		t.send(masterID, ready{t.Reported})
	}
}

func (t *turn) extend(records []record) {
	for _, r := range records {
		t.Index[r.Key] = len(t.Log)
		t.Log = append(t.Log, r)
	}
	t.forward(len(t.Log) - len(records))
	if t.Config.tail() == t.Self {
		t.commit(len(t.Log))
	}
}

func (t *turn) commit(count int) {
	count = min(count, len(t.Log))
	if count <= t.Committed {
		return
	}
	if t.Config.head() == t.Self {
		for i, r := range t.Log[t.Committed:count] {
			t.send(r.Client, written{r.Key, t.Committed + i})
		}
	}
	t.Committed = count
	t.send(t.upstream(), ack{t.Config, count})
}

type outbox struct {
	Config   config
	Todo     []string
	Receipts []written
}

type client struct{ keys []string }

func (c client) Fresh(model.ID, []model.ID, int) (outbox, []message) {
	o := outbox{Config: firstConfig(), Todo: slices.Clone(c.keys)}
	return o, o.ask()
}

func (o outbox) ask() []message {
	if len(o.Todo) == 0 {
		return nil
	}
	return model.Send[any](o.Config.head(), write{o.Todo[0]})
}

func (client) Actions() []model.Action[outbox, any] {
	return []model.Action[outbox, any]{{Name: "retry", Kind: model.Timer, Do: outbox.retry}}
}

func (o outbox) retry() (outbox, []message, bool) { return o, o.ask(), len(o.Todo) > 0 }

func (client) Receive(o outbox, m message) (outbox, []message) {
	switch b := m.Body.(type) {
	case config:
		old := o.Config
		if b.Epoch > old.Epoch {
			o.Config = b
		}
		if o.Config.head() != old.head() {
			return o, o.ask()
		}
	case written:
		if len(o.Todo) > 0 && b.Key == o.Todo[0] {
			o.Todo = o.Todo[1:]
			o.Receipts = append(slices.Clone(o.Receipts), b)
			return o, o.ask()
		}
	}
	return o, nil
}

func commitsAgree(a model.ID, j journal, b model.ID, k journal) error {
	n := min(j.Committed, k.Committed)
	if !slices.Equal(j.Log[:n], k.Log[:n]) {
		return fmt.Errorf("replica %d committed %v, and replica %d %v", a, j.Log[:n], b, k.Log[:n])
	}
	return nil
}

func committedOnce(id model.ID, j journal) error {
	for i, r := range j.Log[:j.Committed] {
		if slices.Contains(j.Log[:i], r) {
			return fmt.Errorf("replica %d committed %q twice", id, r.Key)
		}
	}
	return nil
}

func receiptsHold(v model.View) error {
	head := model.StateOf[roster](v, masterID).Config.head()
	log := model.StateOf[journal](v, head).Log
	for _, o := range model.StatesOf[outbox](v) {
		for _, r := range o.Receipts {
			if r.Offset >= len(log) || log[r.Offset].Key != r.Key {
				return fmt.Errorf("head %d lacks %q at offset %d", head, r.Key, r.Offset)
			}
		}
	}
	return nil
}

// System returns a master, three replicas and two clients, with a mistake built in.
func System(mistake Mistake) model.System {
	node := model.Named("replica", model.Of(replica{mistake}))
	return model.System{
		Name: "chainlog",
		Agents: []model.Node{
			model.Named("master", model.Of(master{mistake})), node, node, node,
			model.Named("client", model.Of(client{[]string{"order-1", "order-2"}})),
			model.Named("client", model.Of(client{[]string{"refund-1"}})),
		},
		Network: model.TCP,
		Restart: append([]model.ID{masterID}, replicaIDs...),
		Budgets: map[model.Budget]int{model.Restarts: 1, model.Disconnects: 2, model.Timeouts: 5},
		Bodies:  []any{config{}, write{}, written{}, batch{}, fetch{}, ack{}, ready{}},
		Properties: []model.Property{
			model.EachPair("commits agree", commitsAgree),
			model.EachAgent("committed once", committedOnce),
			model.Always("receipts hold", receiptsHold),
		},
	}
}
