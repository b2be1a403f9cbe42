package live

// Writes counts the writes to disk in a step, so that caulk can try a crash or a power failure between two of them.
// Make it a field of the object's storage, and call Done after each write. It has an effect only if
// Adapter.Writes is set.
type Writes struct{ done, last writeCount }

// writeCount is no part of the identity of an object.
type writeCount int

const writeCountName = "live.writeCount"

// Done reports that a write is complete. If the object crashes at this point, Done does not return. It
// must be called from the goroutine that runs the step.
func (w *Writes) Done() {
	w.done++
	if w.done == w.last {
		panic(crash{})
	}
}

type crash struct{}

// apply applies an input to an object that is not shared, and returns the resulting object. If the step
// crashes between two writes, it returns the object as it was at that moment.
func (n *Nodes[N, M]) apply(object *N, in input, send Send[M]) (next *N) {
	if n.adapter.Writes == nil || in.cause < restarts {
		return n.dispatch(object, in, send)
	}
	if in.cause == restarts {
		next, n.writes = countWrites(n.adapter.Writes, object, func() *N { return n.dispatch(object, in, send) })
		return next
	}
	next = object
	w := n.adapter.Writes(object)
	*w = Writes{last: writeCount(in.writes)}
	defer func() {
		n.writes = int(w.done)
		*w = Writes{}
		if in.writes > 0 {
			if r := recover(); r != nil && r != any(crash{}) {
				panic(r)
			}
		}
	}()
	return n.dispatch(object, in, send)
}

// countWrites calls restart, and counts its writes. The new object can have the old counter, or another.
func countWrites[N any](counter func(*N) *Writes, old *N, restart func() *N) (object *N, writes int) {
	before := counter(old)
	*before = Writes{}
	object = restart()
	if after := counter(object); after != before {
		return object, int(before.done + after.done)
	}
	return object, int(before.done)
}

// WritesInRestart implements model.Node. As in a step, the last write counts only if power can fail.
func (a node[N, M]) WritesInRestart(kept, after any) bool {
	a.nodes.running.Lock()
	defer a.nodes.running.Unlock()
	writes := a.nodes.steps[[2]State[N]{kept.(State[N]), after.(State[N])}].writes
	return writes > 1 || writes == 1 && a.Buffers()
}

// written is a step, with the number of its writes.
type written struct {
	input  input
	writes int
}

// Writes implements model.Node. It repeats the last step between the two states, with a crash after each
// write except the last. If power can fail, the last counts too, because a sync can follow it.
func (a node[N, M]) Writes(before, after any) (disks []any) {
	b := before.(State[N])
	a.nodes.running.Lock()
	step := a.nodes.steps[[2]State[N]{b, after.(State[N])}]
	a.nodes.running.Unlock()
	for step.input.writes = 1; step.input.writes <= step.writes; step.input.writes++ {
		isLast := step.input.writes == step.writes
		if isLast && !a.Buffers() {
			break
		}
		disk, _ := a.nodes.step(b, step.input)
		if !isLast || disk != after {
			disks = append(disks, disk)
		}
	}
	return disks
}
