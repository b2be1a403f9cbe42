// Package patch describes a byte string by its differences from an earlier one, its source.
//
// A patch is a sequence of operations, each of which yields the next bytes of the result. An operation begins
// with a varint: twice its length if the bytes follow, and one more if their offset in the source follows, as a varint.
// Nodes store patches, so this format must not change.
package patch

import (
	"encoding/binary"
	"errors"
	"slices"
	"sort"
)

// Patch is a patch that is being built. The zero value has an empty result.
type Patch struct {
	ops  []op
	size int
}

// op yields the bytes of the result from start to end.
type op struct {
	start, end int
	from       int    // their offset in the source, if literal is empty
	literal    string // or the bytes themselves
}

// Copy appends length bytes of the source, from an offset on, to the result.
func (p *Patch) Copy(from, length int) {
	if length == 0 {
		return
	}
	p.size += length
	if len(p.ops) > 0 {
		last := &p.ops[len(p.ops)-1]
		if last.literal == "" && last.from+last.end-last.start == from {
			last.end = p.size
			return
		}
	}
	p.ops = append(p.ops, op{start: p.size - length, end: p.size, from: from})
}

// Insert appends new bytes to the result.
func (p *Patch) Insert(literal string) {
	if literal != "" {
		p.ops = append(p.ops, op{start: p.size, end: p.size + len(literal), literal: literal})
		p.size += len(literal)
	}
}

// Size returns the length of the result.
func (p *Patch) Size() int { return p.size }

// Length returns the length of the patch's own encoding.
func (p *Patch) Length() (length int) {
	var buffer [2 * binary.MaxVarintLen64]byte
	for _, o := range p.ops {
		length += len(o.appendHead(buffer[:0])) + len(o.literal)
	}
	return length
}

// Extension returns the patch that turns the first bytes of the result, up to from, into those up to to. p must copy nothing.
func (p *Patch) Extension(from, to int) *Patch {
	extension := &Patch{}
	extension.Copy(0, from)
	extension.include(*p, from, to)
	return extension
}

// Keeps reports whether the patch only copies the whole of a source with this length.
func (p *Patch) Keeps(length int) bool {
	return p.size == length && (length == 0 || p.ops[0] == op{end: length})
}

// Append appends the encoding of the patch to dst.
func (p *Patch) Append(dst []byte) []byte {
	dst = slices.Grow(dst, p.Length())
	for _, o := range p.ops {
		dst = append(o.appendHead(dst), o.literal...)
	}
	return dst
}

// appendHead appends the encoding of an operation, without its literal.
func (o op) appendHead(dst []byte) []byte {
	twice := 2 * uint64(o.end-o.start)
	if o.literal == "" {
		return binary.AppendUvarint(binary.AppendUvarint(dst, twice+1), uint64(o.from))
	}
	return binary.AppendUvarint(dst, twice)
}

var errInvalid = errors.New("a patch does not fit what it changes")

// Apply applies encoded patches to a source, each to the result of the previous one. It builds only the last result,
// so many small patches of a large source are cheap. The result is not nil. A patch must copy the parts of its source
// in their order, each at most once; so the result is never larger than the arguments.
func Apply(source []byte, patches ...[]byte) ([]byte, error) {
	all := make([]Patch, 1+len(patches))
	all[0].Insert(string(source))
	for i, text := range patches {
		if err := all[i+1].decode(text, all[i].size); err != nil {
			return nil, err
		}
	}
	whole := compose(all)
	result := make([]byte, 0, whole.size)
	for _, o := range whole.ops {
		result = append(result, o.literal...)
	}
	return result, nil
}

func (p *Patch) decode(text []byte, sourceSize int) error {
	copied, limit := uint64(0), uint64(sourceSize)
	for len(text) > 0 {
		head, n := binary.Uvarint(text)
		if n <= 0 {
			return errInvalid
		}
		text = text[n:]
		length := head / 2
		if head%2 == 0 {
			if length > uint64(len(text)) {
				return errInvalid
			}
			p.Insert(string(text[:length]))
			text = text[length:]
			continue
		}
		from, n := binary.Uvarint(text)
		if n <= 0 || from < copied || from > limit || length > limit-from {
			return errInvalid
		}
		p.Copy(int(from), int(length))
		text = text[n:]
		copied = from + length
	}
	return nil
}

// compose returns one patch with the effect of several. It halves them, so that an operation is handled a logarithmic number of times.
func compose(patches []Patch) Patch {
	if len(patches) == 1 {
		return patches[0]
	}
	first := compose(patches[:len(patches)/2])
	second := compose(patches[len(patches)/2:])
	var both Patch
	for _, o := range second.ops {
		if o.literal == "" {
			both.include(first, o.from, o.from+o.end-o.start)
		} else {
			both.Insert(o.literal)
		}
	}
	return both
}

// include appends the operations that yield a range of the result of q.
func (p *Patch) include(q Patch, start, end int) {
	i := sort.Search(len(q.ops), func(i int) bool { return q.ops[i].end > start })
	for ; start < end; i++ {
		o := q.ops[i]
		skip := start - o.start
		length := min(end, o.end) - start
		if o.literal == "" {
			p.Copy(o.from+skip, length)
		} else {
			p.Insert(o.literal[skip : skip+length])
		}
		start += length
	}
}
