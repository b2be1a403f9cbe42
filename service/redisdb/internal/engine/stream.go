package engine

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/service/redisdb/internal/resp"
)

// The streams of miniredis differ from those of Redis in IDs, claims and deleted entries, and their state
// cannot be read completely. So the commands in this file and in group.go work on a Stream. For DEL,
// EXPIRE and their like, miniredis holds a stream whose only entry is an index into run.streams.

// Stream is the content of a stream.
type Stream struct {
	Entries []Entry // by ID
	LastID  ID      // the largest so far, also of a deleted entry
	Groups  []Group // by name

	Added      int64 // the number of entries so far
	MaxDeleted ID    // the largest that XDEL has deleted
}

// Entry is an entry of a stream.
type Entry struct {
	ID     ID
	Fields []string
}

// ID identifies an entry.
type ID struct{ Time, Sequence uint64 }

func (id ID) String() string { return fmt.Sprintf("%d-%d", id.Time, id.Sequence) }

func (id ID) compare(other ID) int {
	return cmp.Or(cmp.Compare(id.Time, other.Time), cmp.Compare(id.Sequence, other.Sequence))
}

func (id ID) reply() resp.Value { return resp.String(id.String()) }

func (e Entry) reply() resp.Value { return resp.List(e.ID.reply(), resp.Strings(e.Fields...)) }

// stream returns the stream of a key, or nil. The caller can change it.
func (r *run) stream(key string) *Stream {
	holder := r.call("XRANGE", key, "-", "+")
	if holder.Kind == resp.Error {
		reject("%s", holder.Text)
	}
	if len(holder.Items) == 0 {
		return nil
	}
	return r.streams[holder.Items[0].Items[1].Items[1].Int()]
}

// addStream gives a key that does not exist a stream.
func (r *run) addStream(key string, s *Stream) {
	r.call("XADD", key, "1-0", "index", strconv.Itoa(len(r.streams)))
	r.streams = append(r.streams, s)
}

// clone returns a copy, with nil for each empty slice.
func (s *Stream) clone() *Stream {
	c := &Stream{Entries: append([]Entry(nil), s.Entries...), LastID: s.LastID, Added: s.Added, MaxDeleted: s.MaxDeleted}
	for _, g := range s.Groups {
		g.Consumers = append([]Consumer(nil), g.Consumers...)
		g.Pending = append([]Pending(nil), g.Pending...)
		c.Groups = append(c.Groups, g)
	}
	return c
}

func (s *Stream) find(id ID) (index int, found bool) {
	return slices.BinarySearchFunc(s.Entries, id, func(e Entry, id ID) int { return e.ID.compare(id) })
}

// after returns at most count entries whose IDs are larger than one; 0: all.
func (s *Stream) after(id ID, count int64) []Entry {
	i, found := s.find(id)
	if found {
		i++
	}
	return first(s.Entries[i:], count)
}

func first[T any](all []T, count int64) []T {
	if count > 0 && count < int64(len(all)) {
		return all[:count]
	}
	return all
}

// parseID parses an ID, or only its time.
func parseID(text string, sequence uint64) ID {
	before, after, found := strings.Cut(text, "-")
	ms, err := strconv.ParseUint(before, 10, 64)
	if found && err == nil {
		sequence, err = strconv.ParseUint(after, 10, 64)
	}
	if err != nil {
		reject("ERR Invalid stream ID specified as stream command argument")
	}
	return ID{ms, sequence}
}

func parseIDs(texts []string) (ids []ID) {
	for _, text := range texts {
		ids = append(ids, parseID(text, 0))
	}
	return ids
}

// interval returns a function that reports whether an ID lies between two bounds, as XRANGE takes them.
func interval(from, to string) func(ID) bool {
	bound := func(text string, sequence uint64) (id ID, margin int) {
		switch {
		case text == "-":
			return ID{}, 0
		case text == "+":
			return ID{math.MaxUint64, math.MaxUint64}, 0
		case strings.HasPrefix(text, "("):
			return parseID(text[1:], sequence), 1
		}
		return parseID(text, sequence), 0
	}
	low, lowMargin := bound(from, 0)
	high, highMargin := bound(to, math.MaxUint64)
	return func(id ID) bool { return id.compare(low) >= lowMargin && high.compare(id) >= highMargin }
}

