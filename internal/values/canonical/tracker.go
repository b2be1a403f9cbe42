package canonical

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"slices"
	"unsafe"

	"github.com/caulk-go/caulk/internal/values/patch"
)

// A Tracker follows a value that changes, and describes each encoding as a patch of the previous one. It compares
// every part with an image of its own, so it also notices changes in place. An unchanged string is compared by its
// address, so the time depends on the number of parts, and not on their size. A model.Map cannot change in place, so only
// its new entries are compared. A Tracker is not safe for concurrent use.
type Tracker struct {
	codec   *Codec
	encoder encoder
	root    image
	patch   *patch.Patch      // that Update builds
	sized   map[string]*image // for SizeDifference: those of shared maps, by their paths
}

// image is the encoding of a value, as a tree: the head, then the text, the parts or the entries.
type image struct {
	size    int
	head    string // a length or a tag; or all of a value that is not divided
	text    string // of a string
	parts   []image
	entries *mapImage
	shared  *sharedImage
	copied  reflect.Value // of a slice for which isCopied is true
}

// Tracker returns a tracker whose previous encoding is empty.
func (c *Codec) Tracker() *Tracker {
	return &Tracker{codec: c, encoder: encoder{types: c.types}, sized: map[string]*image{}}
}

// Size returns the length of the last encoding.
func (t *Tracker) Size() int { return t.root.size }

// Update returns the patch that turns the previous encoding into that of v, or nil if they are equal. v must be
// a result of [Codec.Normalize] or [Codec.Decode].
func (t *Tracker) Update(v any) *patch.Patch {
	before := t.root.size
	t.patch = &patch.Patch{}
	t.update(&t.root, 0, t.codec.plan, t.codec.addressable(v))
	if t.patch.Keeps(before) {
		return nil
	}
	return t.patch
}

// update adds v to the patch, and makes im its image. at is the offset of im in the previous encoding, and the result
// is the offset after it.
func (t *Tracker) update(im *image, at int, p *plan, v reflect.Value) int {
	end, inner, start := at+im.size, at+len(im.head), t.patch.Size()
	if p.kind == reflect.String && im.size > 0 && im.text == v.String() {
		im.text = v.String() // an equal string can have another address
		t.patch.Copy(at, im.size)
		return end
	}
	if p.isCopied() {
		if im.copied.IsValid() && bytes.Equal(memoryOf(im.copied), memoryOf(v)) {
			t.patch.Copy(at, im.size)
			return end
		}
		im.copied = reflect.AppendSlice(reflect.Zero(p.typ), v)
	}
	head, parts := t.divide(p, v)
	if im.head == string(head) {
		t.patch.Copy(at, len(head))
	} else {
		im.head = string(head)
		t.patch.Insert(im.head)
		if p.kind == reflect.Interface { // its part has another type now
			im.parts = nil
		}
	}
	switch {
	case p.kind == reflect.String:
		im.text = v.String()
		t.patch.Insert(im.text)
	case p.goMap != nil:
		t.updateSharedMap(im, inner, p, v)
	case p.kind == reflect.Map:
		t.updateMap(im, inner, p, v)
	default:
		t.updateParts(im, inner, p, v, parts)
	}
	im.size = t.patch.Size() - start
	return end
}

// isCopied reports whether a type is a slice whose content is equal if its memory is, such as the commands in a slot of a log.
// To compare that with a copy takes much less time than to visit the parts.
func (p *plan) isCopied() bool {
	return p.kind == reflect.Slice && p.elem.isDivided() && p.elem.isExact()
}

func memoryOf(slice reflect.Value) []byte {
	return unsafe.Slice((*byte)(slice.UnsafePointer()), slice.Len()*int(slice.Type().Elem().Size()))
}

// divide returns the head of a value, which the next call overwrites, and the number of its parts.
func (t *Tracker) divide(p *plan, v reflect.Value) (head []byte, parts int) {
	e := &t.encoder
	e.out = e.out[:0]
	switch {
	case p.goMap != nil:
		e.out = binary.AppendUvarint(e.out, uint64(treeOf(v).Weight()))
		return e.out, 0
	case p.kind == reflect.String, p.kind == reflect.Map:
		e.out = binary.AppendUvarint(e.out, uint64(v.Len()))
		return e.out, 0
	case p.kind == reflect.Slice && p.elem.isDivided():
		e.out = binary.AppendUvarint(e.out, uint64(v.Len()))
		return e.out, v.Len()
	case p.kind == reflect.Array && p.elem.isDivided():
		return nil, p.count
	case p.kind == reflect.Struct && p.isDivided():
		return nil, len(p.fields)
	case p.kind == reflect.Pointer && !v.IsNil():
		return append(e.out, 1), 1
	case p.kind == reflect.Interface && !v.IsNil():
		e.string(t.dynamic(v).tag)
		return e.out, 1
	}
	return e.plain(p, v), 0
}

// isDivided reports whether the values of a type can be large enough for images of their own.
func (p *plan) isDivided() bool {
	return p.kind > reflect.Complex128 && p.least > 0 && !p.pad && p.typ != instantType
}

func (t *Tracker) dynamic(v reflect.Value) *dynamicType {
	return t.codec.types.dynamic.Load().byType[v.Elem().Type()]
}

func (t *Tracker) part(p *plan, v reflect.Value, i int) (*plan, reflect.Value) {
	switch p.kind {
	case reflect.Struct:
		return p.fields[i].plan, p.fields[i].of(v)
	case reflect.Pointer:
		return p.elem, v.Elem()
	case reflect.Interface:
		return t.dynamic(v).plan, shallowCopy(v.Elem())
	}
	return p.elem, v.Index(i)
}

func (t *Tracker) updateParts(im *image, at int, p *plan, v reflect.Value, n int) {
	if p.kind == reflect.Slice && n > 0 { // a log or a queue loses its first elements
		first := t.find(im.parts, p.elem, v.Index(0))
		for i := range first {
			at += im.parts[i].size
		}
		im.parts = slices.Delete(im.parts, 0, first)
	}
	if n < len(im.parts) {
		im.parts = slices.Delete(im.parts, n, len(im.parts))
	}
	im.parts = append(im.parts, make([]image, n-len(im.parts))...)
	for i := range n {
		plan, part := t.part(p, v, i)
		at = t.update(&im.parts[i], at, plan, part)
	}
}

// find returns the index of the first image that resembles v, or 0 if there is none.
func (t *Tracker) find(images []image, p *plan, v reflect.Value) int {
	for i := range images {
		if len(images) == 1 || t.resembles(&images[i], p, v) {
			return i
		}
	}
	return 0
}

// resembles reports whether im is the image of v, apart from the entries of maps. Only the size of a patch depends on it.
func (t *Tracker) resembles(im *image, p *plan, v reflect.Value) bool {
	head, parts := t.divide(p, v)
	if im.head != string(head) || p.kind == reflect.String && im.text != v.String() {
		return false
	}
	for i := range parts {
		if plan, part := t.part(p, v, i); !t.resembles(&im.parts[i], plan, part) {
			return false
		}
	}
	return true
}
