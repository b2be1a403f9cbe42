package call

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/choice"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/clone"
	"github.com/caulk-go/caulk/model"
)

// Plain calls user code as plain Go does: with the values that the last call has returned, and not with what their encodings keep
// of them. Results are also encoded, so that they can be compared with those of the Caller.
//
// The values are exact clones. With the very same memory, one possible move would change the arguments of the next, and so would two
// agents that start with one slice, although they are separate processes.
//
// Two promises of the manual also hold here: a handler can write to the clone of a nil map, and a message has slices of its own.
type Plain struct {
	c        *Caller
	cloners  map[clone.Forms]*clone.Cloner
	hasBegun map[int]bool // by start
}

// Originals contains the values of an Outcome as the handler has returned them. They must only be read.
type Originals struct {
	State  any
	Bodies []any // for Outcome.Sent
}

// PlainOf returns the Plain that shares the constants, the Watch and the Usage of a Caller.
func PlainOf(c *Caller) *Plain { return &Plain{c, map[clone.Forms]*clone.Cloner{}, map[int]bool{}} }

// cloner returns the Cloner for the current PlainForms of the Caller.
func (p *Plain) cloner() *clone.Cloner {
	forms := p.c.PlainForms
	if p.cloners[forms] == nil {
		isConstant := p.c.ids.IsConstant
		if p.c.single != nil {
			isConstant = canBeConstant
		}
		p.cloners[forms] = clone.New(isConstant).With(forms)
	}
	return p.cloners[forms]
}

// AreCopiesExact reports whether all states and messages consist of booleans, integers and strings, so that a copy loses nothing.
func (c *Caller) AreCopiesExact() bool {
	return !slices.Contains(c.exact, nil) && c.body.Exact() != nil && (c.memory == nil || c.memory.Exact() != nil)
}

// Begin is Caller.Begin.
func (p *Plain) Begin(start int, id model.ID) (Outcome, error) {
	if !p.hasBegun[start] && p.c.single == nil { // the constants of all agents must be discovered together
		for _, each := range p.c.sys.Population() {
			if _, err := p.c.Begin(start, each); err != nil {
				return Outcome{}, err
			}
		}
		p.hasBegun[start] = true
	}
	sys := p.c.sys.At(start)
	sys.Agents = p.c.nodes
	site := p.c.siteOf(id, model.Beginning.Handler())
	begun, err := p.call(site, site.itself, func(argument func(any) any) []model.Outcome {
		if sys.Snapshot != nil {
			return []model.Outcome{Resumed(&sys, id)}
		}
		o := model.Fresh(&sys, id)
		if _, starts := sys.Starts[id]; !starts {
			return []model.Outcome{o}
		}
		o.Next.State = argument(o.Next.State)
		started, _ := model.Start(&sys, id, o.Next)
		return []model.Outcome{{Next: started.Next, Sent: append(o.Sent, started.Sent...), Timing: o.Timing.Then(started.Timing)}}
	})
	if err != nil {
		return Outcome{}, err
	}
	return begun[0], nil
}