func xadd(r *run, args []string) resp.Value {
	w := words(args[2:])
	creates := !w.take("NOMKSTREAM")
	trim := w.trimming()
	creates = !w.take("NOMKSTREAM") && creates
	text := w.next()
	if len(w) == 0 || len(w)%2 != 0 {
		return WrongArity("XADD")
	}
	text, isOpen := strings.CutSuffix(text, "-*")
	var id ID
	if text == "*" && !isOpen {
		id.Time = uint64(r.now())
	} else {
		id = parseID(text, 0)
	}
	if id == (ID{}) && !isOpen {
		reject("ERR The ID specified in XADD must be greater than 0-0")
	}
	s := r.stream(args[1])
	if s == nil && !creates {
		return resp.Nil(resp.Bulk, r.protocol)
	}
	if s == nil {
		s = &Stream{}
		r.addStream(args[1], s)
	}
	if text == "*" && id.Time <= s.LastID.Time || isOpen && id.Time == s.LastID.Time {
		id = ID{s.LastID.Time, s.LastID.Sequence + 1}
	}
	if id.compare(s.LastID) <= 0 {
		reject("ERR The ID specified in XADD is equal or smaller than the target stream top item")
	}
	s.LastID = id
	s.Added++
	s.Entries = append(s.Entries, Entry{id, w})
	if trim != nil {
		trim(s)
	}
	return id.reply()
}

// trimming takes MAXLEN or MINID with its arguments. It returns nil, or a function that trims a stream,
// and returns the number of deleted entries.
func (w *words) trimming() func(*Stream) int {
	byLength := w.take("MAXLEN")
	if !byLength && !w.take("MINID") {
		return nil
	}
	approximate := !w.take("=") && w.take("~")
	var length int64
	var id ID
	if byLength {
		length = w.int()
	} else {
		id = parseID(w.next(), 0)
	}
	if approximate && w.take("LIMIT") {
		w.int()
	}
	if length < 0 {
		reject("ERR The MAXLEN argument must be >= 0.")
	}
	return func(s *Stream) int {
		n, _ := s.find(id)
		if byLength {
			n = int(max(int64(len(s.Entries))-length, 0))
		}
		if approximate && n > 0 {
			refuse("a stream has outgrown a limit with ~, and what Redis then deletes depends on its memory layout: use an exact limit")
		}
		s.Entries = s.Entries[n:]
		return n
	}
}

func xtrim(r *run, args []string) resp.Value {
	w := words(args[2:])
	trim := w.trimming()
	w.end()
	return resp.Int(int64(trim(cmp.Or(r.stream(args[1]), &Stream{}))))
}

func xdel(r *run, args []string) resp.Value {
	s := cmp.Or(r.stream(args[1]), &Stream{})
	ids := parseIDs(args[2:])
	for _, id := range ids {
		_, found := s.find(id)
		if found && id.compare(s.MaxDeleted) > 0 {
			s.MaxDeleted = id
		}
	}
	before := len(s.Entries)
	s.Entries = slices.DeleteFunc(s.Entries, func(e Entry) bool { return slices.Contains(ids, e.ID) })
	return resp.Int(int64(before - len(s.Entries)))
}

func xlen(r *run, args []string) resp.Value {
	return resp.Int(int64(len(cmp.Or(r.stream(args[1]), &Stream{}).Entries)))
}

// xrange is XRANGE and XREVRANGE.
func xrange(r *run, args []string) resp.Value {
	from, to := args[2], args[3]
	if args[0] == "XREVRANGE" {
		from, to = to, from
	}
	contains := interval(from, to)
	w := words(args[4:])
	count := int64(math.MaxInt64)
	if w.take("COUNT") {
		count = w.int()
	}
	w.end()
	s := r.stream(args[1])
	if s == nil {
		return resp.List()
	}
	if count <= 0 {
		return resp.Nil(resp.Array, r.protocol)
	}
	var replies []resp.Value
	for _, e := range s.Entries {
		if contains(e.ID) {
			replies = append(replies, e.reply())
		}
	}
	if args[0] == "XREVRANGE" {
		slices.Reverse(replies)
	}
	return resp.List(first(replies, count)...)
}
