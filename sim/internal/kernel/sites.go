package kernel

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/bubble"
)

// Sites classifies the operations of a test. All its executions share one.
//
// An operation is a point if it is in the scope of the test, or if it is in a library and on a goroutine that starts in the same
// package. So a consensus library has points without being named, but not its codec or its logger, whose caches make the first
// execution differ from the others.
type Sites struct {
	scope    bubble.Scope
	byStack  map[uint64]*Site // by a hash of the stack, which is faster to look up
	packages map[uintptr]string

	Unused []string // the named packages that have had no operation so far
}

// Site is an operation, with the innermost calls that lead to it.
type Site struct {
	bubble.Origin
	isNamed   bool
	isLibrary bool

	// hash names a random stream. It has no line, so that most edits of the code leave a kept plan intact, and no function, whose
	// name depends on inlining, and so differs in a build for a debugger.
	hash uint64
}

// NewSites returns the sites of a test that names some packages.
func NewSites(packages []string) *Sites {
	scope := bubble.NewScope(packages)
	return &Sites{scope: scope, byStack: map[uint64]*Site{}, packages: map[uintptr]string{}, Unused: slices.Clone(scope.Named)}
}

func (all *Sites) of(e *bubble.Event) *Site {
	var key uint64
	for _, pc := range &e.Stack {
		key = (key>>32 ^ key ^ uint64(pc)) * 0x9e3779b97f4a7c15
	}
	s := all.byStack[key]
	if s == nil {
		o := bubble.OriginOf(e)
		s = &Site{Origin: o, isNamed: all.scope.Has(o), isLibrary: o.IsLibrary(), hash: Hash(path.Base(o.File) + " " + e.Op)}
		all.byStack[key] = s
		all.Unused = slices.DeleteFunc(all.Unused, o.IsIn)
	}
	return s
}

// packageAt returns the package of a function.
func (all *Sites) packageAt(pc uintptr) string {
	pkg, known := all.packages[pc]
	if !known {
		pkg = bubble.PackageOf(runtime.FuncForPC(pc).Name())
		all.packages[pc] = pkg
	}
	return pkg
}

// Trace is what an execution has done: its points and switches, and what its host adds.
type Trace struct {
	Hash    uint64
	Records bool // whether there are Entries
	Entries []Entry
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
	t.Hash = Mix(t.Hash+uint64(now), s.hash+uint64(s.Line)<<8+uint64(p.Machine))
	if t.Records {
		e := Entry{At: now, Machine: p.Machine, hash: t.Hash}
		if s.File != "" {
			e.Line = fmt.Sprintf("%s:%d", path.Base(s.File), s.Line)
		}
		t.Entries = append(t.Entries, e)
	}
}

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
	if t.Records {
		t.Entries[len(t.Entries)-1].Line = bubble.InnermostLine()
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
