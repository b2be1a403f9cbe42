package live

import (
	"encoding/binary"
	"math/rand"
)

// If Adapter.New seeds the shared generator of math/rand, every replay draws the same numbers. The generator is then a part of each
// object, as if it were one of its fields: two objects with equal content, but at different positions of its sequence, can
// have different futures. So the position belongs to the identity. The next number of the sequence stands for it.

// sharedGeneratorName is the name of the generator in Adapter.Ignore.
const sharedGeneratorName = "math/rand"

// sharedGenerator is what is known about the use of that generator.
type sharedGenerator struct {
	isIgnored bool
	isTested  bool // isSeeded is known
	isSeeded  bool
}

// position identifies the position of the shared generator after a history.
type position struct {
	first uint64 // the next number after Adapter.New
	next  uint64
}

// testSeeding finds out whether the creation of an object seeds the shared generator.
func (n *Nodes[N, M]) testSeeding(creation input) {
	if n.generator.isTested {
		return
	}
	var draws [2]uint64
	for i := range draws {
		n.build(&entry[N]{input: creation})
		draws[i] = rand.Uint64()
	}
	n.generator.isTested, n.generator.isSeeded = true, draws[0] == draws[1]
}

// positionAfter returns the position after the step that has just been made from an entry, which is nil for a new object.
func (n *Nodes[N, M]) positionAfter(e *entry[N]) position {
	if !n.generator.isSeeded {
		return position{}
	}
	next := rand.Uint64()
	if e == nil {
		return position{next, next}
	}
	return position{e.position.first, next}
}

// toggle adds a position to the digest of an object, or removes it from an identity. It changes nothing unless a step has drawn a number.
func (g sharedGenerator) toggle(id [16]byte, p position) [16]byte {
	if !g.isIgnored {
		binary.LittleEndian.PutUint64(id[:], binary.LittleEndian.Uint64(id[:])^p.first^p.next)
	}
	return id
}

// digestOf returns the digest of an entry's object.
func (n *Nodes[N, M]) digestOf(e *entry[N]) [16]byte {
	return n.generator.toggle(e.state.ID, e.position)
}

const differentDrawsAdvice = `They get different random numbers from math/rand. If Ignore names "math/rand", remove it there; otherwise, give all objects the same seed.
If that is not the cause, it is one of the ignored fields that differed before the step.`

const disturbedGeneratorAdvice = `The random numbers of math/rand were drawn differently. Its generator is shared by the whole process: do not run this test in parallel with others that use it.`
