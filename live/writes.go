package live

import "github.com/caulk-go/caulk/internal/agent/engine"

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
	next = object
	w := n.adapter.Writes(object)
	*w = Writes{last: writeCount(in.writes)}
	defer func() {
		n.writes = count{done: int(w.done)}
		if own := n.adapter.Writes(next); own != w { // Restart has made another counter
			n.writes.elsewhere = int(own.done)
		}
		*w = Writes{}
		if in.writes > 0 {
			if r := recover(); r != nil && r != any(crash{}) {
				panic(r)
			}
		}
	}()
	return n.dispatch(object, in, send)
}

// written is a step, with the number of its writes.
type written struct {
	input  input
	writes count
}

// count contains the writes of a step.
type count struct {
	done      int
	elsewhere int // those that a new object has counted; a crash there would leave no object
}

// Writes implements model.Node. It repeats the last step between the two states, with a crash after each
// write except the last. If power can fail, the last counts too, because a sync can follow it.
func (a node[N, M]) Writes(before, after any) (disks []any) {
	b := before.(State[N])
	a.nodes.running.Lock()
	step := a.nodes.steps[[2]State[N]{b, after.(State[N])}]
	a.nodes.running.Unlock()
	if all := step.writes.done + step.writes.elsewhere; step.writes.elsewhere > 0 && (all > 1 || a.Buffers()) {
		panic(engine.Misuse("Adapter.Restart writes to a copy of the storage, so caulk cannot try a second fault between these writes: " +
			"let the new object keep the pointer to the storage that has the live.Writes"))
	}
	for step.input.writes = 1; step.input.writes <= step.writes.done; step.input.writes++ {
		isLast := step.input.writes == step.writes.done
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
