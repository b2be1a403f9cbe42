package canonical

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"reflect"
	"slices"
)

// AppendReplaced appends an encoding in which each number of type t is replaced by the result of f, also in
// unexported fields, interfaces and the keys of maps. The kind of t must be int, and the encoding must come from
// [Codec.Append].
//
// A field with the tag `caulk:"sorted"` is a slice in ascending order of the first such number in each element. It
// is sorted again, and elements with the same number keep their order. ok is false if it was not sorted.
//
// If f is injective, the result is the encoding of the value with the new numbers. Otherwise a map can have equal
// keys, and the result is only good for comparing: it does not depend on the order that the keys had.
func (c *Codec) AppendReplaced(dst []byte, encoding string, t reflect.Type, f func(int) int) (_ []byte, ok bool) {
	r := replacer{types: c.types, typ: t, f: f, in: encoding, out: dst}
	r.value(c.plan)
	return r.out, !r.unsorted
}

// Unmarked returns an encoding as it would be without [Identities].
func (c *Codec) Unmarked(encoding string) string {
	if c.ids == nil || !c.ids.HasConstants() {
		return encoding
	}
	r := replacer{types: c.types, in: encoding, keepsOrder: true, dropsMarks: true}
	r.value(c.plan)
	return string(r.out)
}

// replacer copies an encoding without decoding it.
type replacer struct {
	types *Types
	typ   reflect.Type
	f     func(int) int
	in    string // the remaining bytes
	out   []byte

	keepsOrder bool // of sorted fields
	dropsMarks bool // of constants
	isNeutral  bool // see Codec.Neutral

	replaced []int // the old numbers so far, except those in maps and sorted slices, whose order can change
	unsorted bool
}

// span is a part of the output.
type span struct {
	from, to int
	rank     int // decides its place before its bytes do
}

func (r *replacer) value(p *plan) {
	switch p.kind {
	case reflect.Bool, reflect.Int8, reflect.Uint8:
		r.copy(1)
	case reflect.Float32, reflect.Float64, reflect.Complex64, reflect.Complex128:
		r.copy(p.least)
	case reflect.String:
		r.copy(r.copyNumber())
	case reflect.Struct:
		r.fields(p)
	case reflect.Array:
		r.elements(p.elem, p.count)
	case reflect.Slice:
		r.elements(p.elem, r.copyNumber())
	case reflect.Map:
		r.mapping(p, r.copyNumber())
	case reflect.Pointer:
		r.pointer(p)
	case reflect.Interface:
		r.interfaceValue()
	default:
		r.integer(p)
	}
}

func (r *replacer) interfaceValue() {
	start := len(r.out)
	tag := r.copy(r.copyNumber())
	if tag == "" {
		return
	}
	d := r.types.dynamic.Load().byTag[tag]
	if r.isNeutral {
		r.out = binary.AppendUvarint(r.out[:start], uint64(len(d.neutral)))
		r.out = append(r.out, d.neutral...)
	}
	r.value(d.plan)
}

func (r *replacer) pointer(p *plan) {
	start := len(r.out)
	flag := r.copyNumber()
	r.elements(p.elem, min(flag, 1))
	if flag != toConstant {
		return
	}
	end := len(r.out)
	r.copyNumber()
	if r.dropsMarks {
		r.out[start], r.out = toCopy, r.out[:end]
	}
}

func (r *replacer) integer(p *plan) {
	start := len(r.out)
	r.copyNumber()
	if p.typ == r.typ {
		n, _ := binary.Varint(r.out[start:])
		r.out = binary.AppendVarint(r.out[:start], int64(r.f(int(n))))
		r.replaced = append(r.replaced, int(n))
	}
}

func (r *replacer) fields(p *plan) {
	switch {
	case p.typ == instantType:
		r.copyNumber()
		r.copyNumber()
	case p.pad:
		r.copy(1)
	default:
		for i := range p.fields {
			if f := &p.fields[i]; f.sorted && !r.keepsOrder {
				r.sorted(f.plan.elem, r.copyNumber())
			} else {
				r.value(f.plan)
			}
		}
	}
}

func (r *replacer) elements(elem *plan, n int) {
	for i := 0; i < n && elem.least > 0; i++ {
		r.value(elem)
	}
}

// mapping sorts whole entries. No key is a prefix of another, so this is the order of the keys.
func (r *replacer) mapping(p *plan, n int) {
	entries, outside := make([]span, 0, 16), len(r.replaced)
	for range n {
		from := len(r.out)
		r.value(p.key)
		r.value(p.elem)
		entries = append(entries, span{from: from, to: len(r.out)})
	}
	r.replaced = r.replaced[:outside]
	r.sort(entries)
}

// sorted sorts the runs of elements that begin with the same number.
func (r *replacer) sorted(elem *plan, n int) {
	runs, outside := make([]span, 0, 16), len(r.replaced)
	last := 0
	for i := 0; i < n && elem.least > 0; i++ {
		from := len(r.out)
		r.value(elem)
		number, rank := math.MinInt, math.MinInt // elements without a number come first
		if len(r.replaced) > outside {
			number = r.replaced[outside]
			rank = r.f(number)
		}
		r.replaced = r.replaced[:outside]
		if i == 0 || number != last {
			runs = append(runs, span{from: from, rank: rank})
		}
		r.unsorted = r.unsorted || i > 0 && number < last
		runs[len(runs)-1].to, last = len(r.out), number
	}
	r.sort(runs)
}

// sort sorts adjacent spans at the end of the output.
func (r *replacer) sort(spans []span) {
	if len(spans) < 2 {
		return
	}
	out, start, end := r.out, spans[0].from, len(r.out)
	slices.SortFunc(spans, func(a, b span) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), bytes.Compare(out[a.from:a.to], out[b.from:b.to]))
	})
	for _, e := range spans {
		out = append(out, out[e.from:e.to]...)
	}
	r.out = append(out[:start], out[end:]...)
}

func (r *replacer) copy(n int) (copied string) {
	copied, r.in = r.in[:n], r.in[n:]
	r.out = append(r.out, copied...)
	return copied
}

// copyNumber copies a varint, and returns its value as an unsigned one.
func (r *replacer) copyNumber() int {
	last := 0
	for r.in[last] >= 0x80 {
		last++
	}
	r.copy(last + 1)
	n, _ := binary.Uvarint(r.out[len(r.out)-last-1:])
	return int(n)
}
