package canonical

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"unsafe"
)

// decoder decodes one value. The values passed to its methods are zero, and can be set without
// restriction.
type decoder struct {
	types *Types
	ids   *Identities // can be nil
	root  reflect.Type
	in    []byte // the remaining bytes
	size  int    // the total number of bytes
	// budget limits the allocated memory. Before an object is allocated, the minimum size of its
	// encoding is subtracted. For a valid encoding, the budget always suffices. So invalid lengths
	// cannot make the decoder allocate more than a fixed amount for each byte.
	budget int
	depth  int
	inKey  bool  // inside a map key, where the values of interfaces must also be valid keys
	err    error // the first error; after it, no values are decoded

	isAliasing bool // of ids
	isKept     bool // the bytes never change and stay in memory anyway, so strings can share them
}

// fail records the error for invalid bytes, if it is the first.
func (d *decoder) fail(format string, args ...any) {
	if d.err == nil {
		what := fmt.Sprintf(format, args...)
		d.err = fmt.Errorf("cannot decode %s: at byte %d of %d, %s", rootName(d.root), d.size-len(d.in), d.size, what)
	}
}

func (d *decoder) top(p *plan, v reflect.Value) error {
	if d.claim(1, p.least) {
		d.value(p, v)
	}
	if len(d.in) > 0 {
		d.fail("there is data after the end")
	}
	return d.err
}

// claim subtracts the minimum size of n objects from the budget. It returns false if this fails.
func (d *decoder) claim(n, least int) bool {
	if least == 0 {
		return true // they use no memory either
	}
	if n > d.budget/least {
		d.fail("unexpected end")
		return false
	}
	d.budget -= n * least
	return true
}

func (d *decoder) enter() bool {
	if d.depth == maxDepth {
		d.fail("the value is nested more than %d deep", maxDepth)
		return false
	}
	d.depth++
	return true
}

func (d *decoder) leave() { d.depth-- }

func (d *decoder) value(p *plan, v reflect.Value) {
	if d.err != nil {
		return
	}
	if p.parts != nil {
		d.scalars(p.parts, addressOf(v))
		return
	}
	switch p.kind {
	case reflect.Struct:
		d.fields(p, v)
	case reflect.Array:
		d.elements(p, v, p.count)
	case reflect.Slice:
		d.slice(p, v)
	case reflect.Map:
		d.mapping(p, v)
	case reflect.Pointer:
		d.pointer(p, v)
	case reflect.Interface:
		d.interfaceValue(p, v)
	case reflect.Float32, reflect.Float64:
		v.SetFloat(d.float(p.kind == reflect.Float32))
	case reflect.Complex64, reflect.Complex128:
		re := d.float(p.kind == reflect.Complex64)
		v.SetComplex(complex(re, d.float(p.kind == reflect.Complex64)))
	default:
		panic("canonical: a plan for " + p.typ.String())
	}
}

func (d *decoder) string() string {
	b := d.take(d.length())
	if d.isKept && len(b) > 0 {
		return unsafe.String(&b[0], len(b))
	}
	return string(b)
}

func (d *decoder) pointer(p *plan, v reflect.Value) {
	isMarked := d.ids != nil && d.ids.isMarked && len(d.in) > 0 && d.in[0] == toConstant
	if isMarked {
		d.byte()
	} else if !d.flag() {
		return
	}
	if !d.claim(1, p.elem.least) || !d.enter() {
		return
	}
	defer d.leave()
	v.Set(reflect.New(p.elem.typ))
	before := d.in
	d.value(p.elem, v.Elem())
	if d.ids == nil || d.err != nil {
		return
	}
	encoding := before[:len(before)-len(d.in)]
	copied := sighting{Codec{types: d.types, plan: p.elem}, v.UnsafePointer()}
	var at unsafe.Pointer
	switch {
	case isMarked:
		at = d.ids.resolve(copied, encoding, d.length())
	case !d.ids.isMarked && d.ids.HasConstants():
		at = d.ids.resolve(copied, encoding, 0)
	}
	if at == nil && d.ids.watches(p.elem) {
		d.ids.countCopy()
		if d.isAliasing {
			at = d.ids.share(copied, encoding)
		}
	}
	if at != nil {
		v.Set(reflect.NewAt(p.elem.typ, at))
	}
}

func (d *decoder) fields(p *plan, v reflect.Value) {
	if p.typ == instantType {
		d.instant(v)
		return
	}
	for _, s := range p.segments {
		if s.field == nil {
			d.scalars(s.scalars, addressOf(v))
		} else {
			d.value(s.field.plan, s.field.of(v))
		}
	}
	if p.pad && d.byte() != 0 {
		d.fail("an empty struct is not 0")
	}
}

func (d *decoder) elements(p *plan, v reflect.Value, n int) {
	if p.elem.least == 0 {
		return // there can be 2^60 of them, but there is nothing to read
	}
	if p.bytes {
		copy(v.Bytes(), d.take(n))
		return
	}
	for i := range n {
		d.value(p.elem, v.Index(i))
	}
}

