package canonical

import (
	"reflect"
	"unsafe"
)

// The pointers of a copy can differ from those of its original in two ways that its encoding does not show:
//
//   - Two pointers that were equal, or a pointer and the address of an element of a slice, are no longer equal.
//   - A suspect, which outlives the calls of user code but is not kept as a constant, is no longer equal to its original.
//
// Encoding these differences would make more states of every system that has them, and most systems never look at them. So user
// code is tried with arguments that have the opposite extreme: whatever has the same content is one object, which is a
// suspect if there is one. Each comparison that could have been true with the originals is
// false with the copies, and true in an aliased call. If the results are the same, the comparisons are taken to make no difference. That
// misses only code whose result needs one of them to be true and another to be false.

// aliasedCall is a call of user code whose arguments share all that they can.
type aliasedCall struct {
	sharing
	rounds  int  // how many are needed
	isStale bool // a decoded pointer could be the address of an element that was decoded after it

	difference *Difference // between the arguments and plain copies; the first of the highest kind
}

// sharing contains the objects that an aliased call has decoded.
type sharing struct {
	round    int // the index of the suspect that is taken for each content
	pointers map[content]unsafe.Pointer
	slices   map[content]reflect.Value
}

func newSharing(round int) sharing {
	return sharing{round, map[content]unsafe.Pointer{}, map[content]reflect.Value{}}
}

// A Difference says how the arguments of an aliased call differed from copies. Its text has the cause and the cure.
type Difference struct {
	kind  differenceKind
	value string // formatted
}

type differenceKind int

const (
	shared    differenceKind = iota // two pointers were equal
	suspected                       // a pointer was a suspect
)

func (d *Difference) String() string {
	if d.kind == suspected {
		return "its result depends on the address of " + d.value + ", which states and messages cannot keep: " +
			"compare a name or a number instead, or give each such constant a content of its own, without a nil map"
	}
	return "its result depends on whether two pointers to " + d.value + " are equal, but states and messages are copied by their content: " +
		"compare what they point to, or an ID"
}

func (t *aliasedCall) note(kind differenceKind, v reflect.Value) {
	if t.difference == nil || t.difference.kind < kind {
		t.difference = &Difference{kind, formatter{cuts: true}.format(v, true)}
	}
}

// share returns the pointer that decoding gives for a copy.
func (ids *Identities) share(copied sighting, encoding []byte) unsafe.Pointer {
	target := content{copied.codec.plan.typ, string(encoding)}
	suspect := ids.suspectFor(target)
	isSuspected := suspect != nil && ids.hasContent(sighting{copied.codec, suspect}, target)
	ids.mu.Lock()
	defer ids.mu.Unlock()
	t := ids.aliased
	if t == nil {
		return copied.at
	}
	if !ids.targets[target.typ] { // the slices so far have not been shared
		ids.targets[target.typ], t.isStale = true, true
	}
	if isSuspected {
		t.note(suspected, reflect.NewAt(target.typ, copied.at))
		return suspect
	}
	if at, ok := t.pointers[target]; ok {
		t.note(shared, reflect.NewAt(target.typ, copied.at))
		return at
	}
	t.pointers[target] = copied.at
	return copied.at
}

// mostSuspects limits the rounds of an aliased call. So many equal values are data, such as the entries of a log in a first state.
const mostSuspects = 16

// suspectFor returns the suspect with a content that this round of the aliased call takes, or nil. The last round takes none.
func (ids *Identities) suspectFor(target content) unsafe.Pointer {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	t, suspects := ids.aliased, ids.suspects[target]
	if t == nil {
		return nil
	}
	suspects = suspects[:min(len(suspects), mostSuspects)]
	t.rounds = max(t.rounds, len(suspects)+1)
	if t.round >= len(suspects) {
		return nil
	}
	return suspects[t.round].at
}

// sharesElements reports whether there is an aliased call in which pointers can be the addresses of elements of this type.
func (ids *Identities) sharesElements(elem reflect.Type) bool {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	return ids.aliased != nil && ids.targets[elem]
}

// shareSlice makes v the first slice with its content. Pointers with the content of an element become its address. The encoding of
// element i is from bounds[i] to bounds[i+1].
func (ids *Identities) shareSlice(v reflect.Value, encoding []byte, bounds []int) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	t, whole := ids.aliased, content{v.Type(), string(encoding)}
	if t == nil {
		return
	}
	if first, ok := t.slices[whole]; ok {
		v.Set(first)
		return
	}
	t.slices[whole] = v.Slice(0, v.Len())
	for i := range v.Len() {
		element := content{v.Type().Elem(), whole.encoding[bounds[i]:bounds[i+1]]}
		_, wasPointedTo := t.pointers[element]
		t.isStale = t.isStale || wasPointedTo
		t.pointers[element] = v.Index(i).Addr().UnsafePointer()
	}
}

