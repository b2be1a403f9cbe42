package locktxn

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

type mutation struct {
	Key Key
	Op  Op
}

// program is what the application does in a transaction. The first write is to the primary key.
type program struct {
	Reads  []Key
	Writes []mutation
}

var programs = map[string]program{
	"transfer": {[]Key{'a', 'b'}, []mutation{{'a', put}, {'b', put}}},
	"refund":   {[]Key{'b', 'c'}, []mutation{{'b', put}, {'c', put}}},
	"reserve":  {[]Key{'a', 'b'}, []mutation{{'b', put}, {'a', guard}}},
	"close":    {[]Key{'a', 'c'}, []mutation{{'c', remove}, {'a', put}}},
	"audit":    {Reads: keys},
}

// Phase is the progress of a transaction, as its client sees it.
type Phase string

const (
	idle         Phase = ""
	starting     Phase = "starting"
	reading      Phase = "reading"
	prewriting   Phase = "prewriting"
	stamping     Phase = "stamping"
	committing   Phase = "committing"
	committed    Phase = "committed"
	aborted      Phase = "aborted"
	undetermined Phase = "undetermined"
)

// Txn is a transaction of a client.
type Txn struct {
	Program       string
	Phase         Phase
	Start, Commit TS
	Reads         map[Key]TS
}

func (t Txn) writes() []mutation { return programs[t.Program].Writes }
func (t Txn) primary() Key       { return t.writes()[0].Key }

// Client is the state of a client.
type Client struct {
	Txn      Txn
	Calls    calls
	Bypass   []TS      // transactions that are pushed past the snapshot
	Fates    map[TS]TS // a cache of the commit timestamps of other transactions; 0 after a rollback
	Finished []Txn
}

type client struct {
	config
	workload model.Chooser
}

func (client) Fresh(model.ID, []model.ID, int) (Client, []message) {
	return Client{Calls: calls{Open: map[int]call{}}, Fates: map[TS]TS{}}, nil
}

func (a client) Actions() []model.Action[Client, packet] {
	return []model.Action[Client, packet]{
		{Name: "begin", Kind: model.Input, Do: a.begin},
		{Name: "timeout", Kind: model.Timer, Do: a.timeout},
	}
}

// begin repeats a transaction that has aborted, or starts another one.
func (a client) begin(s Client) (Client, []message, bool) {
	n := len(s.Finished)
	if s.Txn.Phase != idle || n == a.transactions {
		return s, nil, false
	}
	s.Txn = Txn{Phase: starting, Reads: map[Key]TS{}}
	if n > 0 && s.Finished[n-1].Phase == aborted {
		s.Txn.Program = s.Finished[n-1].Program
	} else {
		s.Txn.Program = model.Choose(a.workload, slices.Sorted(maps.Keys(programs))...)
	}
	sent := s.Calls.send(call{To: oracleID, Request: getTS{}})
	return s, sent, true
}

func (a client) timeout(s Client) (Client, []message, bool) {
	var sent []message
	switch {
	case s.Txn.Phase == idle:
		return s, nil, false
	case s.Calls.Retries < a.retries:
		sent = s.Calls.resend()
	case s.Txn.Phase == committing:
		a.finish(&s, undetermined)
	default:
		sent = a.abort(&s)
	}
	return s, sent, true
}

func (a client) Receive(s Client, m message) (Client, []message) {
	c, ok := s.Calls.take(m)
	if !ok {
		return s, nil
	}
	var sent []message
	switch r := m.Body.Body.(type) {
	case timestamp:
		sent = a.stamped(&s, r.TS)
	case locked:
		sent = a.resolve(&s, r.Lock, c.Request)
	default:
		if c.Blocked != nil {
			sent = a.resolving(&s, c, r)
		} else {
			sent = a.answered(&s, c, r)
		}
	}
	return s, sent
}

func (a client) stamped(s *Client, ts TS) (sent []message) {
	t := &s.Txn
	if t.Phase == starting {
		t.Phase, t.Start = reading, ts
		for _, k := range programs[t.Program].Reads {
			sent = append(sent, s.Calls.send(call{To: a.storeOf(k), Request: get{k, ts, s.Bypass}})...)
		}
		return sent
	}
	t.Phase = committing
	if t.Commit == 0 || a.mistake != staleSecondaryTimestamp {
		t.Commit = ts
	}
	return s.Calls.send(call{To: a.storeOf(t.primary()), Request: commit{t.primary(), t.Start, ts}})
}

