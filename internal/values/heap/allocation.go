package heap

import "unsafe"

// findObject returns the start of the allocation that contains an address, or 0. The runtime promises to keep its signature
// (go.dev/issue/67401). No public function tells the size of an allocation.
//
//go:linkname findObject runtime.findObject
func findObject(address, refBase, refOffset uintptr) (base uintptr, span unsafe.Pointer, index uintptr)

// onHeap reports whether memory was allocated at run time.
func onHeap(address uintptr) bool {
	base, _, _ := findObject(address, 0, 0)
	return base != 0
}

// hasTwoWords reports whether an allocation has at most two words. All allocations in a page have the same size, so it asks whether
// one begins at the third word of the page. The address after the allocation itself can be invalid.
func hasTwoWords(address uintptr) bool {
	const page = 8192
	third := address&^(page-1) + 2*unsafe.Sizeof(address)
	base, _, _ := findObject(third, 0, 0)
	return base == third
}
