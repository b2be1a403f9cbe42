package oracle

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
)

// picture is what the server shows of its state.
type picture struct {
	committed *dump
	sessions  [MaxSessions]holdings
	nested    []string // marks of subtransactions, whose sessions the server does not tell; sorted
	opaque    bool     // a table is locked against readers, so marks of rows are missing
	usesData  bool     // a session has locked a table or a sequence outside of the catalog
}

// holdings are what a backend has, and waits for.
type holdings struct {
	marks        []string // its locks, and the versions of rows that it has created, ended or locked; sorted
	hasSnapshot  bool
	hasXID       bool
	advisory     bool // it has or awaits an advisory lock
	excludes     bool // it has or awaits a lock that ordinary statements can wait for
	locksTable   bool // that lock is on a whole relation
	usesSequence bool
	tables       []int // those that it has locked
	touched      []int // those of them in which it can have written or locked rows
	reads        []int // the tables that it has read in a serializable transaction
	blockers     []int // slots
}

const (
	locksQuery = `
SELECT pid, locktype, relation, transactionid, mode, granted, concat_ws(' ', classid, objid, objsubid) FROM pg_lock_status()
WHERE pid <> pg_backend_pid() AND locktype <> 'virtualxid'`

	snapshotQuery = `SELECT backend_xmin IS NOT NULL FROM pg_stat_get_activity($1)`

	// versionsQuery lists what running transactions have done to the rows of a table. The numbers are flags of
	// PostgreSQL's htup_details.h: 4 has TOASTed values, 208 the kind of lock, 2048 xmax is invalid, 4096 xmax
	// is a group of transactions, 8192 the key is updated or locked.
	versionsQuery = `
SELECT x, what, t_bits, CASE WHEN t_infomask & 4 = 0 THEN t_data::text
	ELSE caulk.tuple_data_split($1, t_data, t_infomask, t_infomask2, t_bits, true)::text END
FROM generate_series(0, pg_relation_size($1::oid) / 8192 - 1) page, caulk.heap_page_items(caulk.get_raw_page($2, page)), LATERAL (
	SELECT t_xmin, 'created'
	UNION ALL SELECT t_xmax, ((t_infomask & 208) | (t_infomask2 & 8192))::text WHERE t_infomask & 6144 = 0
	UNION ALL SELECT xid, mode FROM pg_get_multixact_members(CASE WHEN t_infomask & 6144 = 4096 THEN t_xmax END)
) marks(x, what)
WHERE lp_flags = 1 AND pg_xact_status(x::text::xid8) = 'in progress'`
)

// inspect looks at the server after the event of a change.
func (m *machine) inspect(c *change) (*picture, error) {
	slot, out, before := c.event.slot, &c.outcome, c.from.committed
	m.admin.Queue(locksQuery)
	isExact := slices.ContainsFunc(m.backends[:], func(b *backend) bool { return b != nil && b.traits&setsSequence != 0 })
	m.queueSequences(isExact)
	if !out.waits && out.status != Idle && out.level != "read committed" {
		m.admin.Queue(snapshotQuery, strconv.Itoa(m.backends[slot].PID))
	}
	results, err := m.admin.Results()
	if err != nil {
		return nil, err
	}
	p := &picture{}
	owners, tables := m.readLocks(p, results[0])
	sequences := sequencesAfter(before, results[1])
	if !isExact {
		m.lastValues = sequences
	}
	p.sessions[slot].hasSnapshot = out.waits || len(results) > 2 && results[2][0][0] == "t"
	if err := m.readMarks(p, owners, tables); err != nil {
		return nil, err
	}
	return p, m.readCommitted(p, before, sequences, c.changed())
}

