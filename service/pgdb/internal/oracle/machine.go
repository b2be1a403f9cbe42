package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
)

// machine is a database of the server, which can be brought into any state that it has been in.
type machine struct {
	server *server
	name   string
	*schema
	initial  *dump
	contents map[string]*content // by their literal

	admin    *cluster.Conn // restores and inspects
	backends [MaxSessions]*backend
	spares   spares

	greetings map[Settings]*Greeting
	unchecked map[int]bool // the tables whose rows have failed a constraint when they were restored

	// What the database holds now.
	live       *history   // nil if it is not known
	stored     []*content // nil for a table that has been written since it was restored
	lastValues []string   // of the sequences; nil if they are not known
	times      *Times     // nil if they are not known
}

// history is a way into a state: a dump, and the events since. It is never modified.
type history struct {
	base   *dump
	before *history // nil if there are no events
	event  *placed
	answer digest // zero if the event waits for a lock

	changed []int // the tables that commits can have written since the dump
	written []int // those that any event can have written, even if it was rolled back
	isClean bool  // the event is known to have written nothing, whatever it has tried
}

// placed is an event with its place in a history.
type placed struct {
	Event
	slot    int  // of the backend
	isFirst bool // of its session
}

// create fills the empty database.
func (m *machine) create(fill func(database string, conn *cluster.Conn) error) error {
	conn, err := m.server.Connect(m.name)
	if err != nil {
		return err
	}
	defer conn.Close()
	const firstXID = "1000"
	if _, err := conn.Exec("SELECT setval('caulk.xid_shift', real_txid_current() - " + firstXID + ")"); err != nil {
		return err
	}
	err = fill(m.name, conn)
	if err := cmp.Or(err, endScript(conn)); err != nil {
		return err
	}
	next, err := conn.Exec("SELECT txid_current() + 1")
	if err != nil {
		return err
	}
	m.schema, err = readSchema(conn)
	if err != nil {
		return err
	}
	return m.dumpInitial(atoi(next[0][0]))
}

func (m *machine) dumpInitial(nextXID int64) error {
	m.contents = map[string]*content{}
	m.greetings = map[Settings]*Greeting{}
	m.unchecked = map[int]bool{}
	m.stored = make([]*content, len(m.tables))
	if err := m.server.use(m); err != nil {
		return err
	}
	tables, err := m.readTables(m.stored, nil)
	if err != nil {
		return err
	}
	m.queueSequences(true)
	results, err := m.admin.Results()
	if err != nil {
		return err
	}
	m.initial = newDump(tables, slices.Concat(results[0]...), nextXID)
	return nil
}

func (m *machine) connect() error {
	if m.admin != nil {
		return nil
	}
	conn, err := m.server.Connect(m.name)
	if err != nil {
		return err
	}
	// Restoring fires no triggers, and checks no foreign keys. The function of an index can expect any schema on the path.
	// The rest undoes defaults that a script can have set.
	_, err = conn.Exec(`SET session_replication_role = replica; SET default_transaction_isolation = 'read committed';
		SET default_transaction_read_only = off; SET extra_float_digits = 1; SET search_path = public;
		SELECT set_config('search_path', string_agg(quote_ident(nspname), ',' ORDER BY nspname <> 'public', oid), false)
		FROM pg_namespace WHERE nspname !~ '^(pg_|caulk$|information_schema$)'`)
	if err != nil {
		conn.Close()
		return err
	}
	m.admin = conn
	return nil
}

// disconnect closes all connections, and forgets what the database holds. It is the way out of any error.
func (m *machine) disconnect() {
	m.endSessions()
	for slot, b := range m.backends {
		if b != nil {
			b.Close()
			m.backends[slot] = nil
		}
	}
	m.spares.close()
	if m.admin != nil {
		m.admin.Close()
		m.admin = nil
	}
	clear(m.stored)
	m.lastValues = nil
	m.times = nil
}

func (m *machine) endSessions() {
	m.live = nil
	for slot := range m.backends {
		m.endSession(slot)
	}
}

// reach brings the database into the state after a history.
func (m *machine) reach(h *history) error {
	if m.live == h {
		return nil
	}
	if h.before == nil {
		if err := m.restore(h.base); err != nil {
			return err
		}
		m.live = h
		return nil
	}
	if err := m.reach(h.before); err != nil {
		return err
	}
	stored := slices.Clone(m.stored)
	out, err := m.apply(h.event, h.answer == digest{})
	if err != nil {
		return err
	}
	if out.digest() != h.answer {
		return m.errDiffers(h.event)
	}
	m.arrive(h, stored)
	return nil
}

// arrive notes that the last event of a history has been applied. stored is from before it.
func (m *machine) arrive(h *history, stored []*content) {
	m.live = h
	if h.isClean {
		m.stored = stored
	}
}

func (m *machine) errDiffers(e *placed) error {
	return fmt.Errorf("the statement %.200q has different results on equal data, so it cannot be checked: "+
		"it must not depend on the real time, on random numbers of an extension, or on the inside of the server; if the order of its rows "+
		"can differ, add ORDER BY", m.Analyze(e.Statement.SQL).Text)
}

func itoa(n int64) string { return strconv.FormatInt(n, 10) }

// atoi parses a number that the server has printed.
func atoi(s string) int64 {
	n, _ := strconv.ParseInt(s, 10, 64)
	return n
}
