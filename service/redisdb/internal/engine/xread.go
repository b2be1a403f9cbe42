package engine

import (
	"cmp"
	"slices"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// reading is the arguments of XREAD or XREADGROUP.
type reading struct {
	group, consumer string
	count           int64 // 0: no limit
	block           int64 // in milliseconds; -1: no BLOCK
	noAck           bool
	keys, ids       []string // parts of the command
}

func parseReading(args []string) reading {
	q := reading{block: -1}
	w := words(args[1:])
	hasGroup := false
	for !w.take("STREAMS") {
		switch {
		case w.take("COUNT"):
			q.count = w.int()
		case w.take("BLOCK"):
			q.block = w.int()
			if q.block < 0 {
				reject("ERR timeout is negative")
			}
		case args[0] == "XREADGROUP" && w.take("GROUP"):
			hasGroup = true
			q.group = w.next()
			q.consumer = w.next()
		case args[0] == "XREADGROUP" && w.take("NOACK"):
			q.noAck = true
		default:
			w.end()
			reject(syntaxError)
		}
	}
	if len(w) == 0 || len(w)%2 != 0 || args[0] == "XREADGROUP" && !hasGroup {
		reject(syntaxError)
	}
	q.keys, q.ids = w[:len(w)/2], w[len(w)/2:]
	return q
}

// readingOf returns the arguments of a well-formed XREAD or XREADGROUP, and otherwise none.
func readingOf(args []string) (q reading) {
	q.block = -1
	if args[0] == "XREAD" || args[0] == "XREADGROUP" {
		attempt(func() resp.Value {
			q = parseReading(args)
			return resp.OK()
		})
	}
	return q
}

func xread(r *run, args []string) resp.Value {
	q := parseReading(args)
	var found []resp.Value
	for i, key := range q.keys {
		s := cmp.Or(r.stream(key), &Stream{})
		if q.ids[i] == "+" {
			refuse("XREAD with the ID + is not supported")
		}
		if q.ids[i] == "$" {
			continue
		}
		var entries []resp.Value
		for _, e := range s.after(parseID(q.ids[i], 0), q.count) {
			entries = append(entries, e.reply())
		}
		if entries != nil {
			found = append(found, resp.String(key), resp.List(entries...))
		}
	}
	return r.byStream(found)
}

func xreadgroup(r *run, args []string) resp.Value {
	q := parseReading(args)
	for i, key := range q.keys { // nothing changes if any part is wrong
		r.group(key, q.group, " in XREADGROUP with GROUP option")
		if q.ids[i] != ">" {
			parseID(q.ids[i], 0)
		}
	}
	var found []resp.Value
	for i, key := range q.keys {
		s, g := r.group(key, q.group, "")
		if q.ids[i] != ">" {
			found = append(found, resp.String(key), r.redeliver(s, g, q, parseID(q.ids[i], 0)))
			continue
		}
		var entries []resp.Value
		for _, e := range s.after(g.LastID, q.count) {
			entries = append(entries, e.reply())
			s.advance(g, e.ID)
			g.see(q.consumer, r.now())
			if !q.noAck {
				g.assign(Pending{e.ID, q.consumer, r.now(), 1})
			}
		}
		if entries != nil {
			found = append(found, resp.String(key), resp.List(entries...))
		}
	}
	return r.byStream(found)
}

// redeliver returns the pending entries of a consumer after an ID.
func (r *run) redeliver(s *Stream, g *Group, q reading, after ID) resp.Value {
	own := slices.DeleteFunc(slices.Clone(g.Pending), func(p Pending) bool { return p.Consumer != q.consumer || p.ID.compare(after) <= 0 })
	if _, isKnown := g.findConsumer(q.consumer); isKnown && len(own) == 0 {
		g.see(q.consumer, unknown) // with the time, each empty poll would change the data, and its loop would never be idle
	} else {
		g.see(q.consumer, r.now())
	}
	entries := resp.List()
	for _, p := range first(own, q.count) {
		reply := resp.List(p.ID.reply(), resp.Nil(resp.Array, r.protocol))
		i, exists := s.find(p.ID)
		if exists {
			reply = s.Entries[i].reply()
			g.assign(Pending{p.ID, p.Consumer, r.now(), p.Deliveries + 1})
		}
		entries.Items = append(entries.Items, reply)
	}
	return entries
}

// byStream returns the reply for keys and their entries, in turn.
func (r *run) byStream(found []resp.Value) resp.Value {
	switch {
	case found == nil:
		return resp.Nil(resp.Array, r.protocol)
	case r.protocol == 3:
		return resp.Value{Kind: resp.Map, Items: found}
	}
	return pairs(found)
}
