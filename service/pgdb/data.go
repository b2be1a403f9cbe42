package pgdb

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// Data is the state of a database. Properties read it with DB.QueryRow.
type Data struct {
	state    oracle.ID           // zero for the state after the script
	sessions []string            // the name of each session of the state
	running  map[string]progress // of the requests that have begun and not ended, by their session
	latest   oracle.Time         // see clock.go
}

// request is what a client sends before it waits: a statement, or a batch.
type request struct {
	settings     oracle.Settings
	begin        string      // a BEGIN that the client has issued before, and the server has not got yet
	began        oracle.Time // when the client's transaction began, if there is one and a statement can read the clock
	needsTime    bool        // a transaction that has no time yet gets one
	holds        bool        // as in the last answer
	statements   []statement
	isFirstWrite bool         // of its transaction, so a read-only server would reject it
	fixed        oracle.Fixed // what they get in place of values that nobody reads
	refusal      refusal      // if the connection has found one
}

// answer is the answer to a request. It ends with the first error.
type answer struct {
	results []oracle.Result
	status  oracle.Status
	holds   bool        // the server keeps something for the connection
	began   oracle.Time // of a transaction that has got its time in the request, and is still open
}

// refusal says why a request cannot be checked.
type refusal string

func (r refusal) Error() string { return string(r) }

// progress is how far a request has come.
type progress struct {
	owner        []statement // those of the request
	results      []oracle.Result
	implicit     bool         // the server has begun a transaction, which ends with the request
	times        oracle.Times // without the clock; each is zero until a statement needs it
	interruption oracle.Kind  // that has come while the statement waits, or 0
}

// advance takes one step of a request: it runs a statement until that ends or waits for a lock.
//
// Outside of a transaction, the commit is a step of its own. Otherwise nobody would ever meet the locks of the statement.
func (e *engine) advance(d *Data, name string, r request, now service.Clock) (answer, error) {
	if r.refusal != "" {
		return answer{}, r.refusal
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
	isComplete, err := x.step()
	if err == nil && !isComplete && x.isCommitting() && !x.session().IsVisible() {
		isComplete, err = x.step()
	}
	if err != nil {
		return answer{}, err
	}
	x.keepTime()
	if !isComplete {
		if d.running == nil {
			d.running = map[string]progress{}
		}
		d.running[name] = x.progress
		return answer{}, fmt.Errorf("%w: %s", service.ErrContinue, x.activity())
	}
	d.forget(name)
	a := answer{results: x.results, status: x.session().Status, holds: slices.Contains(d.sessions, name)}
	if a.status != oracle.Idle && x.times.Transaction != r.began {
		a.began = x.times.Transaction
	}
	if last := x.results[len(x.results)-1]; last.IsConflict() {
		return a, conflict(showError(last))
	}
	return a, nil
}

// conflict is service.ErrConflict in the words of the server.
type conflict string

func (c conflict) Error() string { return string(c) }
func (c conflict) Unwrap() error { return service.ErrConflict }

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
	return x.holds == slices.Contains(x.data.sessions, x.name)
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
	result, err := x.apply(x.data, x.name, event)
	if err != nil {
		return false, refusal(fmt.Sprintf("%s (in %s)", err, shorten(x.Analyze(event.Statement.SQL).Text, maxStatement)))
	}
	if x.session().Waits {
		return false, nil
	}
	if isCommitting && result.Code == "" {
		x.results[len(x.results)-1].Wire += only(result.Wire, noticeResponse, parameterStatus)
	} else {
		x.results = append(slices.Clip(x.results), result)
	}
	x.implicit = x.implicit && x.session().Status != oracle.Idle && result.Tag != "BEGIN" && result.Tag != "START TRANSACTION"
	if result.Code != "" && x.implicit {
		_, err = x.apply(x.data, x.name, oracle.Event{Settings: x.settings, Statement: statement{SQL: "ROLLBACK"}})
	}
	return result.Code != "" || x.isCommitting() && !x.implicit, err
}

// nextEvent returns ErrWait while the statement has to wait. Each order in which the search calls it is an order of waking
// up, or a choice of a deadlock's victim.
func (x *execution) nextEvent() (oracle.Event, error) {
	event := oracle.Event{Settings: x.settings, Statement: statement{SQL: "COMMIT"}, Sequences: x.fixed.Sequences}
	if !x.isCommitting() {
		event.Statement = x.statements[len(x.results)]
	}
	a, s := x.Analyze(event.Statement.SQL), x.session()
	startsTransaction := s.Status == oracle.Idle && (len(x.results) > 0 || x.begin == "")
	switch {
	case s.Waits && s.CanResume():
		event.Kind = oracle.Resume
	case s.Waits && x.interruption != 0:
		event.Kind = x.interruption
	case s.Waits && x.stateOf(x.data).IsDeadlocked(x.data.indexOf(x.name)):
		event.Kind = oracle.Abort
	case s.Waits:
		return event, service.ErrWait
	case len(x.results) == 0 && x.begin != "":
		event.Begin = x.begin
	case s.Status == oracle.Idle && (a.Verb == oracle.Query || a.Verb == oracle.Utility && len(x.statements) > 1):
		event.Begin = "BEGIN"
		x.implicit = true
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

// interrupt lets the statement of a session fail in its next step, if it waits for a lock. Otherwise it comes too early or too late.
func (e *engine) interrupt(d *Data, name string, how oracle.Kind) {
	if i := slices.Index(d.sessions, name); i >= 0 && e.stateOf(d).Sessions[i].Waits {
		p := d.running[name]
		p.interruption = how
		d.running[name] = p
	}
}

// disconnect rolls back. A statement that is still running can have gone on before: it is a call that takes effect late.
func (e *engine) disconnect(d *Data, name string) error {
	d.forget(name)
	if !slices.Contains(d.sessions, name) {
		return nil
	}
	_, err := e.apply(d, name, oracle.Event{Kind: oracle.Close})
	return err
}

func (e *engine) apply(d *Data, name string, event oracle.Event) (oracle.Result, error) {
	t, err := e.Step(e.stateOf(d), d.indexOf(name), event)
	if err != nil {
		return oracle.Result{}, err
	}
	before := append(slices.Clip(d.sessions), name)
	d.sessions = nil
	for _, i := range t.Origins {
		d.sessions = append(d.sessions, before[i])
	}
	d.state = t.To.ID
	if t.To == e.Start() {
		d.state = oracle.ID{}
	}
	return t.Result, nil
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
