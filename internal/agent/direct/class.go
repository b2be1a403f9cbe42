package direct

import (
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// class is the number of a set of similar moves. Its moves have the same kind and type of agent, take and send the
// same kinds of messages, and have the same normal.Outline.Order. No ID and no number of a term is part of it, so a
// system has few classes, however large it is.
//
// With few classes, the archive is small, and walks soon get deep. Once they have exhausted it, the classes of later
// moves also say which fields change; see refine.
type class uint16

// noClass is that of a move that neither changes the state of its agent nor sends anything.
const noClass class = 0

// mostClasses limits the table of the archive. Later sets of moves share the numbers of the first ones.
const mostClasses = 1024

// classes contains the numbers that are in use, by the hashes of their sets.
type classes map[uint64]class

// classOf returns the class of a move from the present state of its agent. It must run as user code, because it
// calls the methods of messages.
func (w *Walker) classOf(o *normalOutcome) class {
	if !o.isChange && len(o.Sent) == 0 {
		return noClass
	}
	w.kinds = w.kinds[:0]
	for _, m := range o.Sent {
		w.kinds = append(w.kinds, model.MessageKind(m.Body))
	}
	slices.Sort(w.kinds)
	kinds := mixText(0, model.MessageKind(o.Move.Body))
	for _, sent := range slices.Compact(w.kinds) {
		kinds = mixText(kinds, sent)
	}
	id := o.Move.To
	outline := w.copier.Outline(o.Next.State, w.decoded(w.now.locals[id-1].state), o.Move.Body, reflect.TypeFor[model.ID]())
	hash := mix(w.roles[id-1], uint64(o.Move.Kind), kinds, outline.Order)
	if w.isRefined {
		hash = mix(hash, outline.Fields, outline.Inner)
	}
	if w.classes[hash] == noClass {
		w.classes[hash] = class(1 + len(w.classes)%mostClasses)
	}
	return w.classes[hash]
}

// refine makes the classes finer. The memo has results with the coarse ones, and must not change the walks.
func (w *Walker) refine() {
	w.isRefined = true
	w.memo.calls = table[result]{}
}
