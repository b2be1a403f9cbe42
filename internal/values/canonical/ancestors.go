package canonical

import (
	"fmt"
	"reflect"
	"slices"
)

// maxDepth limits the nesting of pointers, slices, maps and interfaces, because Go cannot recover
// from a stack overflow. encoding/json has the same limit.
const maxDepth = 10_000

// ancestors contains the pointers, slices, maps and interfaces around the current value. The zero
// value is the top level.
type ancestors struct {
	stack []visit
	deep  map[visit]struct{} // the part of the stack from index scanned on
}

// visit identifies a pointer, slice or map. The address is a uintptr, so that a pooled stack does
// not keep the user's values in memory.
type visit struct {
	typ     reflect.Type
	address uintptr
	length  int // of a slice, because its first element has the same address
}

// Up to this depth, a linear search is faster than a map.
const linearDepth = 32

// enter enters v: a pointer, a non-empty map, or a slice whose elements use memory. It returns a
// refusal, and does not enter v, if v is an ancestor of itself.
func (a *ancestors) enter(v reflect.Value) *refusal {
	at := visit{typ: v.Type(), address: uintptr(v.UnsafePointer())}
	if v.Kind() == reflect.Slice {
		at.length = v.Len()
	}
	if _, inside := a.deep[at]; inside || slices.Contains(a.stack[:min(len(a.stack), linearDepth)], at) {
		return refuse("leads back to a value that contains it, and a cyclic value cannot be part of a state or a message: refer to the others by their IDs")
	}
	return a.push(at)
}

// push adds a level. For an interface value, at is zero.
func (a *ancestors) push(at visit) *refusal {
	if len(a.stack) == maxDepth {
		return refuse(fmt.Sprintf("is nested more than %d deep, which is too deep for a state or a message: keep long lists in a slice", maxDepth))
	}
	if len(a.stack) >= linearDepth {
		if a.deep == nil {
			a.deep = map[visit]struct{}{}
		}
		a.deep[at] = struct{}{}
	}
	a.stack = append(a.stack, at)
	return nil
}

// leave leaves the innermost value.
func (a *ancestors) leave() {
	last := len(a.stack) - 1
	if last >= linearDepth {
		delete(a.deep, a.stack[last])
	}
	a.stack = a.stack[:last]
}
