package oracle

// Statements that only look
//
// Most statements of a poller, and all queries of properties, find some rows or none, and change nothing. Such a lookup has
// the same effect in many states, so the server computes it once for each content of its tables.
//
// A statement is a lookup if its transaction has no ID afterwards, and has locked nothing but tables, in the weak modes. Then it
// has neither written nor locked a row. A transaction keeps its lock on each table and sequence that it has read, so the locks
// show all data on which the statement has depended. Only a subtransaction that fails gives them back, so code that can catch an
// error is left out, and so are system columns. In another state, the statement therefore takes the same course if
//
//   - the session is the same, and has no snapshot from before the last commit;
//   - its tables have the same committed rows, in the same order. That is known if no commit has changed them since the restore;
//   - the plan is the same, since that decides the order, too. It changes if a table has a page without rows, or gets its first;
//   - no other session can get in its way, in either state.
//
// A lookup stays in the history, so its answer is checked whenever that is repeated. TestMerging compares it with plain connections.

import "slices"

// lookups are those that the server has computed.
type lookups struct {
	tables  map[digest][]int // by the question: those that it has locked the last time
	answers map[digest]*lookup
}

type lookup struct {
	outcome  outcome
	holdings holdings // afterwards
	usesData bool
}

// question is all that a lookup depends on, besides its tables.
func (c *change) question() digest {
	s := &c.session
	return digestOf(int(s.Status), s.trace, s.marks, s.snapshot != digest{}, c.event.digest())
}

func (c *change) lookupKey(tables []int) digest {
	parts := []any{c.question()}
	for _, i := range tables {
		parts = append(parts, i, c.from.committed.tables[i].key)
	}
	return digestOf(parts...)
}

// canBeLookup reports whether the session and the statement allow that.
func (c *change) canBeLookup() bool {
	s, a, e := &c.session, c.analysis, c.event
	isCurrent := s.snapshot == digest{} || s.snapshot == c.from.committed.rowsKey
	return e.Kind == Run && len(e.Sequences) == 0 && a.Verb == Query && !a.defines && isCurrent && !s.hasXID && s.serial == 0 &&
		!a.has(hidesReads|isVolatile|namesCatalog|advises|configures|setsSequence|notifies)
}

// isLookup reports whether the event has turned out to be one, and no other session has got in its way.
func (c *change) isLookup() bool {
	out, own := &c.outcome, c.picture.sessions[c.session.slot]
	return c.canBeLookup() && !out.waits && out.status == InTransaction && out.level != "serializable" &&
		!own.hasXID && !own.excludes && !own.usesSequence && c.isUndisturbed(own)
}

// isUndisturbed reports whether the other sessions make no difference to a lookup that takes some locks. A plain read does not see
// their rows. But one that can lock or write rows can skip them, or wait for them.
func (c *change) isUndisturbed(own holdings) bool {
	for i, s := range c.from.Sessions {
		sharesRows := (s.hasXID || s.Waits) && intersects(s.touched, own.touched)
		if i != c.index && (sharesRows || s.locksTable || s.advisory && c.analysis.has(peeks)) {
			return false
		}
	}
	return true
}

// isInOrder reports whether a statement finds the rows of some tables in the same order as after a restore.
func (s *State) isInOrder(tables []int) bool {
	h := s.history
	hasOrder := func(i int) bool { return len(s.committed.tables[i].rows) > 1 }
	hasMoved := func(i int) bool { return hasOrder(i) && slices.Contains(h.changed, i) }
	isResized := func(i int) bool {
		return slices.Contains(h.written, i) && (len(h.base.tables[i].rows) == 0 || len(s.committed.tables[i].rows) == 0)
	}
	return !slices.ContainsFunc(tables, hasOrder) || !slices.ContainsFunc(tables, hasMoved) && !slices.ContainsFunc(tables, isResized)
}

// add keeps a change that the server has computed, if it is a lookup.
func (l *lookups) add(c *change) {
	own := c.picture.sessions[c.session.slot]
	if c.isLookup() && c.from.isInOrder(own.tables) {
		l.tables[c.question()] = own.tables
		l.answers[c.lookupKey(own.tables)] = &lookup{c.outcome, own, c.picture.usesData}
	}
}

// find returns the effect of a change, or nil.
func (l *lookups) find(c *change) *lookup {
	if !c.canBeLookup() {
		return nil
	}
	tables := l.tables[c.question()]
	known := l.answers[c.lookupKey(tables)]
	if known == nil || !c.from.isInOrder(tables) || !c.isUndisturbed(known.holdings) {
		return nil
	}
	return known
}
