package canonical

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
)

// Go compares pointers by their addresses, and a copy has another address. errors.Is does so with sentinel errors. An
// encoding cannot contain an address, because the results of two equal calls must be equal. So there are two kinds of pointers.
//
// A constant is a pointer that outlives the calls of user code: io.EOF, the address of a package-level variable, a pointer in
// the configuration of an agent. [Settle] finds it, because two calls with separately decoded arguments both return it, and
// no pointer that a call allocates or receives can be in the result of the other. A constant is decoded as itself, and in a
// search its encoding differs from that of every other pointer. So user code cannot tell the decoded value from the original
// by comparing it with a constant, and values that it can tell apart in this way are different states. A result is used only
// after all its constants are known, so the encoding of a value never changes.
//
// There is one exception. Equal values that the user has allocated separately, such as the first state of each agent, are seldom
// meant as different constants, and to keep them apart would multiply the states and break their symmetry. So those that are discovered
// together, and are no errors, are only suspects, and are encoded like copies. See [Identities.MergeLookAlikes].
//
// Every other pointer is decoded as a copy, which is equal to no other pointer. The original can have been equal to another one,
// but only to one with the same content. So Settle repeats a call with arguments in which all such pointers are equal, and
// reports it if the result changes. See aliased.go.

// Identities contains the constants of a system. A [Codec] uses it after [Codec.With]. It is safe for concurrent use, apart
// from [Settle], [Differs] and [Identities.Hold].
type Identities struct {
	*table
	events     atomic.Int64 // counts the values that were encoded or decoded, and whose copies can behave differently
	onlyErrors atomic.Bool  // see WatchOnlyErrors
	isAliasing atomic.Bool  // aliased is not nil

	isRecording bool // it discovers constants

	// The mutex of the table guards these, because user code that has taken too long can still be running.
	seen    []sighting   // since they were last taken
	aliased *aliasedCall // nil, unless copies are shared
}

// table is what is known about the pointers of a system.
type table struct {
	isMarked  bool // the encodings say which pointers are constants
	hasCopies atomic.Bool
	changes   atomic.Int64

	mu        sync.Mutex
	byAddress map[address][]*constant // several, if user code overwrites what it has returned
	byName    map[name]*constant
	byType    map[reflect.Type][]*constant
	learned   []*constant           // in the order of their discovery
	suspects  map[content][]suspect // pointers that outlive the calls, but are decoded as copies
	demoted   map[address]bool      // can only become suspects
	targets   map[reflect.Type]bool // the types to which copies have pointed
}

// address is a pointer. Its type is that of the target.
type address struct {
	typ reflect.Type
	at  unsafe.Pointer
}

// content is the encoding of a pointer's target.
type content struct {
	typ      reflect.Type
	encoding string
}

// name identifies a constant in an encoding.
type name struct {
	content
	index int // among the constants with this content, in the order of their discovery
}

type constant struct {
	name
	number  int64 // the value of Changes after its discovery
	isError bool
	at      unsafe.Pointer // what decoding gives
	normal  any            // a pointer to a decoded copy, for [Codec.Normalize]

	// A stand-in is a copy that takes the place of a constant which has not been discovered yet. Replacing the
	// numbers in an encoding can name such a constant.
	isStandIn bool
}

type suspect struct {
	at     unsafe.Pointer
	number int64 // as for a constant
}

// sighting is a pointer that was encoded, and is no constant.
type sighting struct {
	codec Codec // of the target
	at    unsafe.Pointer
}

func (s sighting) address() address { return address{s.codec.plan.typ, s.at} }

func (s sighting) target() reflect.Value { return reflect.NewAt(s.codec.plan.typ, s.at).Elem() }

// NewIdentities returns empty Identities for the encodings of one search. These differ from those of the package's comment: a
// constant is the byte 2, what it points to, and its index among the constants with the same content.
func NewIdentities() *Identities { return newIdentities(true) }

// NewStoredIdentities returns empty Identities that change no encoding, for values that are stored or sent to other
// processes. A constant is then recognized by its content. If another pointer is found to have the same content, both are
// decoded as copies, and [Settle] reports it if that makes a difference.
func NewStoredIdentities() *Identities { return newIdentities(false) }

