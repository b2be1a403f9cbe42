// Package memory keeps the resident memory of the process below a limit.
package memory

import (
	"cmp"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// Limit is the memory limit of a search.
//
// A batch cannot be interrupted. So before each batch, the search checks whether there is enough
// memory for it, and ends if there is not. The Go runtime also has a limit, so it collects garbage
// more often when memory becomes scarce.
type Limit struct {
	limit *int64 // in bytes; 0: that of the machine

	// machine is what the process could have at the last measurement; 0: not measured. It shrinks if
	// other processes grow.
	machine int64

	// overhead is the resident memory that does not belong to the Go runtime, mainly the program
	// itself. It grows when more of the program is used.
	overhead int64

	held      int64 // memory of the Go runtime at the last measurement
	enforcing int   // the calls of Enforce that are not yet restored
	enforced  bool  // the search has a request in runtimeLimit
}

// New returns a limit, whose value can change later; 0: what the machine and the container have left.
func New(limit *int64) Limit { return Limit{limit: limit} }

// Bytes returns the current limit.
func (m *Limit) Bytes() int64 { return cmp.Or(*m.limit, m.machine) }

// measure measures the overhead and, if there is no other limit, the memory that is left.
func (m *Limit) measure(held int64) {
	m.held = held
	resident := cmp.Or(procStatus("VmRSS"), held)
	m.overhead = max(m.overhead, resident-held, procStatus("RssFile")) // the difference is too small while the runtime holds untouched pages
	if *m.limit == 0 {
		m.machine = (resident + max(0, available())) / 16 * 15 // the rest is for the report, and for others
	}
	m.tellRuntime()
}

// margin is kept free, because the estimates are not exact, and the garbage collector needs time,
// especially on a busy machine.
func (m *Limit) margin() int64 { return m.Bytes()/32 + 3<<20 }

// used returns the resident memory, as if the runtime used all memory that it has reserved.
func (m *Limit) used(held int64) int64 {
	much := max(1<<18, min(m.machine/256, 16<<20)) // measure only after larger changes, because it is slow
	if held > m.held+much || held < m.held-much {
		m.measure(held)
	}
	return held + m.overhead
}

// Allows reports whether this number of additional bytes is available. Before it returns false, it
// collects all garbage, and checks again.
func (m *Limit) Allows(need int64) bool {
	const little = 16 << 20 // not worth asking the operating system
	held := InUse()
	if *m.limit == 0 && held+need < little {
		return true
	}
	used := m.used(held)
	if used+need <= m.Bytes()-m.margin() {
		return true
	}
	debug.FreeOSMemory()
	m.measure(InUse())
	// Twice the margin, because otherwise each of the next batches would collect all garbage again.
	return m.held+m.overhead+need <= m.Bytes()-2*m.margin()
}

// Enforce lets the limit apply to the Go runtime, until restore is called. Calls can be nested, and
// several searches can enforce their limits at the same time.
func (m *Limit) Enforce() (restore func()) {
	m.enforcing++
	if *m.limit > 0 {
		m.measure(InUse())
	}
	return func() {
		m.enforcing--
		if m.enforcing == 0 && m.enforced {
			m.enforced = false
			runtimeLimit.withdraw(m)
		}
	}
}

// tellRuntime asks the Go runtime to stay within what remains for it. A search without a limit of its
// own asks only if memory becomes scarce, and if the user has set no limit.
func (m *Limit) tellRuntime() {
	if m.enforcing == 0 {
		return
	}
	if !m.enforced {
		isScarce := m.held > m.machine/4
		m.enforced = *m.limit > 0 || isScarce && runtimeLimit.ofUser() == math.MaxInt64
	}
	if m.enforced {
		runtimeLimit.request(m, max(1, m.Bytes()-m.overhead-m.margin()/2))
	}
}

// Available returns the number of bytes by which InUse can still grow on Linux, if the heap fills the gaps that it has.
func Available() int64 {
	released := []metrics.Sample{{Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(released)
	return max(0, availableIn(os.DirFS("/"), int64(released[0].Value.Uint64())))
}

// OfMachine returns the bytes that this process and its children can have together.
func OfMachine() int64 { return InUse() + max(0, available()) }

// InUse returns the number of bytes that the Go runtime uses, without released memory.
func InUse() int64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}

// Trim collects garbage if the heap has grown by 5%, and collecting is cheap, because most of the
// heap is packed states, which contain no pointers. The runtime would wait until the heap has doubled.
func Trim() {
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	metrics.Read(samples)
	heap, live, pointers := samples[0].Value.Uint64(), samples[1].Value.Uint64(), samples[2].Value.Uint64()
	if heap > live+max(live/20, pointers, 2<<20) {
		runtime.GC()
	}
}
