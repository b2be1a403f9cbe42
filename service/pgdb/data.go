package pgdb

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// Data is the state of a database. Properties read it with DB.QueryRow.
type Data struct {
	state     oracle.ID           // zero for the state after the script
	sessions  []string            // the name of each session of the state
	running   map[string]progress // of the requests that have begun and not ended, by their session
	listeners map[string]listener // by their session
	presets   map[string][]string // by their session: what it has set while the state did not have it
	latest    oracle.Time         // see clock.go
}

// progress is how far a request has come.
type progress struct {
	owner        []statement // those of the request
	results      []oracle.Result
	implicit     bool          // the server has begun a transaction, which ends with the request
	times        oracle.Times  // without the clock; each is zero until a statement needs it
	interruption oracle.Kind   // that has come while the statement waits, or 0
	limits       oracle.Limits // of the statement that waits
}

// advance takes one step of a request: it runs a statement until that ends or waits for a lock.
//
// Outside of a transaction, the commit is a step of its own. Otherwise nobody would ever meet the locks of the statement.
func (e *engine) advance(d *Data, name string, r request, now service.Clock) (answer, error) {
	if r.refusal != "" {
		return answer{}, r.refusal
	}
	if r.isListen {
		return e.listen(d, name, r), nil
	}
	x := &execution{engine: e, data: d, name: name, request: r, now: now}
	var hasBegun bool
	x.progress, hasBegun = d.running[name]
	if !x.isExpected(hasBegun) {
		return answer{}, service.ErrWait
	}
	if !hasBegun {
		x.times.Transaction = r.began
	}
	if x.limits.Any() {
		x.interruption = cmp.Or(x.interruption, r.expired)
	}
	isComplete, err := x.step()
	if err == nil && !isComplete && x.isCommitting() && !x.session().IsVisible() {
		isComplete, err = x.step()
	}
	isStillWaiting := r.goesOn && x.limits.Any() && errors.Is(err, service.ErrWait)
	if err != nil && !isStillWaiting {
		return answer{}, err
	}
	x.keepTime()
	if isComplete {
		return x.finish()
	}
	if d.running == nil {
		d.running = map[string]progress{}
	}
	d.running[name] = x.progress
	if x.limits.Any() {
		return answer{results: x.results, limits: x.limits}, nil
	}
	return answer{}, fmt.Errorf("%w: %s", service.ErrContinue, x.activity())
}

// finish returns the answer to a complete request.
func (x *execution) finish() (answer, error) {
	d, name := x.data, x.name
	d.forget(name)
	a := answer{results: x.results, status: x.session().Status, holds: d.holds(name), listens: d.isListening(name)}
	if a.status == oracle.Idle {
		a.notifications = d.take(name)
	} else if x.times.Transaction != x.began {
		a.began = x.times.Transaction
	}
	if last := x.results[len(x.results)-1]; last.IsConflict() {
		return a, conflict(showError(last))
	}
	return a, nil
}

// execution is a request during one step.
type execution struct {
	*engine
	request
	progress
	data  *Data
	name  string
	now   service.Clock
	drawn oracle.Time // in this step, or 0
}

// isExpected reports whether the client can have sent the request in this state. A search also tries calls on other data,
// to see whether they can ever have an effect, and that must not cost the server anything.
func (x *execution) isExpected(hasBegun bool) bool {
	if hasBegun {
		return reflect.DeepEqual(x.owner, x.statements)
	}
	x.owner = x.statements
	return !x.goesOn && x.holds == x.data.holds(x.name)
}

// activity says why a request is not complete.
func (x *execution) activity() string {
	switch {
	case x.session().Waits:
		return "waits for a lock"
	case x.isCommitting():
		return "runs, and is not committed yet"
	}
	return fmt.Sprintf("statement %d of %d runs", len(x.results), len(x.statements))
}

func (x *execution) isCommitting() bool { return len(x.results) == len(x.statements) }

func (x *execution) step() (isComplete bool, err error) {
	isCommitting := x.isCommitting()
	event, err := x.nextEvent()
	if err != nil {
		return false, err
	}
	t, err := x.apply(x.data, x.name, event)
	if err != nil {
		return false, refusal(fmt.Sprintf("%s (in %s)", err, shorten(x.Analyze(event.Statement.SQL).Text, maxStatement)))
	}
	if x.session().IsSerializable() {
		x.noticesLocks.Store(true)
	}
	result := t.Result
	x.limits = t.Limits
	x.deliver(t.Notifications)
	if x.session().Waits {
		return false, nil
	}
	if isCommitting && result.Code == "" {
		x.results[len(x.results)-1].Wire += only(result.Wire, noticeResponse, parameterStatus)
	} else {
		x.addResult(result)
	}
	x.implicit = x.implicit && x.session().Status != oracle.Idle && result.Tag != "BEGIN" && result.Tag != "START TRANSACTION"
	if result.Code != "" && x.implicit {
		_, err = x.apply(x.data, x.name, oracle.Event{Settings: x.settings, Statement: statement{SQL: "ROLLBACK"}})
	}
	return result.Code != "" || x.isCommitting() && !x.implicit, err
}

