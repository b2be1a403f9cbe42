package oracle

// When are two states the same?
//
// Without open sessions, the database is its rows and sequences. Only the places of rows are lost, and with them
// the order of a scan, which SQL does not promise.
//
// An open session adds what the server shows of it, its holdings: locks, the versions of rows that it has created,
// ended or locked, and whom it waits for. The server hides the rest: settings, savepoints, deferred triggers, snapshots,
// and how far a waiting statement has come. For these, a session has a memory of all that they can depend on. The conflicts of
// serializable transactions depend on the order of statements, so overlap.go keeps that.
//
// This is an argument about a large program, and no proof. So TestMerging compares the results of random schedules with
// those of plain connections, and the verdict names the assumption.

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

// memory determines the part of a session that the server does not show.
type memory struct {
	kept     digest // the transactions that have left settings or advisory locks
	trace    digest // kept, and the statements of this transaction that can have hidden effects, with their results
	running  digest // the statement that waits
	progress digest // what that statement can have seen so far
	snapshot digest // if it has one: the rows at that time, and the commits since

	sticky     bool // it has changed a setting for good
	stateful   bool // this transaction adds to kept
	configured bool // this transaction has changed a setting, so its end can report one
	notifies   bool // its commit can send notifications
	savepoints bool // this transaction has had some
	serial     int  // the number of this transaction in the overlap, or 0
}

// remember returns the memory of the acting session after the event.
func (c *change) remember() memory {
	m, a, out := c.session.memory, c.analysis, &c.outcome
	if c.event.isFirst {
		m.kept = digestOf(string(c.event.Settings), c.event.Presets)
		m.trace = m.kept
	}
	if c.event.Kind == Run {
		m.trace = extend(m.trace, c.event.Begin != "", c.event.Begin)
		m.running = c.event.digest()
		m.sticky = m.sticky || a.has(sticks)
		m.stateful = m.stateful || a.has(sticks|advises)
		m.configured = m.configured || a.has(configures)
		m.notifies = m.notifies || a.has(notifies)
		m.savepoints = m.savepoints || a.Verb == Savepoint
	}
	own := c.picture.sessions[c.session.slot]
	if !own.hasSnapshot {
		m.snapshot = digest{}
	} else if m.snapshot == (digest{}) {
		m.snapshot = c.from.committed.rowsKey
	}

	// Which marks belong to subtransactions of this session, and to which of them?
	m.trace = extend(m.trace, !slices.Equal(c.from.nested, c.picture.nested), c.from.nested, c.picture.nested)
	m.trace = extend(m.trace, m.savepoints, own.marks)
	m.trace = extend(m.trace, c.from.opaque || c.picture.opaque, digest(c.from.ID))
	m.trace = extend(m.trace, a.has(notifies), c.from.committed.key) // a payload can be anything that the statement has read

	if out.waits {
		m.progress = digestOf(m.progress, c.from.committed.key)
		m.progress = extend(m.progress, a.has(peeks), digest(c.from.ID))
		return m
	}
	m.trace = extend(m.trace, m.savepoints || !c.onlyReads(), m.running, out.Wire)
	m.running = digest{}
	m.progress = digest{}
	switch {
	case out.status == Idle && m.stateful:
		return memory{kept: m.trace, trace: m.trace, sticky: m.sticky}
	case out.status == Idle, out.status == Failed && !m.stateful && !m.savepoints:
		return memory{kept: m.kept, trace: m.kept, sticky: m.sticky}
	}
	return m
}

// onlyReads reports whether a complete statement has left nothing but locks and a snapshot.
func (c *change) onlyReads() bool {
	return c.analysis.Verb == Query && c.outcome.Code == "" && len(c.outcome.writes) == 0 && !c.outcome.redefines &&
		!c.analysis.has(advises|configures|setsSequence|notifies) &&
		slices.Equal(c.from.committed.sequences, c.picture.committed.sequences) && c.event.Kind == Run
}

// notice updates the memory of a session after the event of another. A snapshot sees old rows, and a write under it finds
// out which of them have been replaced since, even by equal ones.
func (m *memory) notice(c *change) {
	hasCommitted := c.outcome.Tag == "COMMIT" && c.session.hasXID
	m.snapshot = extend(m.snapshot, hasCommitted && m.snapshot != digest{}, c.session.key(), c.picture.committed.rowsKey)
}

func (s *Session) key() digest {
	return digestOf(int(s.Status), s.Waits, s.marks, s.hasXID, len(s.blockers), s.kept, s.trace, s.running, s.progress, s.snapshot, s.sticky)
}

// nameByContent sorts the sessions, and sets the ID.
func (s *State) nameByContent() {
	var keys [MaxSessions]digest
	for _, session := range s.Sessions {
		keys[session.slot] = digestOf(session.key(), s.overlap.rank(session.serial))
	}
	slices.SortStableFunc(s.Sessions, func(a, b Session) int { return slices.Compare(keys[a.slot][:], keys[b.slot][:]) })
	parts := []any{s.committed.key, s.nested, s.overlap.key()}
	for _, session := range s.Sessions {
		blockers := 0
		for _, slot := range session.blockers {
			blockers |= 1 << s.indexOf(slot)
		}
		parts = append(parts, keys[session.slot], blockers)
	}
	s.ID = ID(digestOf(parts...))
}

func (e *Event) digest() digest {
	s, t := e.Statement, e.Times
	parts := []any{int(e.Kind), string(e.Settings), e.Presets, e.Begin, s.SQL, s.Input, s.InputError, s.OnlyDescribe, e.isDryRun, fmt.Sprint(s.Types, s.Formats, s.ResultFormats, t, e.Sequences), e.Channels}
	for _, a := range s.Arguments {
		parts = append(parts, a == nil, string(a))
	}
	return digestOf(parts...)
}

func (p *picture) digest() digest {
	parts := []any{p.committed.key, p.nested}
	for _, h := range p.sessions {
		parts = append(parts, h.marks)
	}
	return digestOf(parts...)
}

type digest [16]byte

// extend adds values to a digest if a condition holds.
func extend(d digest, condition bool, values ...any) digest {
	if !condition {
		return d
	}
	return digestOf(d, digestOf(values...))
}

// digestOf hashes an encoding in which different lists of values differ.
func digestOf(values ...any) digest {
	b := make([]byte, 0, 512)
	appendString := func(s string) { b = append(binary.AppendUvarint(append(b, 's'), uint64(len(s))), s...) }
	for _, v := range values {
		switch v := v.(type) {
		case digest:
			b = append(append(b, 'd'), v[:]...)
		case string:
			appendString(v)
		case []string:
			b = binary.AppendUvarint(append(b, 'l'), uint64(len(v)))
			for _, s := range v {
				appendString(s)
			}
		case int:
			b = binary.AppendVarint(append(b, 'i'), int64(v))
		case bool:
			b = fmt.Append(b, v)
		default:
			panic(fmt.Sprintf("cannot hash a %T", v))
		}
	}
	sum := sha256.Sum256(b)
	return digest(sum[:len(digest{})])
}