func newIdentities(isMarked bool) *Identities {
	t := &table{
		isMarked: isMarked, byAddress: map[address][]*constant{}, byName: map[name]*constant{}, byType: map[reflect.Type][]*constant{},
		suspects: map[content][]suspect{}, demoted: map[address]bool{}, targets: map[reflect.Type]bool{},
	}
	return &Identities{table: t, isRecording: true}
}

// Fixed returns Identities with the same constants that discover no others. They keep nothing that is encoded with them, and so
// can serve for ever.
func (ids *Identities) Fixed() *Identities { return &Identities{table: ids.table} }

// Fork returns Identities with the same constants, for another goroutine. They must not be used with [Settle]: see [Identities.TakeDoubt].
func (ids *Identities) Fork() *Identities { return &Identities{table: ids.table, isRecording: true} }

// TakeDoubt reports whether a value that was encoded or decoded since its last call would make [Settle] repeat a call.
func (ids *Identities) TakeDoubt() bool {
	if ids.events.Swap(0) == 0 {
		return false
	}
	ids.takeSeen()
	return true
}

// With returns a codec for the same type that keeps the constants of ids. If c is nil, so is the result.
func (c *Codec) With(ids *Identities) *Codec {
	if c == nil {
		return nil
	}
	return &Codec{types: c.types, plan: c.plan, ids: ids}
}

// WatchOnlyErrors sets whether [Settle] ignores the pointers that are no errors. Those that are known as constants remain so.
func (ids *Identities) WatchOnlyErrors(only bool) { ids.onlyErrors.Store(only) }

func (ids *Identities) watches(target *plan) bool { return target.isError || !ids.onlyErrors.Load() }

// Changes returns how often something has been discovered about the constants.
func (ids *Identities) Changes() int64 { return ids.changes.Load() }

// HasConstants reports whether a pointer is known to outlive the calls of user code.
func (ids *Identities) HasConstants() bool { return ids.Changes() > 0 }

// HasCopies reports whether a value has been decoded that can behave unlike its original.
func (ids *Identities) HasCopies() bool { return ids.hasCopies.Load() }

// countCopy records that such a value has been decoded.
func (ids *Identities) countCopy() {
	ids.events.Add(1)
	if !ids.HasCopies() {
		ids.hasCopies.Store(true)
	}
}

// indexOf returns the index of a constant. If the pointer is none, it is recorded, unless isQuiet is set.
func (ids *Identities) indexOf(s sighting, encoding []byte, isQuiet bool) (index int, ok bool) {
	if !ids.isMarked && !ids.isRecording { // nobody needs the answer
		return 0, false
	}
	ids.mu.Lock()
	defer ids.mu.Unlock()
	if c := ids.constantAt(s.address(), encoding); c != nil {
		return c.index, true
	}
	if !isQuiet && ids.isRecording && ids.watches(s.codec.plan) {
		ids.seen = append(ids.seen, s)
		ids.events.Add(1)
	}
	return 0, false
}

func (t *table) constantAt(a address, encoding []byte) *constant {
	if len(t.byAddress) == 0 {
		return nil
	}
	for _, c := range t.byAddress[a] {
		if c.encoding == string(encoding) {
			return c
		}
	}
	return nil
}

// takeSeen returns the recorded pointers, inner ones first, and forgets them.
func (ids *Identities) takeSeen() []sighting {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	seen := ids.seen
	ids.seen = nil
	return seen
}

// inspect encodes the target of a pointer, and records nothing. isNormal is false if a decoded copy has other maps or slices.
func (ids *Identities) inspect(s sighting) (_ content, isNormal, isPlain bool) {
	e := s.codec.types.borrowQuietEncoder(ids)
	defer s.codec.types.returnEncoder(e)
	refused := e.value(s.codec.plan, s.target())
	return content{s.codec.plan.typ, string(e.out)}, !e.isAbnormal, refused == nil
}

