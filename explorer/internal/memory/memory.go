// Package memory keeps the resident memory of the process below a limit.
package memory

import (
	"bufio"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
)

// Limit is the memory limit of a search.
//
// A batch cannot be interrupted. So before each batch, the search checks whether there is enough
// memory for it, and ends if there is not. The Go runtime also has a limit, so it collects garbage
// more often when memory becomes scarce.
type Limit struct {
	limit *int64 // in bytes; 0: none

	// overhead is the resident memory that does not belong to the Go runtime, mainly the program
	// itself. It grows when more of the program is used.
	overhead int64

	held     int64 // memory of the Go runtime at the last measurement
	enforced bool  // the Go runtime has a limit
}

// New returns a limit, whose value can change later; 0: none.
func New(limit *int64) Limit {
	m := Limit{limit: limit}
	if *limit > 0 {
		m.measure(InUse())
	}
	return m
}

// measure measures the overhead. If it has grown, the limit of the Go runtime must change.
func (m *Limit) measure(held int64) {
	m.held = held
	if overhead := procStatus("VmRSS") - held; overhead > m.overhead {
		m.overhead = overhead
		m.tellRuntime()
	}
}

// margin is kept free, because the estimates are not exact, and the garbage collector needs time,
// especially on a busy machine.
func (m *Limit) margin() int64 { return *m.limit/32 + 3<<20 }

// used returns the resident memory, as if the runtime used all memory that it has reserved.
func (m *Limit) used() int64 {
	const much = 1 << 18 // measure only after larger changes, because it is slow
	held := InUse()
	if held > m.held+much || held < m.held-much {
		m.measure(held)
	}
	return held + m.overhead
}

// Allows reports whether this number of additional bytes is available. Before it returns false, it
// collects all garbage, and checks again.
func (m *Limit) Allows(need int64) bool {
	if *m.limit == 0 || m.used()+need <= *m.limit-m.margin() {
		return true
	}
	debug.FreeOSMemory()
	// Twice the margin, because otherwise each of the next batches would collect all garbage again.
	return m.used()+need <= *m.limit-2*m.margin()
}

// Enforce sets the limit of the Go runtime, until restore is called.
func (m *Limit) Enforce() (restore func()) {
	if *m.limit == 0 {
		return func() {}
	}
	old := debug.SetMemoryLimit(-1)
	m.enforced = true
	m.tellRuntime()
	return func() { debug.SetMemoryLimit(old) }
}

// tellRuntime reduces the limit of the Go runtime to what remains for it. It never increases it,
// because the user can have set a limit, too.
func (m *Limit) tellRuntime() {
	if m.enforced {
		debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), max(1, *m.limit-m.overhead-m.margin()/2)))
	}
}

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

// procStatus returns a size in bytes from Linux's status file of this process, or 0.
func procStatus(name string) int64 {
	f, err := os.Open("/proc/self/status")
	if err != nil {
		return 0
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if value, ok := strings.CutPrefix(lines.Text(), name+":"); ok {
			n, err := strconv.ParseInt(strings.TrimSpace(strings.TrimSuffix(value, "kB")), 10, 64)
			if err != nil {
				return 0
			}
			return n << 10
		}
	}
	return 0
}