// Outcomes is Caller.Outcomes. state and body are the originals of local and m.
func (p *Plain) Outcomes(k model.MoveKind, id model.ID, local string, state any, m *Envelope, body any, spent ...model.Budget) ([]Outcome, error) {
	c := p.c
	isLikeCopy := c.single != nil && c.PlainForms == clone.NormalForms // and decoding would lose its constants
	if k.Fault() && k != model.Restart && k.Handler() != "" && !isLikeCopy {
		// Of these faults, only a wipe does not compare disks, and that reads no state. The comparisons tell nil from empty.
		state = c.Local(id, local).State
	}
	var copied any
	if m != nil {
		copied = c.Body(m.Body)
	}
	site := p.c.siteOf(id, k.Handler())
	where := func() Site {
		whole := site
		whole.State = c.formatState(id, local)
		if m != nil {
			whole.Message = c.FormatMessage(*m)
		}
		return whole
	}
	step := func(at model.Site, argument func(any) any) []model.Outcome {
		l := WithState(local, argument(state))
		at.Copy = argument
		if m == nil {
			return k.Outcomes(at, l, model.Message[any]{})
		}
		outcomes := k.Outcomes(at, l, model.Message[any]{From: m.From, To: m.To, Body: argument(body)})
		for i := range outcomes {
			outcomes[i].Move.Body = copied // a move has the same label in all runs
		}
		return outcomes
	}
	at := model.SiteOf(c.sys, id, c.nodes[id-1], spent)
	if c.single != nil && !model.InterruptsRestart(c.single.Label) { // such a move needs the calls of the others
		at.InARow.Restarts, at.InARow.PowerFailures = 0, 0
		at.Needs = func(m model.Move) bool { return m.Label() == c.single.Label }
	}
	withChoices := func(argument func(any) any) []model.Outcome {
		return p.alternatives(k, at, func(at model.Site) []model.Outcome { return step(at, argument) })
	}
	if !k.IsAction() {
		return p.call(site, where, withChoices)
	}
	var all []Outcome
	actions := at.Node.Actions()
	for i := range actions { // separately, because one can append to what the next reads
		if c.single != nil && actions[i].Name != c.single.Action {
			continue
		}
		at.Actions, site.Action = actions[i:i+1], actions[i].Name
		outcomes, err := p.call(site, where, withChoices)
		if err != nil {
			return nil, err
		}
		all = append(all, outcomes...)
	}
	return all, nil
}

// alternatives makes a step once for each way to make its choices. Package model would do that with one argument for all, and return copies.
func (p *Plain) alternatives(k model.MoveKind, at model.Site, step func(model.Site) []model.Outcome) (all []model.Outcome) {
	pool := choice.PoolOf(at.Node)
	if pool == nil || k.Fault() || k.Handler() == "" || k == model.Recover {
		return step(at)
	}
	pool.Each(choice.InOrder, func(agent any, s *choice.Script) bool {
		own := at
		own.Node = agent.(model.Node)
		if k.IsAction() {
			actions := own.Node.Actions()
			same := slices.IndexFunc(actions, func(a model.NodeAction) bool { return a.Name == at.Actions[0].Name })
			own.Actions = actions[same : same+1]
		}
		for _, o := range step(own) {
			o.Move.Choice = s.Text()
			all = append(all, p.detached(at.Self, o))
		}
		return true
	})
	return all
}

// detached returns an outcome that the next alternative cannot change, as by an append to a slice of the agent's configuration.
func (p *Plain) detached(id model.ID, o model.Outcome) model.Outcome {
	_ = p.c.encoder.encodeAll(make([]Outcome, 1), &Site{Agent: id}, []model.Outcome{o}) // it shows new constants to settle; errors come again
	originals := p.originalsOf(o)
	o.Next.State = originals.State
	for i := range o.Sent {
		o.Sent[i].Body = originals.Bodies[i]
	}
	return o
}

// call calls handlers. It does not check that they are pure: an append may change a slice that shares its array, and the results are
// compared with those of the Caller anyway. f must pass each original through argument.
func (p *Plain) call(site Site, where func() Site, f func(argument func(original any) any) []model.Outcome) ([]Outcome, error) {
	c := p.c
	c.ids.WatchOnlyErrors(c.IsBound(site.Agent))
	defer c.ids.WatchOnlyErrors(false)
	equal := func(a, b []Outcome) bool { return slices.EqualFunc(a, b, c.isSame) }
	return settle(c, where, equal, func() ([]Outcome, error) {
		a, err := Within(c, func(w *Watch) (answer, error) {
			return c.callOnce(w, site, where, func() ([]model.Outcome, func() error) { return excusingNilMaps(p, f), nil }, false)
		})
		if a.panic != nil {
			err = a.panic.err()
		}
		outcomes := a.outcomes
		c.Usage.Calls += 1 + c.repeats.Swap(0)
		for i := range outcomes {
			outcomes[i].Originals = p.originalsOf(a.values[i])
			c.Usage.Bytes += int64(2*c.localSize(site.Agent, outcomes[i].Next) + c.sentSize(outcomes[i].Sent))
		}
		return outcomes, withSite(err, where)
	})
}

