package symmetry

import (
	"encoding/binary"
	"hash/fnv"
	"math"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// item is a value that has a number in the table.
type item struct {
	// domain is the index of an agent, for its states. The next indexes are for the messages, for the states of the
	// observer, and for the contents of each queue.
	domain int
	number uint32
}

func (g *tables) messages() int { return len(g.classOf) }
func (g *tables) observer() int { return len(g.classOf) + 1 }
func (g *tables) queues() int   { return len(g.classOf) + 2 }

func (g *tables) message(m uint32) item { return item{g.messages(), m} }

// domain contains what is known about the items of one kind, by number.
type domain struct {
	images []uint32 // for each number, one for each exchange; unknown until it is needed
	moved  []int    // by exchange: the domain of the images
	roles  [][]role
	shapes []uint64 // a hash that is the same in the whole orbit of an item
	stages []stage
}

// stage says how much is known about an item.
type stage uint8

const (
	isNew      stage = iota
	isNeeded         // it is in tables.needed
	isComplete       // it has its roles, its shape and all images
)

const unknown = math.MaxUint32

// role is what an item adds to the signature of an interchangeable agent that it mentions: a hash of the item, in
// which this agent is marked, and the others are replaced by their classes.
type role struct {
	agent int
	hash  uint64
}

// The bits of a signature for an agent's own state, for those of the other agents, and for everything else, with
// room for carries. In this order, representatives with the same orbit of local states usually have the same local
// states, so they share the stored results of properties.
const (
	ownBits   = 0xffff << 48
	agentBits = 0x3ffff << 26
	otherBits = 0xfffff
)

// grow makes room for an item, and returns its domain.
func (g *tables) grow(it item) *domain {
	for len(g.domains) <= max(it.domain, g.observer()) {
		g.domains = append(g.domains, domain{moved: make([]int, len(g.exchanges))})
	}
	d := &g.domains[it.domain]
	for len(d.roles) <= int(it.number) {
		d.roles, d.shapes, d.stages = append(d.roles, nil), append(d.shapes, 0), append(d.stages, isNew)
		for range g.exchanges {
			d.images = append(d.images, unknown)
		}
	}
	return d
}

// image returns the image of an item, if the table has a number for it.
func (g *tables) image(it item, e int) (image item, known bool) {
	d := g.grow(it)
	if n := d.images[int(it.number)*len(g.exchanges)+e]; n != unknown {
		return item{d.moved[e], n}, true
	}
	image, known = g.find(it, e)
	if known {
		g.setImage(it, e, image)
		g.setImage(image, e, it)
	}
	return image, known
}

func (g *tables) setImage(it item, e int, image item) {
	d := g.grow(it)
	d.images[int(it.number)*len(g.exchanges)+e], d.moved[e] = image.number, image.domain
}

// find renames the value of an item, and looks it up.
func (g *tables) find(it item, e int) (image item, known bool) {
	if it.domain >= g.queues() {
		return g.findContent(it, e)
	}
	p, image := g.exchanges[e], it
	text, ok := g.renamed(it, p.ofID)
	switch {
	case !ok: // renaming it would not be a bijection
		g.unsorted = &item{it.domain, it.number}
	case it.domain < g.messages():
		image.domain = p.of(it.domain)
		image.number, known = g.sys.Agents[image.domain].Find(string(text))
	case it.domain == g.messages():
		m := &g.sys.Messages[it.number]
		image.number, known = g.sys.MessageOf(call.Envelope{From: p.ofID(m.From), To: p.ofID(m.To), Body: string(text)})
	default:
		image.number, known = g.sys.Observer.Find(string(text))
	}
	return image, known
}

func (g *tables) findContent(it item, e int) (image item, known bool) {
	p, q := g.exchanges[e], &g.sys.Queues[it.domain-g.queues()]
	queue, known := local.FindQueue(g.sys.Table, p.ofID(q.From), p.ofID(q.To))
	var messages []uint32
	for _, m := range q.Messages(it.number) {
		image, found := g.image(g.message(m), e)
		messages, known = append(messages, image.number), known && found
	}
	if !known {
		return item{}, false
	}
	image.domain = g.queues() + queue
	image.number, known = local.FindContent(g.sys.Table, messages)
	return image, known
}

// renamed returns the encoding of a state, or of the body of a message, with other IDs. It is valid until the next call.
func (g *tables) renamed(it item, f func(model.ID) model.ID) (text []byte, ok bool) {
	switch it.domain {
	case g.messages():
		g.text, ok = g.renamer.Body(g.text[:0], g.sys.Messages[it.number].Body, f)
	case g.observer():
		g.text, ok = g.renamer.Memory(g.text[:0], g.sys.Observer.States[it.number], f)
	default:
		g.text, ok = g.renamer.Local(g.text[:0], model.ID(it.domain+1), g.sys.Agents[it.domain].States[it.number].Bytes, f)
	}
	return g.text, ok
}

// need records that states can contain an item.
func (g *tables) need(it item) {
	d := g.grow(it)
	if d.stages[it.number] != isNew {
		return
	}
	d.stages[it.number] = isNeeded
	if it.domain >= g.queues() { // first what describe reads, and what a delivery leaves
		content := g.sys.Queues[it.domain-g.queues()].Contents[it.number]
		if content.Len > 0 {
			g.need(g.message(content.First))
			g.need(item{it.domain, content.Rest})
		}
	}
	g.needed = append(g.needed, it)
}

// complete computes the roles and all images of the needed items. The table must have numbers for their orbits.
func (g *tables) complete() {
	for _, it := range g.needed {
		g.describe(it)
		g.domains[it.domain].stages[it.number] = isComplete
		for e, p := range g.exchanges {
			first := int(g.Classes[g.classOf[p.a]][0] - 1)
			image := g.mustImage(it, g.exchangeOf[first][p.b])
			if p.a != first { // (a b) is (first b)(first a)(first b)
				image = g.mustImage(g.mustImage(image, g.exchangeOf[first][p.a]), g.exchangeOf[first][p.b])
			}
			d := &g.domains[it.domain]
			d.images[int(it.number)*len(g.exchanges)+e], d.moved[e] = image.number, image.domain
		}
	}
	g.needed = g.needed[:0]
}

func (g *tables) mustImage(it item, e int) item {
	image, known := g.image(it, e)
	if !known {
		panic("symmetry: a checked value has no image")
	}
	return image
}

// describe computes the roles and the shape of an item.
func (g *tables) describe(it item) {
	d := &g.domains[it.domain]
	if it.domain >= g.queues() {
		d.roles[it.number] = g.contentRoles(it)
		return
	}
	var roles []role
	d.shapes[it.number] = g.masked(it, func(agent int) (marked bool) {
		if !slices.Contains(roles, role{agent: agent}) {
			roles = append(roles, role{agent: agent})
		}
		return false
	})
	for i, r := range roles {
		hash := g.masked(it, func(agent int) bool { return agent == r.agent })
		switch {
		case it.domain == r.agent:
			roles[i].hash = hash & ownBits
		case it.domain < g.messages():
			roles[i].hash = hash & agentBits
		default:
			roles[i].hash = hash & otherBits
		}
	}
	d.roles[it.number] = roles
}

// masked returns a hash of an item, with its owner or its sender and receiver, in which each interchangeable agent
// is replaced by its class, or by a mark.
func (g *tables) masked(it item, isMarked func(agent int) bool) uint64 {
	mask := func(id model.ID) model.ID {
		switch a := int(id) - 1; {
		case a < 0 || a >= len(g.classOf) || g.classOf[a] < 0:
			return id
		case isMarked(a):
			return -1
		default:
			return model.ID(-2 - g.classOf[a])
		}
	}
	text, _ := g.renamed(it, mask)
	if g.IsNeutral {
		text = append(text[:0], g.neutral(it, string(text))...)
	}
	if it.domain < g.messages() {
		text = binary.AppendVarint(text, int64(mask(model.ID(it.domain+1))))
	} else if it.domain == g.messages() {
		m := &g.sys.Messages[it.number]
		text = binary.AppendVarint(binary.AppendVarint(text, int64(mask(m.From))), int64(mask(m.To)))
	}
	return hashOf(text)
}

// neutral returns the neutral form of an encoding in the domain of an item.
func (g *tables) neutral(it item, encoding string) string {
	switch it.domain {
	case g.messages():
		return g.sys.Caller.NeutralBody(encoding)
	case g.observer():
		return g.sys.Caller.NeutralMemory(encoding)
	}
	return g.sys.Caller.NeutralLocal(model.ID(it.domain+1), encoding)
}

// contentRoles returns the roles of the messages in a queue, which depend on their positions.
func (g *tables) contentRoles(it item) (roles []role) {
	for position, m := range g.sys.Queues[it.domain-g.queues()].Messages(it.number) {
		for _, r := range g.domains[g.messages()].roles[m] {
			roles = append(roles, role{r.agent, mix(r.hash, uint64(position)) & otherBits})
		}
	}
	return roles
}

func hashOf(text []byte) uint64 {
	h := fnv.New64a()
	h.Write(text)
	return mix(h.Sum64(), 0)
}

// mix returns a hash in which each bit depends on all bits of both numbers.
func mix(x, y uint64) uint64 {
	x = (x*0xd6e8feb86659fd93 + y + 1) * 0x9e3779b97f4a7c15
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	return x ^ x>>32
}