func (x *execution) addResult(result oracle.Result) {
	if result.Tag == "NOTIFY" { // it can be a stand-in
		if a := x.Analyze(x.statements[len(x.results)].SQL); a.IsAboutChannels() {
			result = tagged(a)
		}
	}
	x.results = append(slices.Clip(x.results), result)
}

// nextEvent returns ErrWait while the statement has to wait. Each order in which the search calls it is an order of waking
// up, or a choice of a deadlock's victim.
func (x *execution) nextEvent() (oracle.Event, error) {
	event := oracle.Event{Settings: x.settings, Statement: statement{SQL: "COMMIT"}, Sequences: x.fixed.Sequences}
	if !x.isCommitting() {
		event.Statement = x.statements[len(x.results)]
	}
	if !event.Statement.OnlyDescribe && x.Analyze(event.Statement.SQL).IsAboutChannels() {
		event.Statement = x.standIn()
	}
	a, s := x.Analyze(event.Statement.SQL), x.session()
	startsTransaction := s.Status == oracle.Idle && (len(x.results) > 0 || x.begin == "")
	switch {
	case s.Waits && x.wakeUp() == oracle.Run:
		return event, service.ErrWait
	case s.Waits:
		event.Kind = x.wakeUp()
	case len(x.results) == 0 && x.begin != "":
		event.Begin = x.begin
	case s.Status == oracle.Idle && (a.Verb == oracle.Query || a.Verb == oracle.Utility && len(x.statements) > 1):
		event.Begin = "BEGIN"
		x.implicit = true
	}
	if a.Verb == oracle.Commit && (s.Notifies() || a.Notifies()) {
		event.Channels = x.channelsAtCommit()
	}
	x.interruption = 0
	event.Times = x.timesFor(a, startsTransaction)
	return event, nil
}

func (x *execution) session() *oracle.Session {
	if i := slices.Index(x.data.sessions, x.name); i >= 0 {
		return &x.stateOf(x.data).Sessions[i]
	}
	return &oracle.Session{Status: oracle.Idle}
}

// disconnect rolls back. A statement that is still running can have gone on before: it is a call that takes effect late.
func (e *engine) disconnect(d *Data, name string) error {
	d.forget(name)
	d.setListener(name, listener{})
	delete(d.presets, name)
	if len(d.presets) == 0 {
		d.presets = nil
	}
	if !slices.Contains(d.sessions, name) {
		return nil
	}
	_, err := e.apply(d, name, oracle.Event{Kind: oracle.Close})
	return err
}

func (e *engine) apply(d *Data, name string, event oracle.Event) (*oracle.Transition, error) {
	if !slices.Contains(d.sessions, name) {
		event.Presets = slices.Clone(d.presets[name])
		if event.Begin == "" && !event.Statement.OnlyDescribe && e.Analyze(event.Statement.SQL).IsPreset() {
			return e.preset(d, name, event)
		}
	}
	t, err := e.Step(e.stateOf(d), d.indexOf(name), event)
	if err != nil {
		return nil, err
	}
	e.Charge(t.Cost)
	before := append(slices.Clip(d.sessions), name)
	d.sessions = nil
	for _, i := range t.Origins {
		d.sessions = append(d.sessions, before[i])
	}
	d.state = t.To.ID
	if t.To == e.Start() {
		d.state = oracle.ID{}
	}
	return t, nil
}

// preset runs a SET, and leaves the state as it is. A pool that sets something for each connection would otherwise keep the oracle
// from ever being without sessions, and each new connection would make all states new.
func (e *engine) preset(d *Data, name string, event oracle.Event) (*oracle.Transition, error) {
	t, err := e.Step(e.Start(), 0, event)
	if err != nil {
		return nil, err
	}
	e.Charge(t.Cost)
	if t.Result.Code != "" {
		return t, nil
	}
	if d.presets == nil {
		d.presets = map[string][]string{}
	}
	d.presets[name] = append(slices.Clip(event.Presets), event.Statement.SQL)
	return t, nil
}

// holds reports whether the server keeps something for a session.
func (d *Data) holds(name string) bool {
	return slices.Contains(d.sessions, name) || d.presets[name] != nil
}

func (e *engine) stateOf(d *Data) *oracle.State {
	if d.state == (oracle.ID{}) {
		return e.Start()
	}
	return e.State(d.state)
}

// indexOf returns the index of a session, which is the next one if it is new.
func (d *Data) indexOf(name string) int {
	if i := slices.Index(d.sessions, name); i >= 0 {
		return i
	}
	return len(d.sessions)
}

func (d *Data) forget(name string) {
	delete(d.running, name)
	if len(d.running) == 0 {
		d.running = nil
	}
}
