package oracle

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/jackc/pgx/v5/pgproto3"
)

// backend is a connection that plays one session after the other.
//
// Only one backend runs at a time. One that waits for a lock is paused, or it would race with the others that
// the same commit wakes up.
type backend struct {
	*cluster.Conn
	settings Settings
	presets  []string // they outlast a session, because the next one often has the same
	isUsed   bool
	status   Status
	traits   traits   // of all statements of the session
	waiting  *outcome // of the statement so far, if the backend is paused
}

// apply lets a backend run until it answers or waits for a lock. If it is expected to wait, that is noticed sooner.
func (m *machine) apply(e *placed, expectWait bool) (*outcome, error) {
	m.live = nil
	if e.isFirst || e.Kind == Close {
		m.endSession(e.slot)
	}
	if e.Kind == Close {
		return &outcome{status: Idle}, nil
	}
	m.lastValues = nil
	if err := m.setTimes(e.Times); err != nil {
		return nil, err
	}
	b, err := m.backend(e)
	if err != nil {
		return nil, err
	}
	if e.isFirst {
		if err := b.preset(e.Presets, &m.analyzer); err != nil {
			return nil, err
		}
	}
	if err := m.listen(e.Channels); err != nil {
		return nil, err
	}
	out := b.waiting
	b.waiting = nil
	switch e.Kind {
	case Run:
		out = b.start(e, m.Analyze(e.Statement.SQL), m.greetings[e.Settings].Limits.Any())
	case Resume:
		b.Continue()
	default:
		b.Cancel()
		b.Continue()
	}
	err = m.await(b, out, e.Kind, expectWait)
	if err != nil {
		b.waiting = out // so that it is cancelled
		return nil, err
	}
	if out.refusal != nil {
		return nil, out.refusal
	}
	if err := m.unlisten(e.Channels, out); err != nil {
		return nil, err
	}
	return out, m.setBack(e.Sequences)
}

func (m *machine) setTimes(t Times) error {
	if m.times != nil && *m.times == t {
		return nil
	}
	m.times = &t
	m.admin.Queue("SELECT setval('caulk.transaction_time', $1), setval('caulk.statement_time', $2), setval('caulk.clock_time', $3)",
		microseconds(t.Transaction), microseconds(t.Statement), microseconds(t.Clock))
	_, err := m.admin.Results()
	return err
}

func microseconds(t Time) string {
	if t == 0 {
		return "-1"
	}
	return itoa(int64(t - epoch))
}

// backend returns the backend of a session. A new session gets one with its settings.
func (m *machine) backend(e *placed) (*backend, error) {
	old := m.backends[e.slot]
	if old != nil && (!e.isFirst || old.settings == e.Settings) {
		return old, nil
	}
	b, err := m.spares.take(m, e.Settings)
	if err != nil {
		return nil, err
	}
	m.spares.add(old)
	m.backends[e.slot] = b
	return b, nil
}

const resetSettings = "RESET SESSION AUTHORIZATION; RESET ROLE; RESET ALL"

// preset gives a new session the settings that some statements make.
func (b *backend) preset(statements []string, z *analyzer) error {
	script := []string{resetSettings}
	for _, sql := range statements {
		a := z.Analyze(sql)
		b.traits |= a.traits & setsTimeout
		script = append(script, a.sql)
	}
	if slices.Equal(b.presets, statements) {
		return nil
	}
	b.presets = statements
	for _, sql := range script { // one by one, because each can change what the next means
		if _, err := b.Exec(sql); err != nil {
			return err
		}
	}
	return nil
}