// answered handles the reply to a get, a prewrite or the commit of the primary key.
func (a client) answered(s *Client, c call, answer any) []message {
	switch r := answer.(type) {
	case value:
		s.Txn.Reads = maps.Clone(s.Txn.Reads)
		s.Txn.Reads[c.Request.(get).Key] = r.Writer
	case refused:
		return a.abort(s)
	case tooOld:
		if s.Txn.Phase != committing {
			return a.abort(s)
		}
		a.finish(s, undetermined)
		return nil
	case tooEarly:
		return a.stamp(s)
	}
	if len(s.Calls.Open) > 0 {
		return nil
	}
	return a.advance(s)
}

// advance starts the next phase, after all calls of a phase have succeeded.
func (a client) advance(s *Client) (sent []message) {
	t := s.Txn
	switch {
	case len(t.writes()) == 0:
		a.finish(s, committed)
	case t.Phase == reading:
		s.Txn.Phase = prewriting
		for _, w := range t.writes() {
			sent = append(sent, s.Calls.send(call{To: a.storeOf(w.Key), Request: prewrite{w.Key, t.primary(), t.Start, w.Op}})...)
		}
	case t.Phase == prewriting:
		sent = a.stamp(s)
	default:
		// Nobody waits for the secondary keys, because whoever meets their locks commits them.
		for _, w := range t.writes()[1:] {
			sent = append(sent, message{To: a.storeOf(w.Key), Body: packet{Body: commit{w.Key, t.Start, t.Commit}}})
		}
		a.finish(s, committed)
	}
	return sent
}

func (client) stamp(s *Client) []message {
	s.Txn.Phase = stamping
	return s.Calls.send(call{To: oracleID, Request: getTS{}})
}

func (a client) abort(s *Client) (sent []message) {
	if t := s.Txn; t.Phase != starting && t.Phase != reading {
		for _, w := range t.writes() {
			sent = append(sent, message{To: a.storeOf(w.Key), Body: packet{Body: undo{w.Key, t.primary(), t.Start}}})
		}
	}
	a.finish(s, aborted)
	return sent
}

func (a client) finish(s *Client, outcome Phase) {
	s.Txn.Phase = outcome
	s.Finished = append(slices.Clip(s.Finished), s.Txn)
	s.Txn = Txn{}
	s.Calls.reset()
	if a.mistake != bypassOutlivesSnapshot {
		s.Bypass = nil
	}
}

// resolve starts to resolve the lock that has blocked a request.
func (a client) resolve(s *Client, l Lock, blocked any) []message {
	if at, ok := s.Fates[l.Start]; ok {
		return s.Calls.send(a.resolution(l, at, blocked))
	}
	req := checkStatus{Primary: l.Primary, Start: l.Start, UndoMissing: l.IsExpired}
	if s.Txn.Phase == reading {
		req.Reader = s.Txn.Start
	}
	return s.Calls.send(call{To: a.storeOf(l.Primary), Request: req, Lock: l, Blocked: blocked})
}

// resolving handles the reply to a call that concerns the lock of another transaction.
func (a client) resolving(s *Client, c call, answer any) []message {
	again := call{To: a.storeOf(c.Lock.Key), Request: c.Blocked}
	switch r := answer.(type) {
	case decided:
		s.Fates = maps.Clone(s.Fates)
		s.Fates[c.Lock.Start] = r.At
		return s.Calls.send(a.resolution(c.Lock, r.At, c.Blocked))
	case undecided:
		if !r.IsPushed {
			s.Calls.hold(again)
			return nil
		}
		if !slices.Contains(s.Bypass, c.Lock.Start) {
			s.Bypass = append(slices.Clip(s.Bypass), c.Lock.Start)
		}
		again.Request = get{c.Lock.Key, s.Txn.Start, s.Bypass}
	}
	return s.Calls.send(again)
}
