package kernel

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/variables"
)

// Sites classifies the operations of a test. All its executions share one.
//
// An operation is a point if it is in the scope of the test, or if it is in a library and on a goroutine that starts in the same
// package. So a consensus library has points without being named, but not its codec or its logger, whose caches make the first
// execution differ from the others. If each process has its own variables, every execution fills these caches anew. Some plans then also
// have points in all libraries: see plan.Noise.
type Sites struct {
	scope     bubble.Scope
	variables *variables.Set            // can be nil
	byStack   map[uint64]*Site          // by a hash of the stack, which is faster to look up
	recent    [1 << recentBits]struct { // a cache of byStack
		key  uint64
		site *Site
	}
	callers  bubble.Callers
	byCaller map[bubble.Origin]*Site // of indirect ranges
	lines    map[uint64]string       // by a hash of the stack
	numbers  map[string]int
	packages map[uintptr]int

	Unused []string // the named packages that have had no operation so far

	hasWaitedInVain bool // see awaitOutside
}

const recentBits = 13

// Site is an operation, with the innermost calls that lead to it.
type Site struct {
	isKnown     bool // enough calls were read to find its origin
	isPart      bool // see bubble.Origin
	isInTrie    bool // it is a step within a sync.Map, and the number of those depends on addresses and on a random seed
	isInReflect bool // see bubble.CanBeIndirect
	isNamed     bool
	isSpecial   bool
	isOptional  bool // it is a point with plan.Noise.Libraries
	point       Point
	library     int // the number of its package, or 0 if that is no library
	line        int

	// hash names a random stream. It has no line, so that most edits of the code leave a kept plan intact, and no function, whose
	// name depends on inlining, and so differs in a build for a debugger.
	hash uint64
}

// NewSites returns the sites of a test that names some packages. private is nil if processes share all variables.
func NewSites(packages []string, private *variables.Set) *Sites {
	scope := bubble.NewScope(packages)
	return &Sites{scope: scope, variables: private, byStack: map[uint64]*Site{}, byCaller: map[bubble.Origin]*Site{}, lines: map[uint64]string{}, numbers: map[string]int{}, packages: map[uintptr]int{}, Unused: slices.Clone(scope.Named)}
}

// of returns the site of an event. The innermost calls determine it in most cases, and there are far fewer of those than of stacks.
func (all *Sites) of(e *bubble.Event) *Site {
	s := all.at(e, bubble.Shallow)
	if !s.isKnown {
		bubble.Deepen(e)
		s = all.at(e, len(e.Stack))
	}
	return s
}

func (all *Sites) at(e *bubble.Event, depth int) *Site {
	key := hashOf(e.Stack[:depth])
	recent := &all.recent[key>>(64-recentBits)]
	if recent.key == key {
		return recent.site
	}
	if all.byStack[key] == nil {
		all.byStack[key] = all.classify(e.Op, bubble.OriginOf(e))
	}
	recent.key, recent.site = key, all.byStack[key]
	return recent.site
}

// ofCaller returns the site of the code for which reflect makes a range. If that code cannot see the order, it returns
// the site of the range itself.
func (all *Sites) ofCaller(e *bubble.Event, inReflect *Site) *Site {
	bubble.Deepen(e)
	caller := all.callers.OfRange(e)
	if caller == nil {
		return inReflect
	}
	if all.byCaller[caller.Origin] == nil {
		all.byCaller[caller.Origin] = all.classify("range", caller.Origin)
	}
	return all.byCaller[caller.Origin]
}

func hashOf(stack []uintptr) (key uint64) {
	for _, pc := range stack {
		key = (key>>32 ^ key ^ uint64(pc)) * 0x9e3779b97f4a7c15
	}
	return key
}

// innermostLine is bubble.InnermostLine with a cache.
func (all *Sites) innermostLine() string {
	key := hashOf(bubble.CurrentStack())
	line, known := all.lines[key]
	if !known {
		line = bubble.InnermostLine()
		all.lines[key] = line
	}
	return line
}

