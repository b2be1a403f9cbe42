package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// Group is a consumer group.
type Group struct {
	Name      string
	LastID    ID         // of the last delivered entry
	Read      int64      // the position of that entry among all that were added, or unknown
	Consumers []Consumer // by name
	Pending   []Pending  // by ID
}

// Consumer is a member of a group.
type Consumer struct {
	Name string
	Seen int64 // the Unix time in milliseconds of its last read or claim, or unknown
}

// Pending is an entry that is delivered, and not acknowledged.
type Pending struct {
	ID         ID
	Consumer   string
	Delivered  int64 // Unix time in milliseconds
	Deliveries int64
}

func (s *Stream) findGroup(name string) (index int, found bool) {
	return slices.BinarySearchFunc(s.Groups, name, func(g Group, name string) int { return cmp.Compare(g.Name, name) })
}

// group returns a group that must exist. The suffix belongs to the error.
func (r *run) group(key, name, suffix string) (*Stream, *Group) {
	s := cmp.Or(r.stream(key), &Stream{})
	i, found := s.findGroup(name)
	if !found {
		reject("NOGROUP No such key '%s' or consumer group '%s'%s", key, name, suffix)
	}
	return s, &s.Groups[i]
}

func (g *Group) find(id ID) (index int, found bool) {
	return slices.BinarySearchFunc(g.Pending, id, func(p Pending, id ID) int { return p.ID.compare(id) })
}

func (g *Group) findConsumer(name string) (index int, found bool) {
	return slices.BinarySearchFunc(g.Consumers, name, func(c Consumer, name string) int { return cmp.Compare(c.Name, name) })
}

// see records the time at which a consumer is active, and adds the consumer if it is new.
func (g *Group) see(name string, now int64) {
	i, found := g.findConsumer(name)
	if !found {
		g.Consumers = slices.Insert(g.Consumers, i, Consumer{Name: name})
	}
	g.Consumers[i].Seen = now
}

// pendingCounts returns the number of pending entries by consumer.
func (g *Group) pendingCounts() map[string]int64 {
	counts := map[string]int64{}
	for _, p := range g.Pending {
		counts[p.Consumer]++
	}
	return counts
}

// assign adds or replaces a pending entry.
func (g *Group) assign(p Pending) {
	g.remove(p.ID)
	i, _ := g.find(p.ID)
	g.Pending = slices.Insert(g.Pending, i, p)
}

// remove returns how many of the IDs were pending.
func (g *Group) remove(ids ...ID) int64 {
	return g.removeFunc(func(p Pending) bool { return slices.Contains(ids, p.ID) })
}

func (g *Group) removeFunc(matches func(Pending) bool) int64 {
	before := len(g.Pending)
	g.Pending = slices.DeleteFunc(g.Pending, matches)
	return int64(before - len(g.Pending))
}

func xgroup(r *run, args []string) resp.Value {
	w := words(args[1:])
	action, key, name := strings.ToUpper(w.next()), w.next(), w.next()
	var argument string
	if action != "DESTROY" {
		argument = w.next()
	}
	makes := action == "CREATE" && w.take("MKSTREAM")
	w.end()
	if r.stream(key) == nil && !makes {
		reject("ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.")
	}
	s := cmp.Or(r.stream(key), &Stream{})
	id := s.LastID
	if (action == "CREATE" || action == "SETID") && argument != "$" {
		id = parseID(argument, 0)
	}
	i, found := s.findGroup(name)
	switch {
	case action == "CREATE" && found:
		reject("BUSYGROUP Consumer Group name already exists")
	case action == "CREATE":
		s.Groups = slices.Insert(s.Groups, i, Group{Name: name, LastID: id, Read: unknown})
		if r.stream(key) == nil {
			r.addStream(key, s)
		}
	case action == "DESTROY" && !found:
		return resp.Int(0)
	case action == "DESTROY":
		s.Groups = slices.Delete(s.Groups, i, i+1)
		return resp.Int(1)
	case !found:
		reject("NOGROUP No such consumer group '%s' for key name '%s'", name, key)
	case action == "SETID":
		s.Groups[i].LastID = id
		s.Groups[i].Read = unknown
	case action == "CREATECONSUMER":
		if _, exists := s.Groups[i].findConsumer(argument); exists {
			return resp.Int(0)
		}
		s.Groups[i].see(argument, r.now())
		return resp.Int(1)
	case action == "DELCONSUMER":
		g := &s.Groups[i]
		g.Consumers = slices.DeleteFunc(g.Consumers, func(c Consumer) bool { return c.Name == argument })
		return resp.Int(g.removeFunc(func(p Pending) bool { return p.Consumer == argument }))
	default:
		refuse("XGROUP %s is not supported", action)
	}
	return resp.OK()
}

func xack(r *run, args []string) resp.Value {
	s := cmp.Or(r.stream(args[1]), &Stream{})
	i, found := s.findGroup(args[2])
	if !found {
		return resp.Int(0)
	}
	return resp.Int(s.Groups[i].remove(parseIDs(args[3:])...))
}

