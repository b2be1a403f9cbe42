package validate

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/audit"
	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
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

	states []any // by agent; nil before it begins
	bytes  [][]byte
	labels string // of the agents, in the current state
	memory any    // of the observer
	begun  bool
	begins []*record // how all agents began: begin, and start if it follows at once

	steps  []trace.Step // the moves since all agents began
	noPath string       // why they are not a path of the model; empty if they are

	// Traces do not show partitions, so a property that asks for them is not judged.
	askedForCuts bool
	skipped      map[int]bool // by property
}

func newPropertyChecker(m *machine.Machine, n *network, r *Report) *propertyChecker {
	r.Properties = []Property{}
	for _, p := range m.Sys.Properties {
		r.Properties = append(r.Properties, Property{Name: p.Name, Kind: p.Kind.String(), Verdict: "not judged"})
	}
	return &propertyChecker{Machine: m, prober: m.Prober(), network: n, result: r, skipped: map[int]bool{}, states: make([]any, len(m.Sys.Agents)), bytes: make([][]byte, len(m.Sys.Agents))}
}

// stop ends the evaluation of properties. The first reason is reported.
func (c *propertyChecker) stop(reason string) {
	c.result.NotJudged = cmp.Or(c.result.NotJudged, reason)
}

// step applies a durable step and evaluates the properties in the state after it.
func (c *propertyChecker) step(r *record, after []byte, choice string) {
	if c.result.NotJudged != "" {
		return
	}
	after, err := c.Adopt(r.Agent, after, r.machine) // properties read the types of the system
	if err != nil {
		c.stop(fmt.Sprintf("agent %d has run with other parameters, and its state does not fit this system: %v", r.Agent, err))
		return
	}
	// In the model, an agent receives its start value when it begins.
	if !c.begun && (r.Move == tracelog.Begin || r.Move == tracelog.Start && r.Seq == 2 && r.Incarnation == 0) {
		c.begins = append(c.begins, r)
		c.setState(r.Agent, after)
		return
	}
	if !c.begun {
		c.begin()
	}
	before := c.view(c.network.clock - 1)
	changed := !bytes.Equal(c.bytes[r.Agent-1], after)
	old, move := c.states[r.Agent-1], c.move(r, choice)
	c.setState(r.Agent, after)
	c.record(r, move)
	if o := c.Sys.Observer; o != nil && o.Sees(r.Agent) {
		changed = true
		c.observe(r, model.Event{Move: move, Agent: r.Agent, Before: old, After: c.states[r.Agent-1], Sent: c.messages(r.Agent, r.Sent)})
	}
	if c.result.NotJudged == "" && c.result.Violation == nil {
		c.evaluate(before, c.view(c.network.clock), changed, r)
	}
}

func (c *propertyChecker) setState(id model.ID, state []byte) {
	c.states[id-1], c.bytes[id-1] = c.States[id-1].MustDecode(string(state)), state
}

// begin evaluates the start state. The first step after the beginnings calls it.
func (c *propertyChecker) begin() {
	c.begun = true
	last := c.begins[len(c.begins)-1]
	if i := slices.Index(c.states, nil); i >= 0 {
		c.stop(fmt.Sprintf("agent %d never began", i+1))
		return
	}
	if o := c.Sys.Observer; o != nil {
		c.setMemory(last, o.Start())
		for _, id := range c.Sys.Population() {
			if !o.Sees(id) {
				continue
			}
			var sent []model.Message[any]
			for _, r := range c.begins {
				if r.Agent == id {
					sent = append(sent, c.messages(id, r.Sent)...)
				}
			}
			c.observe(last, model.Event{Move: model.Move{Kind: model.Beginning, From: id, To: id}, Agent: id, After: c.states[id-1], Sent: sent})
		}
	}
	if c.setLabels(last); c.result.NotJudged == "" {
		start := c.view(c.network.clock - 1)
		c.evaluate(start, start, false, last)
	}
}

func (c *propertyChecker) messages(from model.ID, sent []tracelog.Sent) []model.Message[any] {
	var list []model.Message[any]
	for _, s := range sent {
		list = append(list, model.Message[any]{From: from, To: s.To, Body: c.Codecs.Body.MustDecode(string(s.Body))})
	}
	return list
}