func (p *Plain) originalsOf(o model.Outcome) *Originals {
	originals := &Originals{State: p.cloner().Exact(o.Next.State)}
	for _, m := range o.Sent {
		originals.Bodies = append(originals.Bodies, p.cloner().Apart(m.Body))
	}
	return originals
}

// ObserverStart is Caller.ObserverStart, and also returns the original.
func (p *Plain) ObserverStart() (memory string, original any, err error) {
	original = p.c.sys.Observer.Start()
	if p.c.sys.Snapshot != nil {
		original = p.c.sys.Snapshot.Memory
	}
	memory, err = p.c.ObserverStart()
	if err != nil {
		return "", nil, err
	}
	return memory, p.cloner().Exact(original), nil
}

// Observe is Caller.Observe, with the originals of the observer's state, of the agent's state and the message before the move, and of its results.
func (p *Plain) Observe(memory string, original any, e Event, before, body any, after *Originals) (next string, nextOriginal any, err error) {
	c := p.c
	if !c.isObserved(e) {
		return memory, original, nil
	}
	where := func() Site {
		return Site{State: canonical.Format(c.Memory(memory)), What: "the observer", Message: c.describe(e)}
	}
	see := func(argument func(any) any) any {
		event := c.event(e)
		event.Before, event.After, event.Move.Body = argument(before), argument(after.State), argument(body)
		for i := range event.Sent {
			event.Sent[i].Body = argument(after.Bodies[i])
		}
		return c.sys.Observer.See(argument(original), event)
	}
	c.Usage.Calls += 2
	c.Usage.Bytes += int64(c.observedSize(memory, e))
	next, err = Within(c, func(w *Watch) (string, error) {
		return settle(c, where, equal[string], func() (string, error) {
			if panicked := w.Call(where, func() { nextOriginal = excusingNilMaps(p, see) }); panicked != nil {
				return "", panicked.err()
			}
			b, err := c.memory.Append(nil, nextOriginal)
			if err != nil {
				return "", &ValueError{where(), fmt.Errorf("the next state: %w", err)}
			}
			return string(b), nil
		})
	})
	if err != nil {
		return "", nil, err
	}
	return next, p.cloner().Exact(nextOriginal), nil
}

// excusingNilMaps calls user code with clones. If that writes to a nil map, it gets empty maps instead, in as few places as it needs.
// So it can still tell the other nil maps from empty ones.
func excusingNilMaps[T any](p *Plain, f func(argument func(original any) any) T) T {
	result, isDone := unlessNilMap(func() T { return f(p.cloner().Exact) })
	if isDone {
		return result
	}
	isFilled := map[clone.Place]bool{}
	filled := func(original any) any {
		return p.cloner().Filled(original, func(at clone.Place) bool {
			if _, isKnown := isFilled[at]; !isKnown {
				isFilled[at] = true
			}
			return isFilled[at]
		})
	}
	result = f(filled)
	if len(isFilled) == 1 {
		return result
	}
	for _, at := range slices.Sorted(maps.Keys(isFilled)) {
		isFilled[at] = false
		p.c.repeats.Add(1)
		if withoutIt, isDone := unlessNilMap(func() T { return f(filled) }); isDone {
			result = withoutIt
		} else {
			isFilled[at] = true
		}
	}
	return result
}

// unlessNilMap returns the result of f. isDone is false if f writes to a nil map.
func unlessNilMap[T any](f func() T) (result T, isDone bool) {
	defer func() {
		if p := recover(); p != nil && !IsWriteToNilMap(fmt.Sprint(p)) {
			panic(p)
		}
	}()
	return f(), true
}

// IsWriteToNilMap reports whether this is the text of a panic. The runtime has no type for it.
func IsWriteToNilMap(panicked string) bool {
	return strings.HasSuffix(panicked, "assignment to entry in nil map")
}