func xpending(r *run, args []string) resp.Value {
	if len(args) == 3 {
		_, g := r.group(args[1], args[2], "")
		return r.summary(g)
	}
	w := words(args[3:])
	var idle int64
	if w.take("IDLE") {
		idle = w.int()
	}
	contains := interval(w.next(), w.next())
	count := w.int()
	_, g := r.group(args[1], args[2], "")
	list := resp.List()
	for _, p := range g.Pending {
		if int64(len(list.Items)) < count && contains(p.ID) && (len(w) == 0 || p.Consumer == w[0]) && r.isIdle(p, idle) {
			list.Items = append(list.Items, resp.List(p.ID.reply(), resp.String(p.Consumer), resp.Int(r.now()-p.Delivered), resp.Int(p.Deliveries)))
		}
	}
	return list
}

func (r *run) summary(g *Group) resp.Value {
	n := len(g.Pending)
	if n == 0 {
		return resp.List(resp.Int(0), resp.Nil(resp.Bulk, r.protocol), resp.Nil(resp.Bulk, r.protocol), resp.Nil(resp.Array, r.protocol))
	}
	counts := g.pendingCounts()
	var consumers []resp.Value
	for _, c := range g.Consumers {
		if counts[c.Name] > 0 {
			consumers = append(consumers, resp.Strings(c.Name, itoa(counts[c.Name])))
		}
	}
	return resp.List(resp.Int(int64(n)), g.Pending[0].ID.reply(), g.Pending[n-1].ID.reply(), resp.List(consumers...))
}

func (r *run) isIdle(p Pending, ms int64) bool { return ms <= 0 || r.now()-p.Delivered >= ms }

// claim is the arguments that XCLAIM and XAUTOCLAIM share.
type claim struct {
	consumer   string
	idle       int64 // at least
	justID     bool
	now        Clock
	age        int64 // the idle time to set
	deliveries int64 // to set; negative: count
}

// take gives a pending entry to the consumer of a claim, and returns its part of the reply.
func (c claim) take(g *Group, p Pending, e Entry) resp.Value {
	p.Consumer = c.consumer
	p.Delivered = c.now() - c.age
	g.see(c.consumer, c.now())
	if c.deliveries >= 0 {
		p.Deliveries = c.deliveries
	} else if !c.justID {
		p.Deliveries++
	}
	g.assign(p)
	if c.justID {
		return p.ID.reply()
	}
	return e.reply()
}

func xclaim(r *run, args []string) resp.Value {
	s, g := r.group(args[1], args[2], "")
	w := words(args[3:])
	c := claim{consumer: w.next(), idle: w.int(), now: r.now, deliveries: -1}
	var ids []ID
	for len(w) > 0 && strings.IndexAny(w[0], "0123456789") == 0 {
		ids = append(ids, parseID(w.next(), 0))
	}
	force := false
	for len(w) > 0 {
		switch {
		case w.take("IDLE"):
			c.age = max(w.int(), 0)
		case w.take("RETRYCOUNT"):
			c.deliveries = w.int()
		case w.take("FORCE"):
			force = true
		case w.take("JUSTID"):
			c.justID = true
		default:
			w.end()
		}
	}
	claimed := resp.List()
	for _, id := range ids {
		entry, exists := s.find(id)
		i, isPending := g.find(id)
		switch {
		case !exists:
			g.remove(id)
		case isPending && r.isIdle(g.Pending[i], c.idle):
			claimed.Items = append(claimed.Items, c.take(g, g.Pending[i], s.Entries[entry]))
		case !isPending && force:
			claimed.Items = append(claimed.Items, c.take(g, Pending{ID: id, Deliveries: 1}, s.Entries[entry]))
		}
	}
	return claimed
}

func xautoclaim(r *run, args []string) resp.Value {
	w := words(args[3:])
	c := claim{consumer: w.next(), idle: w.int(), now: r.now, deliveries: -1}
	contains := interval(w.next(), "+")
	count := int64(100)
	c.justID = w.take("JUSTID")
	if w.take("COUNT") {
		count = w.int()
	}
	c.justID = w.take("JUSTID") || c.justID
	w.end()
	if count < 1 {
		reject("ERR COUNT must be > 0")
	}
	s, g := r.group(args[1], args[2], "")
	var next ID
	var claimed, deleted []resp.Value
	const attemptsPerEntry = 10
	for attempts, p := range slices.DeleteFunc(slices.Clone(g.Pending), func(p Pending) bool { return !contains(p.ID) }) {
		if int64(len(claimed)+len(deleted)) == count || int64(attempts/attemptsPerEntry) == count {
			next = p.ID
			break
		}
		i, exists := s.find(p.ID)
		if !exists {
			g.remove(p.ID)
			deleted = append(deleted, p.ID.reply())
		} else if r.isIdle(p, c.idle) {
			claimed = append(claimed, c.take(g, p, s.Entries[i]))
		}
	}
	return resp.List(next.reply(), resp.List(claimed...), resp.List(deleted...))
}