// start queues a statement. hasTimeouts is about the settings of the connection.
func (b *backend) start(e *placed, a *Analysis, hasTimeouts bool) *outcome {
	out := &outcome{isDryRun: e.isDryRun}
	before := func(sql string, value *string) {
		b.Queue(sql)
		out.prologue = append(out.prologue, value)
	}
	if e.Begin != "" {
		before(e.Begin, nil)
	}
	if a.Verb == Query && (e.Begin != "" || b.status == InTransaction) {
		before("SHOW transaction_isolation", &out.level)
	}
	if (hasTimeouts || b.traits&setsTimeout != 0) && b.status != Failed {
		before("SHOW "+lockStandIn, &out.lockTimeout)
		before("SHOW "+statementStandIn, &out.statementTimeout)
		b.Send(&pgproto3.Flush{}) // the values are needed while the statement waits
	}

	s := e.Statement
	key := ""
	if b.traits&configures == 0 && !s.OnlyDescribe { // settings can change what a text means
		key = fmt.Sprintf("%v %q %s", s.Types, b.presets, s.SQL)
	}
	b.traits |= a.traits
	b.isUsed = true
	name := b.Prepare(key, a.sql, s.Types)
	if s.OnlyDescribe {
		b.Send(&pgproto3.Describe{ObjectType: 'S', Name: name})
	} else {
		b.Send(&pgproto3.Bind{PreparedStatement: name, ParameterFormatCodes: s.Formats, Parameters: s.Arguments, ResultFormatCodes: s.ResultFormats})
		b.Send(&pgproto3.Describe{ObjectType: 'P'})
		b.Send(&pgproto3.Execute{})
		if a.CopiesIn {
			b.sendInput(s)
		}
		b.Send(&pgproto3.Close{ObjectType: 'P'}) // a portal keeps its snapshot
	}
	b.Send(&pgproto3.Sync{})
	return out
}

func (b *backend) sendInput(s Statement) {
	b.Send(&pgproto3.CopyData{Data: []byte(s.Input)})
	if s.InputError != "" {
		b.Send(&pgproto3.CopyFail{Message: s.InputError})
	} else {
		b.Send(&pgproto3.CopyDone{})
	}
}

// asleepQuery asks in this order because a backend that has been granted its lock still looks asleep until it has run.
const asleepQuery = `SELECT CASE WHEN pg_blocking_pids($1) <> '{}' THEN (SELECT wait_event_type = 'Lock' FROM pg_stat_get_activity($1)) END`

func (m *machine) await(b *backend, out *outcome, kind Kind, expectWait bool) error {
	patience := 2 * time.Millisecond
	if expectWait {
		patience = time.Millisecond
	}
	for waited := time.Duration(0); waited < cluster.Patience; waited += patience {
		err := b.Receive(patience, func(message pgproto3.BackendMessage) { m.handle(out, message, kind) })
		if !errors.Is(err, cluster.ErrSilent) {
			out.waits = false
			out.Wire = string(out.wire)
			b.status = out.status
			return err
		}
		if kind == Run || kind == Resume {
			m.admin.Queue(asleepQuery, strconv.Itoa(b.PID))
			results, err := m.admin.Results()
			if err != nil {
				return err
			}
			if results[0][0][0] == "t" {
				return m.pause(b, out)
			}
		}
		patience = min(2*patience, 50*time.Millisecond)
	}
	return fmt.Errorf("a statement runs for more than %v", cluster.Patience)
}

func (m *machine) pause(b *backend, out *outcome) error {
	b.Pause()
	b.waiting = out
	b.status = InTransaction
	out.waits = true
	out.status = InTransaction
	// Reports can have arrived since the last look.
	err := b.Receive(0, func(message pgproto3.BackendMessage) { m.handle(out, message, Run) })
	if errors.Is(err, cluster.ErrSilent) {
		return nil
	}
	return errors.Join(errors.New("a backend has answered while it waited for a lock"), err)
}

// endSession makes a backend look like a new connection, which is much cheaper than connecting.
func (m *machine) endSession(slot int) {
	b := m.backends[slot]
	if b == nil {
		return
	}
	var err error
	if b.waiting != nil {
		b.Cancel()
		b.Continue()
		err = m.await(b, b.waiting, Abort, false)
	}
	switch {
	case err != nil:
	case b.traits&(advises|configures) != 0:
		b.presets = nil
		_, err = b.Exec("ROLLBACK; DISCARD SEQUENCES; " + resetSettings + "; SELECT pg_advisory_unlock_all()")
	case b.isUsed && len(m.sequences) > 1: // the first is caulk.draws
		_, err = b.Exec("ROLLBACK; DISCARD SEQUENCES")
	case b.status != Idle:
		_, err = b.Exec("ROLLBACK")
	}
	if err != nil || b.traits&definesValue != 0 {
		b.Close()
		m.backends[slot] = nil
	}
	*b = backend{Conn: b.Conn, settings: b.settings, presets: b.presets, status: Idle}
}