// shareApart lets the values that are decoded share their parts only with each other, until the result is called.
func (ids *Identities) shareApart() (end func()) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	t := ids.aliased
	if t == nil {
		return func() {}
	}
	outer := t.sharing
	t.sharing = newSharing(mostSuspects) // a round without suspects
	return func() {
		ids.mu.Lock()
		defer ids.mu.Unlock()
		t.sharing = outer
	}
}

// takeStale reports whether the last value must be decoded again.
func (ids *Identities) takeStale() (isStale bool) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	if t := ids.aliased; t != nil {
		isStale, t.isStale = t.isStale, false
	}
	return isStale
}

// try calls f in a round of an aliased call.
func (ids *Identities) try(round int, f func()) *aliasedCall {
	t := &aliasedCall{sharing: newSharing(round), rounds: 1}
	ids.setAliased(t)
	defer ids.setAliased(nil)
	f()
	return t
}

func (ids *Identities) setAliased(t *aliasedCall) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	ids.aliased = t
	ids.isAliasing.Store(t != nil)
}

// An Agreement says how the result of a call compares with that of an earlier one.
type Agreement int

// The agreements.
const (
	Same      Agreement = iota
	Different           // in an aliased call, this can be a Difference
	Failed              // only the later call has panicked
	Abandoned           // there must be no further call
)

// Differs reports how user code can tell copies from their originals, or returns nil. again must repeat a call of that code,
// with arguments that it decodes with ids, and compare the result with that of the first call.
func Differs(ids *Identities, again func() Agreement) *Difference {
	defer ids.takeSeen()
	d, _ := differs(ids, again)
	return d
}

// differs is Differs. It also returns the agreement of the last call, whose pointers are then the only recorded ones.
func differs(ids *Identities, again func() Agreement) (_ *Difference, last Agreement) {
	for round, rounds := 0, 1; round < rounds; round++ {
		ids.takeSeen()
		t := ids.try(round, func() { last = again() })
		rounds = t.rounds
		switch {
		case last == Same:
		case last == Abandoned, t.difference == nil:
			return nil, last
		case last == Failed && t.difference.kind == suspected: // it may write to the clone of a nil map, which a copy never has
		default:
			ids.takeSeen()
			last = again()
			if last != Same { // it is not pure, which is for others to report
				return nil, last
			}
			return t.difference, last
		}
	}
	return nil, last
}

// Settle returns the result of user code whose arguments f decodes, and whose results f encodes, with ids. If none of them has a pointer
// other than known constants, it calls f once. Otherwise it repeats the call, to discover the constants in the result, and
// to find out whether the code can tell copies from their originals. compare is not used unless f is repeated.
func Settle[T any](ids *Identities, f func() T, compare func(first, later T) Agreement) (T, *Difference) {
	since := ids.Changes()
	for {
		before := ids.events.Load()
		result := f()
		if ids.events.Load() == before {
			return result, nil
		}
		if compare(result, result) == Abandoned { // the first call has ended with an error
			return result, nil
		}
		first := ids.takeSeen()
		var later T
		d, last := differs(ids, func() Agreement {
			later = f()
			return compare(result, later)
		})
		if last == Abandoned {
			return later, nil
		}
		second := ids.takeSeen()
		if last != Same || !ids.learnCommon(first, second, since) {
			return result, d
		}
		if ids.isMarked {
			ids.MergeLookAlikes(since)
		}
	}
}

// learnCommon learns the pointers that two calls have both returned, and reports whether the encodings or their meaning have changed.
func (ids *Identities) learnCommon(first, second []sighting, since int64) (isChanged bool) {
	inSecond := make(map[address]bool, len(second))
	for _, s := range second {
		inSecond[s.address()] = true
	}
	for _, s := range first {
		if inSecond[s.address()] && ids.learn(s, since) {
			isChanged = true
		}
	}
	if isChanged {
		return true
	}
	// Once a constant is known, no argument is a copy of it. So a pointer with its content has been made by the call.
	return !ids.isMarked && ids.HasConstants() && ids.demoteFor(first)
}
