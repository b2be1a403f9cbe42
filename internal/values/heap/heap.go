// Package heap compares Go objects by their complete content.
//
// A [Walker] visits everything that can be reached from a pointer, including unexported fields. Two
// objects have the same digest if and only if their content is equal, except for collisions of
// SHA-256. Content is defined as follows:
//
//   - Numbers, strings, structs, arrays, slices and maps are compared by value. Nil and empty
//     slices or maps differ.
//   - Pointers are compared by what they point to, and by what else points there: two pointers to
//     one variable differ from pointers to two equal variables. Slices that share an array differ
//     from slices with equal elements.
//   - The values of package sync/atomic, the entries of a sync.Map, and the state of a sync.Once
//     are content.
//   - Functions are compared by their code, and method values also by their receivers.
//   - Channels must be empty, and are compared by whether they are closed.
//   - A time.Time includes its monotonic clock reading.
//
// These are not content: locks, sync.Cond, sync.Pool, caches in generated protobuf messages, blank
// fields, the capacity of a slice unless another slice shares this memory, and the elements between
// the length and the capacity.
//
// Everything else cannot be compared, and causes an [UnseenError] with its path. Nothing is ignored
// silently.
package heap

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
)

// Walker compares objects. It is safe for concurrent use, if nobody modifies the objects meanwhile.
type Walker struct {
	ignore []string

	mu     sync.Mutex // held during a walk
	shapes map[reflect.Type]*shape
	used   map[string]bool // the names in ignore that have matched
	names  map[string]bool // of all types, to detect types that share one
	code   map[uintptr]*function
	last   graph // the next walk reuses its memory
}

// New returns a Walker. It ignores types and fields with some names, which are not content:
// "Logger", or "raft.logger" for the field logger of a struct type raft. The name of a type can
// include its package: "zap.Logger".
func New(ignore ...string) *Walker {
	return &Walker{ignore: slices.Clone(ignore), shapes: map[reflect.Type]*shape{}, code: map[uintptr]*function{}, used: map[string]bool{}, names: map[string]bool{}}
}

// Digest returns the SHA-256 of the content of the object that v points to. It is the same in every
// process of the same program. The error is an *[UnseenError].
func (w *Walker) Digest(v any) ([sha256.Size]byte, error) {
	sum, unseen := w.walk(v, nil, false)
	if len(unseen) > 0 {
		return [sha256.Size]byte{}, &UnseenError{unseen}
	}
	return sum, nil
}

// Parts returns the content of an object for users, with paths as names, in the order of
// declaration. Parts that cannot be compared are omitted.
func (w *Walker) Parts(v any) canonical.Parts { return w.list(v, false) }

func (w *Walker) list(v any, sharing bool) canonical.Parts {
	l := &listing{sharing: sharing, known: map[string]int{}, paths: map[int]string{}}
	w.walk(v, l, false)
	return l.fields
}

// Diff returns the differences between two objects of the same type. It is empty if and only if
// their digests are equal.
func (w *Walker) Diff(old, new any) []diff.Change {
	if changes := diff.Fields(w.list(old, false), w.list(new, false)); len(changes) > 0 {
		return changes
	}
	return diff.Fields(w.list(old, true), w.list(new, true))
}

// SameValues reports whether two objects of the same type are equal, except for which slices share
// an array.
func (w *Walker) SameValues(a, b any) bool {
	x, _ := w.walk(a, nil, true)
	y, _ := w.walk(b, nil, true)
	return x == y
}

// Unused returns the ignored names that have matched nothing so far, for example because
// they are misspelled.
func (w *Walker) Unused() (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range w.ignore {
		if !w.used[name] {
			names = append(names, name)
		}
	}
	return names
}

func (w *Walker) walk(v any, l *listing, unshared bool) ([sha256.Size]byte, []Unseen) {
	p := reflect.ValueOf(v)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		panic(fmt.Sprintf("heap: a pointer to an object is needed, not %T", v))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	g := &w.last
	*g = graph{walker: w, list: l, unshared: unshared, out: g.out[:0], visited: g.visited[:0], spare: g.spare[:0], path: g.path[:0]}
	box := p.UnsafePointer()
	g.value(w.shape(p.Type()), unsafe.Pointer(&box))
	g.receivers()
	return sha256.Sum256(g.out), g.unseen
}

// UnseenError lists the parts of an object that cannot be compared.
type UnseenError struct{ Unseen []Unseen }

// Unseen is a part of an object that cannot be compared.
type Unseen struct {
	Path   string // for example raft.logger.out
	Reason string // continues the sentence that starts with the path
	Name   string // the name that would exclude the field; can be empty
}

// Error returns a line for each part.
func (e *UnseenError) Error() string {
	var lines []string
	for _, u := range e.Unseen {
		line := u.Path + " " + u.Reason
		if u.Name != "" {
			line += fmt.Sprintf("; if it never makes a difference, exclude it by name: %q", u.Name)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}