// learn records that a pointer outlives the calls of user code, and reports whether that is new. since is the value of
// [Identities.Changes] at the beginning of the call that has returned it.
//
// A constant is decoded as itself, so a handler gets its nil maps and spare capacity. A handler may rely on not getting those,
// because no copy has them. So such a pointer becomes only a suspect, which is decoded as a copy.
//
// That is not possible if an earlier pointer had the same content. A suspect is encoded like any copy, and the results of calls with
// this encoding are known already: their aliased calls did not include the new pointer, and are not repeated. So the late pointer
// becomes a constant, with an encoding of its own.
func (ids *Identities) learn(s sighting, since int64) (isNew bool) {
	target, isNormal, isPlain := ids.inspect(s)
	if !isPlain {
		return false
	}
	var normal any
	if !ids.isMarked {
		normal = s.codec.decodePointer(ids.Fixed(), target.encoding)
	}
	ids.mu.Lock()
	defer ids.mu.Unlock()
	a := s.address()
	isIt := func(known suspect) bool { return known.at == s.at }
	if ids.constantAt(a, []byte(target.encoding)) != nil || slices.ContainsFunc(ids.suspects[target], isIt) {
		return false
	}
	number := ids.changes.Add(1)
	isKept := isNormal || s.codec.plan.isError || ids.wasKnown(target, since)
	if !ids.isMarked {
		if overwritten := ids.byAddress[a]; len(overwritten) > 0 { // a node must not keep it in its state
			ids.demote(overwritten[0].content)
			ids.demoted[a] = true
		}
		ids.demote(target)
		isKept = isKept && len(ids.suspects[target]) == 0
	}
	if !isKept || ids.demoted[a] {
		ids.suspects[target] = append(ids.suspects[target], suspect{s.at, number})
		return true
	}
	n := name{content: target}
	for ids.byName[n] != nil && !ids.byName[n].isStandIn {
		n.index++
	}
	hasStandIn := ids.byName[n] != nil
	c := ids.bind(n, s.at)
	c.isStandIn, c.isError, c.normal = false, s.codec.plan.isError, normal
	if !hasStandIn { // the name of a stand-in is in use already
		c.number = number
		ids.learned = append(ids.learned, c)
	}
	return true
}

// decodePointer returns a pointer to the value of a valid encoding.
func (c *Codec) decodePointer(ids *Identities, encoding string) any {
	v := reflect.New(c.plan.typ)
	d := decoder{types: c.types, ids: ids, root: c.plan.typ, in: []byte(encoding), size: len(encoding), budget: len(encoding)}
	_ = d.top(c.plan, v.Elem()) // it is valid
	return v.Interface()
}

// bind makes decoding give a pointer for a name. Earlier pointers with this name keep it.
func (t *table) bind(n name, at unsafe.Pointer) *constant {
	c := t.byName[n]
	if c == nil {
		c = &constant{name: n, isStandIn: true}
		t.byName[n] = c
		t.byType[n.typ] = append(t.byType[n.typ], c)
	}
	c.at = at
	a := address{n.typ, at}
	t.byAddress[a] = append(t.byAddress[a], c)
	return c
}

// demote turns the constant with a content into a suspect, in a table without marks. It reports whether there was one.
func (t *table) demote(target content) bool {
	c := t.byName[name{content: target}]
	if c == nil {
		return false
	}
	t.remove(c)
	t.suspects[target] = append(t.suspects[target], suspect{c.at, t.changes.Add(1)})
	return true
}

func (t *table) remove(c *constant) {
	isIt := func(other *constant) bool { return other == c }
	a := address{c.typ, c.at}
	delete(t.byName, c.name)
	t.byAddress[a] = slices.DeleteFunc(t.byAddress[a], isIt)
	t.byType[c.typ] = slices.DeleteFunc(t.byType[c.typ], isIt)
}

// demoteFor demotes the constants that have the content of one of some other pointers, and reports whether there were any.
func (ids *Identities) demoteFor(others []sighting) (found bool) {
	for _, s := range others {
		target, _, _ := ids.inspect(s)
		ids.mu.Lock()
		isOther := ids.constantAt(s.address(), []byte(target.encoding)) == nil
		isDemoted := isOther && ids.demote(target)
		found = found || isDemoted
		ids.mu.Unlock()
	}
	return found
}

