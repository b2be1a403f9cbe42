package packed

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// This file applies the rules of local.Environment to packed states.

// surroundings contains buffers for the moves of a state in an environment.
type surroundings struct {
	slots, next []uint32 // of the state, and of a successor
	global      []local.Move
	sent        []uint32
	effect      local.Effect // of the current move, without the messages that a cut loses
	transition  local.Transition
	state       global.State
}

// listInEnvironment is listMoves for a system with an environment. The deliveries come first, because they
// decide whether timers can expire.
func (x *Expander[K]) listInEnvironment(k *K, f func(*Made[K])) (ok bool) {
	r, s := x.r, &x.around
	s.slots = s.slots[:0]
	for _, field := range slotFields(r) {
		s.slots = append(s.slots, stateset.Get(k, field))
	}
	busy, ok := x.listUnsevered(k, f)
	if !ok {
		return false
	}
	exhausted := local.Needs(0)
	for budget := range r.sys.Budgets {
		if !r.affords(k, 1<<budget) {
			exhausted |= 1 << budget
		}
	}
	for a := range r.agents {
		known := &r.sys.Agents[a].States[stateset.Get(k, r.agents[a].Field)]
		unmet := r.sys.Env.Unmet(exhausted, s.slots, a, busy)
		if !known.OwnKnown || known.Omitted&^unmet != 0 {
			return false
		}
		for i := range known.Own {
			if known.Own[i].Needs&unmet == 0 && !x.makeListed(k, a, -1, -1, &known.Own[i], f) {
				return false
			}
		}
	}
	s.global = r.sys.Env.AppendMoves(s.global[:0], s.slots, busy)
	for _, m := range s.global {
		if !r.affords(k, m.Spends) {
			continue
		}
		tr := new(m.Transition) // f can keep it
		tr.Next = stateset.Get(k, r.agents[m.Agent].Field)
		if !x.makeListed(k, m.Agent, -1, -1, tr, f) {
			return false
		}
	}
	return true
}

// listUnsevered makes the moves with the messages whose links are up. busy reports whether a delivery leads to
// another state.
func (x *Expander[K]) listUnsevered(k *K, f func(*Made[K])) (busy, ok bool) {
	r, l := x.r, &x.list
	noting := func(m *Made[K]) {
		busy = busy || m.Arrives() && m.Leaves
		f(m)
	}
	l.net = r.deliverable(k, l.net[:0])
	if r.dead != nil {
		x.findDead(k)
	}
	for i, m := range l.net {
		if i > 0 && l.net[i-1] == m || x.isSevered(m) {
			continue
		}
		a := int(r.sys.Receivers[m])
		moves, known := r.sys.Known(a, stateset.Get(k, r.agents[a].Field), m)
		if !known || !x.makeNamed(k, a, int(m), i, -1, moves, noting) {
			return false, false
		}
	}
	return busy, true
}

// deliverInEnvironment is deliver for a system with an environment. It also changes the slots.
func (x *Expander[K]) deliverInEnvironment(k *K, made *Made[K], at int) (ok bool) {
	r, s, tr := x.r, &x.around, made.Transition
	if r.sys.Env.Loses && slices.ContainsFunc(tr.Sent, x.isSevered) {
		s.sent = slices.DeleteFunc(append(s.sent[:0], tr.Sent...), x.isSevered)
		s.effect, s.transition = *tr.Effect, *tr
		s.effect.Sent, s.transition.Effect = s.sent, &s.effect
		made.Transition = &s.transition
	}
	ok = x.deliver(k, made, at)
	made.Transition = tr
	if !ok {
		return false
	}
	s.next = append(s.next[:0], s.slots...)
	r.sys.Env.Apply(s.next, made.Agent, tr.Effect)
	for i, field := range slotFields(r) {
		stateset.Put(&made.Next, field, s.next[i])
	}
	if tr.Kind == model.Partition && r.sys.Env.Loses {
		r.Codec.Unpack(&made.Next, &s.state)
		global.EnvironmentOf(r.sys).LoseSevered(&s.state)
		made.Next, ok = r.Codec.Pack(s.state)
	}
	return ok
}

// isSevered reports whether the link of a message is cut in the current state.
func (x *Expander[K]) isSevered(m uint32) bool {
	e := &x.r.sys.Messages[m]
	return x.r.sys.Env.Severs(x.around.slots, e.From, e.To)
}

// slotFields returns the fields of the slots.
func slotFields[K stateset.Words](r *Relation[K]) []stateset.Field {
	return r.Codec.Extra[len(r.sys.Budgets):r.sys.ObserverAt()]
}
