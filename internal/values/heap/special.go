package heap

import (
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

// A writer writes the value at p, for a type whose fields do not represent its content.
type writer func(g *graph, s *shape, p unsafe.Pointer)

// writers contains such types that have no parts.
var writers = map[reflect.Type]writer{
	reflect.TypeFor[time.Time]():           writeTime,
	reflect.TypeFor[time.Location]():       writeLocation,
	reflect.TypeFor[time.Timer]():          refuseTimer,
	reflect.TypeFor[time.Ticker]():         refuseTimer,
	reflect.TypeFor[os.File]():             writeFile,
	reflect.TypeOf(reflect.TypeFor[int]()): writeType,
}

func writeSyncMap(g *graph, _ *shape, p unsafe.Pointer) {
	var entries []entry
	for k, v := range (*sync.Map)(p).Range { //tidy:unordered entries sorts them
		entries = append(entries, entry{key: unsafe.Pointer(&k), value: unsafe.Pointer(&v)})
	}
	both := g.walker.shape(reflect.TypeFor[any]())
	g.entries(both, both, entries)
}

// writeAtomicPointer relies on the layout of an atomic.Pointer[T] being the same for all T.
func writeAtomicPointer(g *graph, s *shape, p unsafe.Pointer) {
	g.pointer(s.elem, unsafe.Pointer((*atomic.Pointer[struct{}])(p).Load()))
}

func writeType(g *graph, s *shape, p unsafe.Pointer) {
	name := reflect.NewAt(s.typ, p).Elem().Interface().(reflect.Type).String()
	g.string(name)
	g.note(name)
}

func refuseTimer(g *graph, _ *shape, _ unsafe.Pointer) {
	g.refuse("is a timer, whose expiry time is unknown: create none in the constructor, and model its expiry as an action")
}

func writeTime(g *graph, s *shape, p unsafe.Pointer) {
	g.out = append(g.out, unsafe.Slice((*byte)(p), 16)...) // the fields wall and ext, of 64 bits each
	writeLocation(g, nil, unsafe.Pointer((*time.Time)(p).Location()))
	g.leaf(s, p)
}

// writeLocation writes the name of a time zone and its offset from UTC, because programs can create
// zones with any name.
func writeLocation(g *graph, _ *shape, p unsafe.Pointer) {
	l := (*time.Location)(p)
	name, offset := time.Unix(0, 0).In(l).Zone()
	g.string(l.String())
	g.string(name)
	g.number(offset)
}

// writeFile writes the name of a standard stream. Other files are rejected, because their content is
// outside of the process.
func writeFile(g *graph, _ *shape, p unsafe.Pointer) {
	f := (*os.File)(p)
	if f != os.Stdout && f != os.Stderr && f != os.Stdin {
		g.refuse("is an open file, whose content is not part of the object: give the object a file in memory")
		return
	}
	g.string(f.Name())
	g.note(f.Name())
}

// channel writes whether a channel is closed. If it was visited before, only its identity counts.
func (g *graph) channel(s *shape, p unsafe.Pointer) {
	at := *(*unsafe.Pointer)(p)
	if g.isNil(at) || !g.enter(at, 1) {
		return
	}
	both := reflect.NewAt(reflect.ChanOf(reflect.BothDir, s.typ.Elem()), p).Elem()
	g.number(both.Cap())
	if n := both.Len(); n > 0 {
		g.refuse("is a channel that contains values, which cannot be read: let the adapter receive them in the same step")
		return
	}
	x, _ := both.TryRecv() // does not remove anything, because the channel is empty
	if x.IsValid() {
		g.byte(2)
		g.note("closed")
		return
	}
	g.byte(1)
	g.note("open")
}

// function describes the code of a function.
type function struct {
	name     string
	receiver bool // it is a method value with a pointer receiver
	captures bool // it captures variables, whose types are unknown
	generic  bool // it is a literal in generic code, and captures a single word
}

// bound is a method value whose receiver must still be identified.
type bound struct {
	receiver unsafe.Pointer
	path     []segment
}

// function writes the name of a function. A function value points to the address of its code,
// followed by the captured variables.
func (g *graph) function(value unsafe.Pointer) {
	if g.isNil(value) {
		return
	}
	f := g.walker.function(value)
	g.string(f.name)
	g.note(f.name[strings.LastIndexByte(f.name, '/')+1:])
	switch {
	case f.generic && !onHeap((*[2]uintptr)(value)[1]):
		// Each such literal captures the dictionary of its type arguments, which is a constant of the program. Its distance
		// from the code tells instantiations apart, wherever the program is loaded.
		words := (*[2]uintptr)(value)
		g.number(int(words[1] - words[0]))
	case f.receiver:
		receiver := *(*unsafe.Pointer)(unsafe.Add(value, unsafe.Sizeof(uintptr(0))))
		g.bound = append(g.bound, bound{receiver, slices.Clone(g.path)})
	case f.captures:
		g.refuse("is the function " + f.name + " with captured variables, which cannot be read: keep them in a field, and use a method value such as node.collect")
	}
}

func (w *Walker) function(value unsafe.Pointer) *function {
	pc := *(*uintptr)(value)
	if f, ok := w.code[pc]; ok {
		return f
	}
	f := &function{name: runtime.FuncForPC(pc).Name()}
	method, isMethod := strings.CutSuffix(f.name, "-fm")
	f.receiver = isMethod && strings.Contains(method, ".(*")
	f.captures = !f.receiver && onHeap(uintptr(value)) // function values without captured variables are constants of the program
	f.generic = f.captures && !isMethod && strings.Contains(f.name, "[...]") && hasTwoWords(uintptr(value))
	w.code[pc] = f
	return f
}

// receivers writes the receivers of method values. Each must be part of the visited memory, because
// its type is unknown.
func (g *graph) receivers() {
	for _, b := range g.bound {
		g.path = append(g.path[:0], b.path...)
		at := uintptr(b.receiver)
		if i, j := g.visited.overlapping(at, at+1); i < j {
			g.relation(g.visited[i], at)
			continue
		}
		g.refuse("is a method of an object that nothing else points to: keep the object in a field")
	}
}