func (all *Sites) classify(op string, o bubble.Origin) *Site {
	s := &Site{isKnown: o.Package != "", isPart: o.IsPart, line: o.Line, isNamed: all.scope.Has(o), isSpecial: all.isSpecial(op, o), hash: Hash(path.Base(o.File) + " " + op)}
	s.isInTrie = o.Package == "internal/sync"
	s.isInReflect = bubble.CanBeIndirect(op, o)
	s.point.IsAtomic = op == "Atomic"
	if o.IsLibrary() {
		s.library = all.number(o.Package)
	}
	if o.File != "" {
		s.point.Line = fmt.Sprintf("%s:%d", path.Base(o.File), o.Line)
	}
	if op == "Lock" || op == "RLock" {
		s.point.Locks = true
		s.isOptional = o.IsLibrary() && all.variables != nil && all.variables.IsPrivatePackage(o.Package)
	}
	all.Unused = slices.DeleteFunc(all.Unused, o.IsIn)
	return s
}

// number returns a positive number for a package.
func (all *Sites) number(pkg string) int {
	if all.numbers[pkg] == 0 {
		all.numbers[pkg] = len(all.numbers) + 1
	}
	return all.numbers[pkg]
}

// packageAt returns the number of the package of a function.
func (all *Sites) packageAt(pc uintptr) int {
	pkg, known := all.packages[pc]
	if !known {
		pkg = all.number(bubble.PackageOf(runtime.FuncForPC(pc).Name()))
		all.packages[pc] = pkg
	}
	return pkg
}

// Trace is what an execution has done: its points and switches, and what its host adds.
type Trace struct {
	Hash    uint64
	Records bool // whether there are Entries
	Entries []Entry

	Sought uint64
	HasMet bool // Hash has once been Sought
}

// Entry is one thing in a trace.
type Entry struct {
	At      time.Duration
	Machine int
	Line    string // "pay.go:12", or ""
	hash    uint64
}

var switchSite = new(Site)

func (t *Trace) add(now time.Duration, p *Process, s *Site) {
	t.Hash = Mix(t.Hash+uint64(now), s.hash+uint64(s.line)<<8+uint64(p.Machine))
	if t.Hash == t.Sought {
		t.HasMet = true
	}
	if t.Records && len(t.Entries) < maxEntries {
		t.Entries = append(t.Entries, Entry{now, p.Machine, s.point.Line, t.Hash})
	}
}

// maxEntries bounds the time and the memory of a trace. A later difference is noticed, but has no place.
const maxEntries = 400_000

// Mark adds something that the caller has done to the trace.
func (k *Kernel) Mark(hash uint64) { k.Trace.mark(k, hash) }

// Output records bytes that the caller writes. They are no part of the trace: a library's counter of requests or its table of
// types changes them from one execution or program to the next, and nothing else.
func (k *Kernel) Output(data []byte) {
	if k.Trace.Records {
		k.Outputs.Records = true
		k.Outputs.mark(k, Hash(string(data)))
	}
}

func (t *Trace) mark(k *Kernel, hash uint64) {
	t.add(k.now, k.current.process, &Site{hash: hash})
	if t.Records && len(t.Entries) < maxEntries {
		t.Entries[len(t.Entries)-1].Line = k.sites.innermostLine()
	}
}

// Difference returns the first place at which two recorded traces differ. If that has no line, it gets the last one of its
// machine.
func Difference(a, b Trace) Entry {
	i := 0
	for i < min(len(a.Entries), len(b.Entries)) && a.Entries[i].hash == b.Entries[i].hash {
		i++
	}
	if i == len(a.Entries) || i < len(b.Entries) && b.Entries[i].At < a.Entries[i].At {
		a, b = b, a
	}
	if i == len(a.Entries) {
		return Entry{}
	}
	first := a.Entries[i]
	for _, rest := range [][]Entry{a.Entries[i:min(i+1, len(a.Entries))], b.Entries[i:min(i+1, len(b.Entries))]} {
		if len(rest) > 0 && rest[0].Line != "" && rest[0].At == first.At {
			return rest[0]
		}
	}
	for ; i >= 0 && first.Line == ""; i-- {
		if a.Entries[i].Machine == first.Machine {
			first.Line = a.Entries[i].Line
		}
	}
	return first
}
