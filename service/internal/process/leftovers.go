package process

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/internal/values/heap"
)

// Memory can outlive a process, such as a map that every New receives. In the types of the user's module, that is a mistake
// of the test, and it is refused. In those of a library it is nearly always a cache, which the user can do nothing about. Replays
// deviate if it changes a call. They are no proof that it never does, so the verdict names it.

// leftovers detects memory that outlives a process.
type leftovers struct {
	walker *heap.Walker
	first  memory // before any job ran

	// A New that waits for something needs inputs. The first process of the search that gets through it then gives the first
	// memory, and its inputs are repeated for the others.
	awaited bool
	opening opening
	calls   string // for which the very first New has waited
}

// memory is the content of a new service.
type memory struct {
	parts   canonical.Parts
	structs map[string][]reflect.Type // on the path to each part; nil if New has not returned
}

// RecordMemory records what New returns, for CheckMemory. Call it before any job has run.
func (h *Host) RecordMemory() {
	// These types are caulk's own, or lead to them.
	ignored := []string{"service.core", "process.Process", "process.Handle", "process.constructorT", "sqldb.engine",
		"sql.DB", "sql.Stmt", "sql.Conn", "testing.T", "log.Logger", "os.File"}
	for _, f := range h.Fakes {
		ignored = append(ignored, f.Engines...)
	}
	h.leftovers.walker = heap.New(ignored...)
	h.leftovers.first, h.leftovers.calls = h.newMemory()
	h.leftovers.awaited = h.leftovers.first.structs == nil
}

// newMemory runs New without further inputs. It also returns the calls for which that waits.
func (h *Host) newMemory() (m memory, calls string) {
	p := h.Start(NewCatalog(false))
	p.Run(func() {
		p.Apply(Input{Kind: Boot, Life: h.Starts}, nil) // each has other random numbers
		if p.scheduler != nil {
			p.releaseThreads()
			p.settle()
			p.collectCalls()
		}
		m = memoryOf(p)
		for _, c := range p.status.Calls {
			calls += fmt.Sprintf(" %s.%s%s", h.Fakes[c.Fake].Name, c.Method, c.Line)
		}
	})
	return m, calls
}

func memoryOf(p *Process) (m memory) {
	if p.status.Built {
		m.parts, m.structs = p.host.leftovers.walker.PartsWithStructs(&p.service)
	}
	return m
}

// observe is called after each input of a process while the first memory is awaited.
func (l *leftovers) observe(p *Process) {
	if p.status.Built && p.status.NewFailure == nil {
		l.first, l.opening, l.awaited = memoryOf(p), p.opening, false
	}
}

// CheckMemory looks for what the service keeps from earlier processes: a field has changed since RecordMemory, but is equal in
// two new services, so it is not random. It returns an error for the user's own memory, and sets LibraryMemory for any other.
func (h *Host) CheckMemory() error {
	l := &h.leftovers
	made, calls := h.newMemory()
	if calls != l.calls && !h.repeatsFirstCalls() {
		return fmt.Errorf("the service keeps state from earlier replays: its first New has called%s, and later ones call%s. "+
			"New is called for each process, so it must not use a package-level sync.Once", cmp.Or(l.calls, " nothing"), cmp.Or(calls, " nothing"))
	}
	var other memory
	if l.opening.inputs != nil {
		made, other = l.opening.repeat(h), l.opening.repeat(h)
	} else {
		other, _ = h.newMemory()
	}
	first := l.first
	h.HasUncheckedMemory = first.structs != nil && (made.structs == nil || other.structs == nil)
	if first.structs == nil || h.HasUncheckedMemory {
		return nil
	}
	random := diff.Fields(made.parts, other.parts)
	h.LibraryMemory = ""
	for _, c := range diff.Fields(first.parts, made.parts) {
		structs, remains := made.structs[c.Field]
		if !remains {
			structs = first.structs[c.Field]
		}
		isRandom := func(r diff.Change) bool { // the key of an entry that has gone can be what is random
			return r.Field == c.Field || !remains && withoutKeys(r.Field) == withoutKeys(c.Field)
		}
		holder := holderOf(structs)
		switch {
		case slices.ContainsFunc(random, isRandom):
		case holder == nil || source.IsOwnPackage(holder.PkgPath()):
			return fmt.Errorf("the service keeps state from earlier replays: %.300s. New is called for each replay, and must create "+
				"everything that the service modifies. A fake must embed a service.Fake, keep its data there, and be in Test.Fakes", c)
		case h.LibraryMemory == "":
			h.LibraryMemory, _, _ = strings.Cut(c.Field, "[")
		}
	}
	return nil
}

// repeatsFirstCalls reports whether a New can still make the calls of the first. They can depend on chance.
func (h *Host) repeatsFirstCalls() bool {
	const tries = 100
	for range tries {
		if _, calls := h.newMemory(); calls == h.leftovers.calls {
			return true
		}
	}
	return false
}

var keys = regexp.MustCompile(`\[[^]]*]`)

func withoutKeys(field string) string { return keys.ReplaceAllString(field, "[]") }

// containers are the packages of the standard library whose types only hold the data of others.
var containers = []string{"", "bytes", "container/list", "container/ring", "strings", "sync", "sync/atomic", "time"}

// holderOf returns the innermost of some structs that is more than a container, or nil.
func holderOf(structs []reflect.Type) reflect.Type {
	for _, t := range slices.Backward(structs) {
		if !slices.Contains(containers, t.PkgPath()) {
			return t
		}
	}
	return nil
}