// readLocks returns the slot of each transaction ID, and the tables whose rows can have marks.
func (m *machine) readLocks(p *picture, locks cluster.Rows) (owners map[string]int, tables []int) {
	owners = map[string]int{}
	for _, lock := range locks {
		slot, kind, relation, xid, mode, granted, object := m.slotOf(lock[0]), lock[1], lock[2], lock[3], lock[4], lock[5], lock[6]
		if slot < 0 {
			continue
		}
		h := &p.sessions[slot]
		p.usesData = p.usesData || atoi(relation) >= firstUserOID
		family, isTable := m.byOID[relation]
		isStrong := !slices.Contains([]string{"AccessShareLock", "RowShareLock", "RowExclusiveLock"}, mode)
		h.locksTable = h.locksTable || kind == "relation" && isStrong && mode != "SIReadLock"
		h.usesSequence = h.usesSequence || slices.ContainsFunc(m.sequences, func(s sequence) bool { return s.oid == relation })
		switch {
		case mode == "SIReadLock":
			h.reads = union(h.reads, m.byOID[cmp.Or(m.tableOf[relation], relation)])
		case kind == "transactionid" && mode == "ExclusiveLock":
			owners[xid] = slot
			h.hasXID = true
		case kind == "advisory":
			h.marks = append(h.marks, object+mode+granted)
			h.advisory = true
			h.excludes = true
		case isTable:
			h.marks = append(h.marks, kind+relation+mode+granted)
			h.tables = union(h.tables, family)
			if mode != "AccessShareLock" {
				h.touched = union(h.touched, family)
			}
			h.excludes = h.excludes || isStrong
			p.opaque = p.opaque || kind == "relation" && mode == "AccessExclusiveLock"
		}
	}
	for _, h := range p.sessions {
		if h.hasXID && !p.opaque {
			tables = union(tables, h.touched)
		}
	}
	return owners, tables
}

// readMarks adds the marks of rows, and who waits for whom.
func (m *machine) readMarks(p *picture, owners map[string]int, tables []int) error {
	for _, i := range tables {
		m.admin.Queue(versionsQuery, m.tables[i].oid, m.tables[i].name)
	}
	var waiters []int
	for slot, b := range m.backends {
		if b != nil && b.waiting != nil {
			waiters = append(waiters, slot)
			m.admin.Queue("SELECT DISTINCT unnest(pg_blocking_pids($1))", strconv.Itoa(b.PID))
		}
	}
	var results []cluster.Rows
	if len(tables)+len(waiters) > 0 {
		var err error
		results, err = m.admin.Results()
		if err != nil {
			return err
		}
	}
	for k, i := range tables {
		for _, row := range results[k] {
			mark := m.tables[i].oid + " " + strings.Join(row[1:], " ")
			if slot, ok := owners[row[0]]; ok {
				p.sessions[slot].marks = append(p.sessions[slot].marks, mark)
			} else {
				p.nested = append(p.nested, mark)
			}
		}
	}
	for k, slot := range waiters {
		for _, row := range results[len(tables)+k] {
			p.sessions[slot].blockers = append(p.sessions[slot].blockers, m.slotOf(row[0]))
		}
	}
	slices.Sort(p.nested)
	for _, h := range p.sessions {
		slices.Sort(h.marks)
	}
	return nil
}

func (m *machine) readCommitted(p *picture, before *dump, sequences []string, changed []int) error {
	tables, nextXID := before.tables, before.nextXID
	if nextXID != 0 { // age counts from the next ID, without taking it
		m.admin.Queue("SELECT caulk.shifted((age('3'::xid) + 3)::text)")
		results, err := m.admin.Results()
		if err != nil {
			return err
		}
		nextXID = atoi(results[0][0][0])
	}
	if len(changed) > 0 {
		if p.opaque {
			m.endSessions()
		}
		var err error
		tables, err = m.readTables(before.tables, changed)
		if err != nil {
			return err
		}
	}
	p.committed = before
	if nextXID != before.nextXID || !slices.Equal(tables, before.tables) || !slices.Equal(sequences, before.sequences) {
		p.committed = newDump(tables, sequences, nextXID)
	}
	return nil
}

// slotOf returns the slot of a backend, or -1.
func (m *machine) slotOf(pid string) int {
	return slices.IndexFunc(m.backends[:], func(b *backend) bool { return b != nil && int64(b.PID) == atoi(pid) })
}