// evaluate evaluates the properties, except those of ends, of whole runs and of partitions. Those
// over moves are evaluated only if the move changed a state or the observer.
func (c *propertyChecker) evaluate(before, after model.View, changed bool, r *record) {
	c.result.Judged++
	for i, p := range c.Sys.Properties {
		if p.Kind == model.KindAtEnd || p.Kind.Liveness() || c.skipped[i] {
			continue
		}
		q, sometimes := &c.result.Properties[i], p.Kind == model.KindSometimes
		if c.result.Judged == 1 {
			if q.Verdict = "holds"; sometimes {
				q.Verdict = "not reached"
			}
			if atStart, ok := p.AtStart(c.Sys); ok {
				p = atStart
			}
		}
		if c.result.NotJudged != "" || p.Kind == model.KindStep && !changed {
			continue
		}
		applies, failure, err := c.prober.Evaluate(p.Name, before, after, func(before, after model.View) (bool, error, error) {
			return stepper.Evaluate(p, before, after, machine.Limit)
		})
		if c.askedForCuts {
			c.askedForCuts, c.skipped[i] = false, true
			q.Verdict, q.Tested = "not judged", 0
			continue
		}
		misuse, isMisuse := errors.AsType[*call.MisuseError](err)
		switch {
		case isMisuse:
			c.misuse = fmt.Errorf("the property %q: %s", p.Name, misuse.Why)
			c.stop(c.misuse.Error())
		case err != nil:
			c.failed(r, p.Name, err)
		case failure != nil && !sometimes:
			c.violated(r, p.Name, failure.Error())
		case failure == nil && sometimes && applies:
			q.Verdict = "reached"
		}
		if applies {
			q.Tested++
		}
		if v := c.result.Violation; v != nil && v.Property == p.Name {
			q.Verdict = "violated"
		}
	}
}

// view returns the current state as properties read it, at a time of the network's clock. The
// values that it returns are shared. A crashed agent makes no steps, so none has crashed.
func (c *propertyChecker) view(time int) model.View {
	states, memory := slices.Clone(c.states), c.memory
	return stepper.View{
		Sys:     c.Sys,
		Local:   func(id model.ID) model.Local { return model.Local{State: states[id-1]} },
		Memory:  func() any { return memory },
		Network: func() []model.Message[any] { return c.inFlight(time, c.Sys.DistinctSender) },
		Cuts: func() []model.Cut {
			c.askedForCuts = true
			return nil
		},
	}
}

// inFlight returns the messages in flight at a time of the network's clock, with their senders as sender
// returns them. On a set, equal messages are one.
func (c *propertyChecker) inFlight(time int, sender func(m model.Message[any]) model.ID) []model.Message[any] {
	type decoded struct {
		*message
		model.Message[any]
	}
	var list []decoded
	for _, m := range c.network.messages { // sorted below
		if m.sentAt <= time && (m.removedAt == 0 || m.removedAt > time) {
			d := decoded{m, model.Message[any]{From: m.ref.Agent, To: m.to, Body: c.Body.MustDecode(string(m.body))}}
			d.From = sender(d.Message)
			list = append(list, d)
		}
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
	}
}

// observe shows the observer an event.
func (c *propertyChecker) observe(r *record, e model.Event) {
	var next any
	if memory := c.memory; c.call(r, "the observer", func() { next = c.Sys.Observer.See(memory, e) }) {
		c.setMemory(r, next)
	}
}

// setMemory stores a copy of the observer's memory in its normal form, as a search does. It keeps the pointers,
// because the observer can have constants that no agent has.
func (c *propertyChecker) setMemory(r *record, memory any) {
	var err error
	c.memory, _, err = c.Codecs.Memory.CopyAround(memory)
	if err != nil {
		c.violated(r, noPanic, "the observer returns an invalid value: "+err.Error())
		c.stop("the observer returns an invalid value")
	}
}

// setLabels sets the labels of the agents in the current state. It returns false if
// user code fails.
func (c *propertyChecker) setLabels(r *record) (ok bool) {
	var b strings.Builder
	ok = c.call(r, "a label", func() {
		for i, s := range c.states {
			label, _ := c.Sys.Node(model.ID(i + 1)).Label(s)
			b.WriteString(label)
		}
	})
	if ok {
		c.labels = b.String()
	}
	return ok
}
