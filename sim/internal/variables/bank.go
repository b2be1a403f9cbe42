package variables

import (
	"fmt"
	"reflect"
	"sort"
	"unsafe"
)

const wordSize = unsafe.Sizeof(uintptr(0))

// bank is some ranges of static data whose values are exchanged together.
type bank struct {
	runs  []run  // by address
	image []byte // the values before any initialization; its pointers are all static

	// shape has pointers exactly where the variables have them, so that the garbage collector can read values that are not loaded.
	shape reflect.Type

	own, loaded values
}

// run is adjacent objects.
type run struct{ address, size, offset uintptr }

// values points to something of a bank's shape.
type values unsafe.Pointer

// newBank returns a bank of objects, which are sorted by address.
func newBank(objects []*object, isPointer func(uintptr) bool) *bank {
	b := new(bank)
	end := uintptr(0)
	for _, o := range objects {
		if o.address != end {
			padding := (o.address - uintptr(len(b.image))) % wordSize // pointers stay aligned
			b.image = append(b.image, make([]byte, padding)...)
			b.runs = append(b.runs, run{address: o.address, offset: uintptr(len(b.image))})
		}
		b.runs[len(b.runs)-1].size += uintptr(len(o.value))
		b.image = append(b.image, o.value...)
		end = o.end()
	}
	pointers := make([]bool, uintptr(len(b.image))/wordSize+1)
	for _, r := range b.runs {
		for at := -r.address % wordSize; at+wordSize <= r.size; at += wordSize {
			pointers[(r.offset+at)/wordSize] = isPointer(r.address + at)
		}
	}
	b.shape = shapeOf(pointers)
	b.own = b.fresh()
	b.loaded = b.own
	return b
}

// shapeOf returns a type in which some words are pointers.
func shapeOf(pointers []bool) reflect.Type {
	var fields []reflect.StructField
	for len(pointers) > 0 {
		n := 1
		for n < len(pointers) && pointers[n] == pointers[0] {
			n++
		}
		word := reflect.TypeFor[uintptr]()
		if pointers[0] {
			word = reflect.TypeFor[unsafe.Pointer]()
		}
		fields = append(fields, reflect.StructField{Name: fmt.Sprint("F", len(fields)), Type: reflect.ArrayOf(n, word)})
		pointers = pointers[n:]
	}
	return reflect.StructOf(fields)
}

func (b *bank) fresh() values {
	v := reflect.New(b.shape).UnsafePointer()
	copy(bytesAt(v, 0, uintptr(len(b.image))), b.image)
	return values(v)
}

// load saves the values that are in place, and replaces them. nil stands for the program's own. It returns the bytes that it has loaded.
//
// It needs no write barriers: the collector marks only while this goroutine stands still, and at each such moment, every pointer is in
// place or saved.
func (b *bank) load(v values) int {
	if v == nil {
		v = b.own
	}
	if v == b.loaded {
		return 0
	}
	for _, r := range b.runs {
		place := bytesAt(nil, r.address, r.size)
		copy(bytesAt(unsafe.Pointer(b.loaded), r.offset, r.size), place)
		copy(place, bytesAt(unsafe.Pointer(v), r.offset, r.size))
	}
	b.loaded = v
	return len(b.image)
}

func bytesAt(base unsafe.Pointer, offset, size uintptr) []byte {
	return unsafe.Slice((*byte)(unsafe.Add(base, offset)), size)
}

func (b *bank) contains(address uintptr) bool {
	isAfter := func(i int) bool { return b.runs[i].address+b.runs[i].size > address }
	if len(b.runs) == 0 || !isAfter(len(b.runs)-1) { // as all of the heap is
		return false
	}
	return b.runs[sort.Search(len(b.runs), isAfter)].address <= address
}
