package packed

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// deliver applies a move to the network of the next state. at is the index of its message in
// x.list.net.
func (x *Expander[K]) deliver(made *Made[K], at int) (ok bool) {
	r, next, tr := x.r, &made.Next, made.Transition
	changes := tr.Fate != model.Stays || len(tr.Sent) > 0
	switch {
	case r.Sparse():
		return !changes && r.dead == nil || x.deliverListed(made, at)
	case !changes:
		return true
	case r.fifo:
		return r.deliverQueued(made)
	}
	switch tr.Fate {
	case model.Leaves, model.LeavesEnds:
		r.Take(next, uint32(made.Message))
	case model.Doubles:
		if !r.Add(next, uint32(made.Message)) {
			return false
		}
	}
	if tr.Fate >= model.Breaks {
		*next = stateset.AndNot(next, &r.agents[made.Agent].own)
	}
	for _, m := range tr.Sent {
		if int(m) >= r.Messages || !r.Add(next, m) {
			return false
		}
	}
	return true
}

// deliverListed is deliver for sparse layouts. In the reduced system, it also removes the dead
// messages.
func (x *Expander[K]) deliverListed(made *Made[K], at int) (ok bool) {
	r, l, next, tr := x.r, &x.list, &made.Next, made.Transition
	l.sent = append(l.sent[:0], tr.Sent...)
	if !tr.Fate.Takes() {
		at = -1
	}
	if tr.Fate == model.Doubles {
		l.sent = append(l.sent, uint32(made.Message))
	}
	if len(l.sent) > 1 {
		if slices.Sort(l.sent); !r.bag {
			l.sent = slices.Compact(l.sent)
		}
	}
	net := l.net
	if tr.Fate >= model.Breaks {
		net = nil
		for i, m := range l.net {
			if e := &r.sys.Messages[m]; i != at && !r.sys.Loses(made.Agent, made.Message, tr, e.From, e.To) {
				net = append(net, m)
			}
		}
		at = -1
		var awake K
		made.sleep = awake // its moves are identified by indexes in l.net
	}
	asleep := l.merge(net, at, made.sleep[0], r.bag)
	if r.dead != nil {
		x.removeDead(made)
	}
	for i := 0; i < len(*next); i++ {
		(*next)[i] &^= r.MessageBits[i]
	}
	listed := uint64(1)<<r.named - 1
	made.sleep[0] = made.sleep[0]&^listed | asleep&listed
	if n := len(l.after); n > 0 && int(l.after[n-1]) >= r.Messages {
		return false
	}
	return stateset.List(r.Layout, next, l.after)
}

// merge sets l.after to the messages of net and l.sent, which are both sorted, except the message at
// index at (-1: none). If copies is false, no message is repeated. Bit i of asleep belongs to
// net[i]; merge returns the bits in the order of l.after.
func (l *lister[K]) merge(net []uint32, at int, asleep uint64, copies bool) (moved uint64) {
	after, sent := l.after[:0], l.sent
	for i, m := range net {
		if i == at {
			continue
		}
		for len(sent) > 0 && sent[0] < m {
			after, sent = append(after, sent[0]), sent[1:]
		}
		if !copies && len(sent) > 0 && sent[0] == m {
			sent = sent[1:]
		}
		moved |= asleep >> i & 1 << len(after)
		after = append(after, m)
	}
	l.after = append(after, sent...)
	return moved
}

// removeDead removes from l.after the messages that are dead before or after a move, as the masks do.
func (x *Expander[K]) removeDead(made *Made[K]) {
	r, l := x.r, &x.list
	next := r.dead.Dead(made.Agent, made.Transition.Next)
	kept := l.after[:0]
	for _, m := range l.after {
		a, rank := int(r.sys.Receivers[m]), r.sys.Messages[m].Rank
		if !l.dead[a].Has(rank) && (a != made.Agent || !next.Has(rank)) {
			kept = append(kept, m)
		}
	}
	l.after = kept
}

// deliverQueued is deliver for ordered networks. It returns false if the new content of a queue is
// unknown.
func (r *Relation[K]) deliverQueued(made *Made[K]) (ok bool) {
	next, a, message, tr := &made.Next, made.Agent, made.Message, made.Transition
	if tr.Fate.Takes() {
		q := r.sys.Messages[message].Queue
		f := r.Extra[r.sys.QueuesAt()+q]
		stateset.Put(next, f, r.sys.Queues[q].Contents[stateset.Get(next, f)].Rest)
	}
	if tr.Fate >= model.Breaks {
		var awake K
		made.sleep = awake // the move does not commute with those of others
		for i, f := range r.Extra[r.sys.QueuesAt():] {
			if q := &r.sys.Queues[i]; r.sys.Loses(a, message, tr, q.From, q.To) {
				stateset.Put(next, f, 0)
			}
		}
	}
	for _, m := range tr.Sent {
		if !r.push(next, m) {
			return false
		}
	}
	return true
}

// push appends a message to its queue.
func (r *Relation[K]) push(next *K, m uint32) (ok bool) {
	q := r.sys.Messages[m].Queue
	i := r.sys.QueuesAt() + q
	if i >= len(r.Extra) {
		return false
	}
	f := r.Extra[i]
	n, known := r.sys.Queues[q].Pushed(stateset.Get(next, f), m)
	if !known || uint64(n) > f.Max {
		return false
	}
	stateset.Put(next, f, n)
	return true
}