func (d *decoder) slice(p *plan, v reflect.Value) {
	n := d.length()
	if n == 0 || !d.claim(n, p.elem.least) {
		return
	}
	if p.elem.least > 0 && !p.bytes { // others are not counted as a level by the encoder either
		if !d.enter() {
			return
		}
		defer d.leave()
	}
	v.Grow(n) // unlike MakeSlice, it allocates no header
	v.SetCap(n)
	v.SetLen(n)
	if d.isAliasing && p.elem.least > 0 && d.ids.sharesElements(p.elem.typ) {
		d.sharedElements(p, v)
		return
	}
	d.elements(p, v, n)
}

// sharedElements decodes the elements of a slice to which pointers can point.
func (d *decoder) sharedElements(p *plan, v reflect.Value) {
	before, bounds := d.in, []int{0}
	for i := range v.Len() {
		d.value(p.elem, v.Index(i))
		bounds = append(bounds, len(before)-len(d.in))
	}
	if d.err == nil {
		d.ids.shareSlice(v, before[:len(before)-len(d.in)], bounds)
	}
}

func (d *decoder) interfaceValue(face *plan, v reflect.Value) {
	tag := d.take(d.length())
	if len(tag) == 0 {
		return
	}
	dynamic := d.types.dynamic.Load().byTag[string(tag)]
	if dynamic == nil {
		d.fail("an interface holds a %.200q, a type that is not known here: register the types that interfaces may hold", tag)
		return
	}
	switch p := dynamic.plan; {
	case !dynamic.implements(face):
		d.fail("%s cannot be in an interface %s", article(baseName(p.typ)), baseName(v.Type()))
	case d.inKey && (!p.typ.Comparable() || refuseKey(p.typ) != nil):
		d.fail("%s cannot be a map key", article(baseName(p.typ)))
	case d.claim(1, p.least) && d.enter():
		defer d.leave()
		concrete := reflect.New(p.typ).Elem()
		d.value(p, concrete)
		if face.typ.NumMethod() == 0 {
			*(*any)(addressOf(v)) = p.box(concrete)
		} else {
			v.Set(concrete)
		}
	}
}

// take returns the next n bytes, without copying them, or nil if there are fewer.
func (d *decoder) take(n int) []byte {
	if n > len(d.in) {
		d.fail("unexpected end")
		return nil
	}
	b := d.in[:n:n]
	d.in = d.in[n:]
	return b
}

func (d *decoder) byte() byte {
	if b := d.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (d *decoder) length() int {
	n := d.uvarint()
	if uint64(int(n)) != n || int(n) < 0 {
		d.fail("a length is too large")
		return 0
	}
	return int(n)
}

func (d *decoder) uvarint() uint64 {
	if len(d.in) > 0 && d.in[0] < 0x80 {
		x := d.in[0]
		d.in = d.in[1:]
		return uint64(x)
	}
	x, n := binary.Uvarint(d.in)
	switch {
	case n <= 0:
		d.fail("a number is truncated or too large")
		return 0
	case n > 1 && d.in[n-1] == 0:
		d.fail("a number is not in its shortest encoding")
		return 0
	}
	d.in = d.in[n:]
	return x
}

// varint reads a number in zigzag encoding, the inverse of binary.AppendVarint.
func (d *decoder) varint() int64 {
	u := d.uvarint()
	return int64(u>>1) ^ -int64(u&1)
}

func (d *decoder) flag() bool {
	b := d.byte()
	if b > 1 {
		d.fail("a byte is neither 0 nor 1")
	}
	return b == 1
}

func (d *decoder) float(single bool) (f float64) {
	if single {
		if b := d.take(4); b != nil {
			f = float64(math.Float32frombits(binary.BigEndian.Uint32(b)))
		}
	} else if b := d.take(8); b != nil {
		f = math.Float64frombits(binary.BigEndian.Uint64(b))
	}
	isNegativeZero := f == 0 && math.Signbit(f)
	if f != f || isNegativeZero {
		d.fail("a number is NaN or -0")
	}
	return f
}

func (d *decoder) mapping(p *plan, v reflect.Value) {
	if p.goMap != nil {
		d.sharedMap(p, v)
		return
	}
	n := d.length()
	if n == 0 {
		v.Set(reflect.MakeMap(p.typ))
		return
	}
	if n > 1 && p.key.least == 0 {
		d.fail("a map has more entries than its key has values")
		return
	}
	if !d.claim(n, p.key.least+p.elem.least) || !d.enter() {
		return
	}
	defer d.leave()
	if d.intMap(p, v, n) {
		return
	}
	v.Set(reflect.MakeMapWithSize(p.typ, n))
	// Maps copy their entries, so these variables can be reused.
	key, elem := reflect.New(p.key.typ).Elem(), reflect.New(p.elem.typ).Elem()
	var last []byte
	for i := range n {
		key.SetZero()
		elem.SetZero()
		before := d.in
		d.inKey = true
		d.value(p.key, key)
		d.inKey = false
		last = d.checkOrder(last, before, i)
		if d.value(p.elem, elem); d.err != nil {
			return
		}
		v.SetMapIndex(key, elem)
	}
}

// checkOrder returns the encoding of key i of a map, which has been read since the remaining bytes were before. last is that of the previous key.
func (d *decoder) checkOrder(last, before []byte, i int) (encoded []byte) {
	encoded = before[:len(before)-len(d.in)]
	// Each map has only one encoding, so its keys must be sorted.
	if i > 0 && bytes.Compare(last, encoded) >= 0 {
		d.fail("the keys of a map are not in order")
	}
	return encoded
}