// MergeLookAlikes looks at the pointers that have been discovered since [Identities.Changes] had a value. If several of them
// have a content that was not known before, and are no errors, they can only become suspects, which have equal encodings. It then
// forgets all these discoveries, and returns true. No encoding that has been made since may be used after that.
func (ids *Identities) MergeLookAlikes(since int64) (found bool) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	var recent []*constant
	for _, c := range slices.Backward(ids.learned) {
		if c.number <= since {
			break
		}
		recent = append(recent, c)
	}
	for _, c := range recent {
		hasLookAlike := ids.byName[name{c.content, 1}] != nil || len(ids.suspects[c.content]) > 0
		if hasLookAlike && !c.isError && !ids.wasKnown(c.content, since) {
			ids.demoted[address{c.typ, c.at}] = true
			found = true
		}
	}
	if !found {
		return false
	}
	for _, c := range recent { // the contents of the others can have their marks
		ids.remove(c)
	}
	ids.learned = ids.learned[:len(ids.learned)-len(recent)]
	return true
}

// wasKnown reports whether a constant or a suspect had a content when [Identities.Changes] had a value.
func (t *table) wasKnown(target content, then int64) bool {
	first, suspects := t.byName[name{content: target}], t.suspects[target]
	wasConstant := first != nil && first.number <= then
	wasSuspect := len(suspects) > 0 && suspects[0].number <= then
	return wasConstant || wasSuspect
}

// resolve returns the pointer that decoding gives for a name, or nil if there is no such constant. copied is the decoded value.
func (ids *Identities) resolve(copied sighting, encoding []byte, index int) unsafe.Pointer {
	ids.mu.Lock()
	c := ids.byName[name{content{copied.codec.plan.typ, string(encoding)}, index}]
	var at unsafe.Pointer
	if c != nil {
		at = c.at
	}
	ids.mu.Unlock()
	if c == nil && !ids.isMarked {
		return nil
	}
	if c != nil && ids.hasContent(sighting{copied.codec, at}, c.content) {
		return at
	}
	// The constant is not known yet, or user code has overwritten it, so the copy takes its place.
	ids.mu.Lock()
	defer ids.mu.Unlock()
	ids.bind(name{content{copied.codec.plan.typ, string(encoding)}, index}, copied.at)
	return copied.at
}

// hasContent reports whether user code has left the target of a pointer as it was.
func (ids *Identities) hasContent(s sighting, want content) bool {
	e := s.codec.types.borrowQuietEncoder(ids)
	defer s.codec.types.returnEncoder(e)
	return e.value(s.codec.plan, s.target()) == nil && string(e.out) == want.encoding
}

// constantLike returns the constant that decoding gives for a pointer to a normalized value, or else the pointer itself.
func (t *table) constantLike(v reflect.Value) reflect.Value {
	typ := v.Type().Elem()
	t.mu.Lock()
	defer t.mu.Unlock()
	pointer := reflect.NewAt(typ, v.UnsafePointer()).Interface()
	for _, c := range t.byType[typ] {
		if reflect.DeepEqual(pointer, c.normal) { // unlike encoding, this does not read all of a large value
			return reflect.NewAt(typ, c.at)
		}
	}
	return v
}

// IsConstant reports whether decoding gives this pointer for some encoding.
func (t *table) IsConstant(v reflect.Value) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.byAddress[address{v.Type().Elem(), v.UnsafePointer()}]) > 0
}

// Hold records that the pointers in a value outlive the calls of user code, as those of a value that the user has made
// in advance do. Without marks, it ignores those whose content is known already. It also ignores a value that is not plain.
func (ids *Identities) Hold(c *Codec, v any) {
	ids.takeSeen()
	since := ids.Changes()
	_, err := c.With(ids).Append(nil, v)
	for _, s := range ids.takeSeen() {
		if err == nil && (ids.isMarked || !ids.hasLookAlike(s)) {
			ids.learn(s, since)
		}
	}
}

// hasLookAlike reports whether a pointer with the same content is known to outlive the calls.
func (ids *Identities) hasLookAlike(s sighting) bool {
	target, _, _ := ids.inspect(s)
	ids.mu.Lock()
	defer ids.mu.Unlock()
	return ids.byName[name{content: target}] != nil || len(ids.suspects[target]) > 0
}
