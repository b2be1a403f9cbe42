package engine

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// This file has the commands that describe a key: XINFO and MEMORY USAGE. What they say about the server's memory is an estimate.

// unknown is the value of a count or a time that the data does not tell.
const unknown = -1

func xinfo(r *run, args []string) resp.Value {
	w := words(args[1:])
	subject := strings.ToUpper(w.next())
	if !slices.Contains([]string{"STREAM", "GROUPS", "CONSUMERS"}, subject) {
		refuse("XINFO %s is not supported", resp.Quote(subject))
	}
	key := w.next()
	var group string
	if subject == "CONSUMERS" {
		group = w.next()
	}
	w.end()
	s := r.stream(key)
	switch {
	case s == nil:
		return resp.Errorf("ERR no such key")
	case subject == "STREAM":
		return r.describeStream(s)
	case subject == "GROUPS":
		return r.describeGroups(s)
	}
	_, g := r.group(key, group, "")
	return r.describeConsumers(g)
}

func (r *run) describeStream(s *Stream) resp.Value {
	length := int64(len(s.Entries))
	oldest := resp.Nil(resp.Bulk, r.protocol)
	newest := oldest
	if length > 0 {
		oldest = s.Entries[0].reply()
		newest = s.Entries[length-1].reply()
	}
	return r.record([]field{
		{"length", resp.Int(length)},
		{"radix-tree-keys", resp.Int(min(length, 1))}, // as for a short stream
		{"radix-tree-nodes", resp.Int(min(length, 1) + 1)},
		{"last-generated-id", s.LastID.reply()},
		{"max-deleted-entry-id", s.MaxDeleted.reply()},
		{"entries-added", resp.Int(s.Added)},
		{"recorded-first-entry-id", s.firstID().reply()},
		{"groups", resp.Int(int64(len(s.Groups)))},
		{"first-entry", oldest},
		{"last-entry", newest},
	})
}

func (r *run) describeGroups(s *Stream) resp.Value {
	list := resp.List()
	for _, g := range s.Groups {
		list.Items = append(list.Items, r.record([]field{
			{"name", resp.String(g.Name)},
			{"consumers", resp.Int(int64(len(g.Consumers)))},
			{"pending", resp.Int(int64(len(g.Pending)))},
			{"last-delivered-id", g.LastID.reply()},
			{"entries-read", r.countOrNil(g.Read)},
			{"lag", r.countOrNil(s.lag(g))},
		}))
	}
	return list
}

func (r *run) describeConsumers(g *Group) resp.Value {
	list := resp.List()
	pending := g.pendingCounts()
	for _, c := range g.Consumers {
		if c.Seen == unknown {
			refuse("XINFO CONSUMERS is not supported after the consumer %s has asked for its pending entries and got none", resp.Quote(c.Name))
		}
		list.Items = append(list.Items, r.record([]field{
			{"name", resp.String(c.Name)},
			{"pending", resp.Int(pending[c.Name])},
			{"idle", resp.Int(r.now() - c.Seen)},
		}))
	}
	return list
}

// lag returns the number of entries that a group has yet to read, or unknown.
func (s *Stream) lag(g Group) int64 {
	read := g.Read
	if read == unknown || s.hasGapFrom(g.LastID) {
		read = s.position(g.LastID)
	}
	if read == unknown {
		return unknown
	}
	return s.Added - read
}

// advance records that a group has read its next entry.
func (s *Stream) advance(g *Group, id ID) {
	g.LastID = id
	if g.Read == unknown || s.hasGapFrom(id) {
		g.Read = s.position(id)
	} else {
		g.Read++
	}
}

// position returns how many entries were ever added up to an ID. Redis knows that only at the ends of a stream.
func (s *Stream) position(id ID) int64 {
	removed := s.Added - int64(len(s.Entries))
	switch {
	case s.Added == 0, id == s.LastID, len(s.Entries) == 0 && id.compare(s.LastID) < 0:
		return s.Added
	case s.hasGapFrom(ID{}), id.compare(s.firstID()) > 0:
		return unknown
	case id == s.firstID():
		return removed + 1
	}
	return removed
}

// hasGapFrom reports whether XDEL has deleted an entry that is neither before an ID nor before the first entry.
func (s *Stream) hasGapFrom(id ID) bool {
	return len(s.Entries) > 0 && s.MaxDeleted.compare(s.firstID()) > 0 && s.MaxDeleted.compare(id) >= 0
}

// firstID is zero for an empty stream.
func (s *Stream) firstID() ID {
	if len(s.Entries) == 0 {
		return ID{}
	}
	return s.Entries[0].ID
}

// memory is MEMORY USAGE, which asynq sends for the statistics of a queue. It counts the bytes of the name and the content.
func memory(r *run, args []string) resp.Value {
	w := words(args[1:])
	if !w.take("USAGE") {
		refuse("MEMORY %s is not supported", resp.Quote(args[1]))
	}
	key := w.next()
	if w.take("SAMPLES") && w.int() < 0 {
		reject(syntaxError)
	}
	w.end()
	k := r.read(key)
	if k.Type == "" {
		return resp.Nil(resp.Bulk, r.protocol)
	}
	size := len(key) + len(strings.Join(k.Items, ""))
	if k.Stream != nil {
		for _, e := range k.Stream.Entries {
			size += len(strings.Join(e.Fields, ""))
		}
	}
	return resp.Int(int64(size))
}

type field struct {
	name  string
	value resp.Value
}

// record returns a map, which RESP2 sends as a list.
func (r *run) record(fields []field) resp.Value {
	reply := resp.List()
	if r.protocol == 3 {
		reply.Kind = resp.Map
	}
	for _, f := range fields {
		reply.Items = append(reply.Items, resp.String(f.name), f.value)
	}
	return reply
}

func (r *run) countOrNil(n int64) resp.Value {
	if n == unknown {
		return resp.Nil(resp.Bulk, r.protocol)
	}
	return resp.Int(n)
}
