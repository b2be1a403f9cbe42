// Package oracle turns a real PostgreSQL into a transition function: a state and an event give a result and the
// next state. The server computes each transition once.
//
// A state is stored as a history: a dump, and the events since. To compute a transition, the oracle restores the dump,
// repeats the events, applies the new one, and inspects the server. key.go says when two states are the same.
package oracle

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// MaxSessions limits the sessions that have a transaction, a lock or a setting at the same time.
const MaxSessions = 12

// Oracle knows the states of one database. It is safe for concurrent use.
type Oracle struct {
	*machine
	Account
	merges      bool
	start       *State
	states      map[ID]*State
	transitions map[digest]*Transition
	repeated    map[string]bool // statements that have been computed twice
	lookups     lookups
	ahead       ahead
	Computed    int // the number of transitions that the server has computed
}

func newOracle(m *machine, merges bool) *Oracle {
	o := &Oracle{machine: m, merges: merges, states: map[ID]*State{}, transitions: map[digest]*Transition{}, repeated: map[string]bool{}}
	o.lookups = lookups{map[digest][]int{}, map[digest]*lookup{}}
	initial := m.initial
	if merges {
		initial = newDump(initial.tables, initial.sequences, 0)
	}
	o.start = o.idle(initial)
	return o
}

// WithoutMerging returns a new oracle for the same database. It tells states apart by their histories, as long as any session is open.
func (o *Oracle) WithoutMerging() *Oracle { return newOracle(o.machine, false) }

// Merges reports whether states with different histories can be the same while sessions are open.
func (o *Oracle) Merges() bool { return o.merges }

// Version returns the version of the server.
func (o *Oracle) Version() string { return o.version }

// KnowsLetters reports whether the server takes characters beyond ASCII for letters.
func (o *Oracle) KnowsLetters() bool { return o.knowsLetters }

// Assumptions returns what a verdict rests on because of the schema.
func (o *Oracle) Assumptions() []string { return o.assumptions }

// Start returns the state after the script.
func (o *Oracle) Start() *State { return o.start }

// State returns the state with an ID that this oracle has given out.
func (o *Oracle) State(id ID) *State {
	o.server.lock()
	defer o.server.mu.Unlock()
	return o.states[id]
}

// Committed returns the state in which all sessions of another have been closed.
func (o *Oracle) Committed(s *State) *State {
	o.server.lock()
	defer o.server.mu.Unlock()
	return o.idle(s.committed)
}

// Step applies an event to the session with an index. The index after the last session stands for a new one.
// An error means that the event cannot be checked.
func (o *Oracle) Step(from *State, index int, e Event) (*Transition, error) {
	o.server.lock()
	defer o.server.mu.Unlock()
	if t := o.transitions[transitionKey(from, index, &e)]; t != nil {
		return t, nil
	}
	o.ahead.learn(from, index, &e)
	t, err := o.step(from, index, &e)
	if err == nil && o.merges {
		o.lookAhead()
	}
	return t, err
}

func transitionKey(from *State, index int, e *Event) digest {
	return digestOf(digest(from.ID), index, e.digest())
}

// step adds a transition.
func (o *Oracle) step(from *State, index int, e *Event) (*Transition, error) {
	a := o.Analyze(e.Statement.SQL)
	if err := o.check(a, e); err != nil {
		return nil, err
	}
	if index >= MaxSessions {
		return nil, fmt.Errorf("more than %d connections have a transaction, a lock or a setting at once: use fewer jobs", MaxSessions)
	}
	c := newChange(from, index, e, a)
	if err := o.complete(c); err != nil {
		o.disconnect()
		return nil, err
	}
	to, origins := c.result(o.merges)
	o.ahead.last = to
	if len(to.Sessions) == 0 {
		to = o.idle(to.committed)
	}
	o.states[to.ID] = cmp.Or(o.states[to.ID], to)
	t := &Transition{o.states[to.ID], c.outcome.Result, origins, c.outcome.limits(), c.outcome.notifications, c.cost(o.merges), c.picture.usesData}
	o.transitions[transitionKey(from, index, e)] = t
	return t, nil
}

func (o *Oracle) check(a *Analysis, e *Event) error {
	if e.Kind == Close {
		return nil
	}
	g, err := o.greet(e.Settings)
	if err != nil {
		return err
	}
	if err := cmp.Or(g.refusal, o.Analyze(e.Begin).refusal); err != nil || e.Statement.OnlyDescribe {
		return err
	}
	if o.merges && a.has(readsXIDs) {
		return errors.New("it reads transaction IDs, which merged states do not keep: call NoMerging on the database")
	}
	if err := cmp.Or(a.refusal, checkArguments(e.Statement)); err != nil {
		return err
	}
	return o.checkConstants(a, e)
}

// complete finds the outcome of a change, if possible without the server.
func (o *Oracle) complete(c *change) error {
	if !o.merges {
		return o.compute(c)
	}
	if c.isPredictable() {
		c.predict()
		return nil
	}
	if known := o.lookups.find(c); known != nil {
		c.assume(known.outcome, known.holdings)
		c.picture.usesData = known.usesData
		return nil
	}
	if err := o.compute(c); err != nil {
		return err
	}
	o.lookups.add(c)
	return nil
}

// compute asks the server. It does so twice for the first result of each statement, to see whether that is repeatable.
func (o *Oracle) compute(c *change) error {
	if err := o.server.use(o.machine); err != nil {
		return err
	}
	o.Computed++
	if err := o.observe(c); err != nil {
		return err
	}
	sql := c.event.Statement.SQL
	if o.repeated[sql] || c.outcome.waits || c.outcome.Code != "" || c.analysis.Verb != Query || c.event.Statement.OnlyDescribe {
		return nil
	}
	if slices.Contains([]string{"SELECT 0", "UPDATE 0", "DELETE 0", "INSERT 0 0"}, c.outcome.Tag) {
		return nil
	}
	first := *c
	o.live = nil
	if err := o.observe(c); err != nil {
		return err
	}
	if first.history.answer != c.history.answer || first.picture.digest() != c.picture.digest() {
		return o.errDiffers(c.event)
	}
	o.repeated[sql] = true // not sooner, because a caller that only tries a step drops its error
	return nil
}

func (o *Oracle) observe(c *change) error {
	if err := o.reach(c.from.history); err != nil {
		return err
	}
	stored := slices.Clone(o.stored)
	out, err := o.apply(c.event, false)
	if err != nil {
		return err
	}
	c.outcome = *out
	c.picture, err = o.inspect(c)
	if err != nil {
		return err
	}
	c.extendHistory()
	if !c.picture.opaque { // otherwise the inspection can have ended the sessions
		o.arrive(c.history, stored)
	}
	return nil
}

// idle returns the state without sessions.
func (o *Oracle) idle(d *dump) *State {
	id := ID(d.key)
	if o.states[id] == nil {
		o.states[id] = &State{ID: id, committed: d, history: &history{base: d}}
	}
	return o.states[id]
}

// Table is the committed content of a table, in text format.
type Table struct {
	Columns []string
	Rows    [][]string
}

// Tables returns the committed rows of a state, by the name of their table.
func (o *Oracle) Tables(s *State) map[string]Table {
	tables := map[string]Table{}
	for i, t := range o.tables {
		tables[t.name] = Table{t.columns, s.committed.tables[i].rows}
	}
	return tables
}
