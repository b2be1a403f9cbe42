package validate

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// propertyChecker follows the system state, step by step, and evaluates the
// properties after each.
type propertyChecker struct {
	*machine.Machine
	prober  *call.Prober
	network *network
	result  *Report // receives the results
	misuse  error   // of package model by a property; then there is no verdict

	isStopped bool                        // no property is evaluated any more
	awaited   map[model.ID]tracelog.Point // see gaps.go

	traced        *world
	lapsed, alive *world // nil until a node has been silent: see silence.go
	silent        map[model.ID]*silence
	excused       map[string]*excuse // by property, if it has failed only because of a lease that had ended
	lasts         map[string]bool    // by property: its last evaluation has needed rule 3 or 4 of excuses.go
	observed      []countedExpiry    // those that have changed the observer of the lapsed world
	leaseDoubt    string             // see doubtAboutLeases
	fallen        map[leafID]bool    // nil until hasFallen needs it

	isObserverExcused bool // that of the traced world can remember a failure for ever

	bytes  [][]byte // the traced states, encoded
	labels string   // of the agents, in the current state
	begun  bool
	begins []*record // how all agents began: begin, and start if it follows at once

	steps  []trace.Step // the moves since all agents began
	noPath string       // why they are not a path of the model; empty if they are

	reads         reads  // of the present evaluation
	guess         string // the first in what the present evaluation has read
	unknown       string // why the traces do not show what it has read; empty if they do
	unknownMemory string // why they do not show the observer's memory; empty if they do
}

func newPropertyChecker(m *machine.Machine, n *network, r *Report) *propertyChecker {
	r.Properties = []Property{}
	for _, p := range m.Sys.Properties {
		r.Properties = append(r.Properties, Property{Name: p.Name, Kind: p.Kind.String(), Verdict: notJudged})
	}
	agents := len(m.Sys.Agents)
	return &propertyChecker{
		Machine: m, prober: m.Prober(), network: n, result: r,
		traced: &world{states: make([]any, agents), guesses: make([]string, agents)},
		silent: map[model.ID]*silence{}, excused: map[string]*excuse{}, bytes: make([][]byte, agents),
		awaited: map[model.ID]tracelog.Point{}, lasts: map[string]bool{},
	}
}

// stop ends the evaluation of properties. The first reason is reported.
func (c *propertyChecker) stop(reason string) {
	if !c.isStopped {
		c.isStopped, c.result.NotJudged = true, reason
	}
}

// step applies a durable step and evaluates the properties in the state after it.
func (c *propertyChecker) step(r *record, after []byte, choice string) {
	if c.isStopped {
		return
	}
	after, err := c.Adopt(r.Agent, after, r.machine) // properties read the types of the system
	if err != nil {
		c.stop(fmt.Sprintf("agent %d has run with other parameters, and its state does not fit this system: %v", r.Agent, err))
		return
	}
	state, encodedBefore := c.States[r.Agent-1].MustDecode(string(after)), c.bytes[r.Agent-1]
	c.bytes[r.Agent-1] = after
	if !c.begun {
		c.begins = append(c.begins, r)
		c.traced.states[r.Agent-1] = state
		return
	}
	t := &transition{record: r, from: c.traced, returned: c.endSilence(r.Agent)}
	t.event = model.Event{Move: c.move(r, choice), Agent: r.Agent, After: state}
	t.isChange = !bytes.Equal(encodedBefore, after) || c.isObserved(r.Agent)
	t.traced = c.try(c.traced, t, nil)
	c.traced = t.traced.world
	if c.lapsed != nil {
		t.alive = c.try(c.alive, t, nil)
		defer c.advance(t)
	}
	areStatesKnown := c.arrive(t)
	if !areStatesKnown {
		return
	}
	c.record(r, t.event.Move)
	c.judgeObserver(t)
	if !c.isStopped && c.result.Violation == nil {
		c.evaluate(t)
	}
}

// advance makes a step in the lapsed and the alive world. An observer that has failed in one world
// goes on with its memory of another.
func (c *propertyChecker) advance(t *transition) {
	lapsed := c.try(c.lapsed, t, nil)
	c.lapsed, c.alive = lapsed.world, t.alive.world
	if t.excusing != nil {
		c.lapsed = t.excusing
		for _, s := range c.silences() {
			s.hasExcused = true
		}
	}
	if t.returned != nil && !c.isObserverExcused { // it forgets the expiries of a node that is back
		c.lapsed = c.withSilences(c.traced)
	}
	if t.traced.err != nil {
		c.traced.memory = c.lapsed.memory
	} else if lapsed.err != nil {
		c.lapsed.memory = c.traced.memory
	}
	if t.alive.err == nil {
		return
	}
	c.alive.memory = c.lapsed.memory
	if id, exists := c.firstMaybeAlive(); exists {
		c.alive.memoryGuess = cmp.Or(c.alive.memoryGuess, whenDead(id))
	}
}

// beginBefore evaluates the start state, if a step is the first after the beginnings.
func (c *propertyChecker) beginBefore(r *record) {
	// In the model, an agent receives its start value when it begins.
	isStartValue := r.Move == tracelog.Start && r.Seq == 2 && r.Incarnation == 0
	isBeginning := r.Move == tracelog.Begin || isStartValue
	if !c.begun && !isBeginning && !c.isStopped {
		c.begin()
	}
}

// begin evaluates the start state.
func (c *propertyChecker) begin() {
	c.begun = true
	for _, id := range c.Sys.Population() {
		isOutside := c.network.outside[id]
		if isOutside && c.isObserved(id) {
			c.unknownMemory = fmt.Sprintf("it reads the observer, which sees %s, a stand-in", c.Sys.NameOf(id))
		}
		_, isAwaited := c.awaited[id]
		if !isOutside && !isAwaited && c.traced.states[id-1] == nil {
			c.stop(fmt.Sprintf("agent %d never began", id))
			return
		}
	}
	if len(c.awaited) > 0 {
		return
	}
	last := c.begins[len(c.begins)-1]
	if o := c.Sys.Observer; o != nil {
		c.checkObserver(last, c.setMemory(c.traced, o.Start()))
		for _, id := range c.Sys.Population() {
			var sent []tracelog.Sent
			for _, r := range c.begins {
				if r.Agent == id {
					sent = append(sent, r.Sent...)
				}
			}
			e := model.Event{Move: model.Move{Kind: model.Beginning, From: id, To: id}, Agent: id, After: c.traced.states[id-1]}
			c.checkObserver(last, c.observe(c.traced, e, sent))
		}
	}
	c.setLabels(last)
	if !c.isStopped {
		start := c.view(c.traced, c.network.clock-1, nil)
		c.evaluate(&transition{record: last, traced: trial{before: start, after: start}})
	}
}

func (c *propertyChecker) messages(from model.ID, sent []tracelog.Sent) []model.Message[any] {
	var list []model.Message[any]
	for _, s := range sent {
		list = append(list, model.Message[any]{From: from, To: s.To, Body: c.Codecs.Body.MustDecode(string(s.Body))})
	}
	return list
}

// inFlight returns the messages in flight at a time of the network's clock, with their senders as sender
// returns them. On a set, equal messages are one.
func (c *propertyChecker) inFlight(time int, delayed []*message, sender func(m model.Message[any]) model.ID) []model.Message[any] {
	type decoded struct {
		*message
		model.Message[any]
	}
	present := slices.Clone(delayed)
	for _, m := range c.network.messages { //tidy:unordered they are sorted once they are decoded
		if m.sentAt <= time && (m.removedAt == 0 || m.removedAt > time) {
			present = append(present, m)
		}
	}
	var list []decoded
	for _, m := range present {
		d := decoded{m, model.Message[any]{From: m.ref.Agent, To: m.to, Body: c.Body.MustDecode(string(m.body))}}
		d.From = sender(d.Message)
		list = append(list, d)
	}
	compare := func(a, b decoded) int {
		ends := cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
		if c.Sys.Network.Ordered() {
			return cmp.Or(ends, cmp.Compare(a.sentAt, b.sentAt), cmp.Compare(a.ref.Index, b.ref.Index))
		}
		return cmp.Or(ends, bytes.Compare(a.body, b.body))
	}
	slices.SortFunc(list, compare)
	messages := []model.Message[any]{}
	for i, m := range list {
		if i == 0 || c.Sys.Network != model.Set || compare(list[i-1], m) != 0 {
			messages = append(messages, m.Message)
		}
	}
	return messages
}

// noPanic is the name under which a panic or timeout of user code is reported as a
// violation, as in a search. A property that panics has its own name.
const noPanic = audit.NoPanic

// call calls user code. If that panics or does not return, call records a violation
// and returns false.
func (c *propertyChecker) call(r *record, what string, f func()) (ok bool) {
	_, err := call.Guard(call.Site{What: what}, machine.Limit, func() (any, error) { f(); return nil, nil })
	if err != nil {
		c.failed(r, noPanic, err)
	}
	return err == nil
}

// failed records an error of user code, and ends the evaluation of properties.
func (c *propertyChecker) failed(r *record, property string, err error) {
	c.violated(r, property, firstLine(err))
	c.stop(firstLine(err))
}

// violated records a violation, unless there was one before.
func (c *propertyChecker) violated(r *record, property, reason string) {
	if c.result.Violation == nil {
		c.result.Violation = &Violation{Property: property, Reason: reason, Place: r.place, Point: r.Point, State: c.labels}
		c.leaseDoubt = c.doubtAboutLeases()
	}
}

// setLabels sets the labels of the agents in the current state. It returns false if
// user code fails.
func (c *propertyChecker) setLabels(r *record) (ok bool) {
	var b strings.Builder
	ok = c.call(r, "a label", func() {
		for i, s := range c.traced.states {
			if c.network.outside[model.ID(i+1)] {
				continue
			}
			label, _ := c.Sys.Node(model.ID(i + 1)).Label(s)
			b.WriteString(label)
		}
	})
	if ok {
		c.labels = b.String()
	}
	return ok
}
