package bubble

// Processes says how the nodes of a driven bubble run.
type Processes = struct {
	// Hook gets the events of nodes, in place of the bubble's hook. It must not keep the event, whose Stack has only Shallow
	// entries until Deepen, and whose G is no goroutine. There is one more kind: "memory" says that the limit is reached.
	Hook func(*Event) (uint64, bool)

	// IsFine makes "Atomic" events of the functions of sync/atomic, and "Uint64" events of runtime.fastrand and of the choice of
	// a select with more than 64 cases.
	IsFine bool

	Memory uint64 // the limit of the live heap, in bytes
	Stack  uint32 // the first size of a stack: a power of two

	// Semaphore is nil unless each node has its own package-level variables. It returns the semaphore that the running
	// node uses in place of one of a WaitGroup.
	Semaphore func(*uint32) *uint32

	// Frozen are ranges of addresses. A goroutine outside of the bubble does not run if its first function is in one.
	Frozen [][2]uintptr
}

// Shallow is enough of a stack for the origin of most events.
const Shallow = 5

// processRunner is what cli/internal/overlay/added/processes.go.txt adds.
type processRunner interface {
	CaulkRunProcesses(Processes, func())
	CaulkShareUUIDs()
	CaulkDeepen(*Event)
	CaulkLiveHeap() uint64
	CaulkInitTasks() [][]uintptr
	CaulkIsPointer(uintptr) bool
}

// RunProcesses calls a function that calls Drive. Meanwhile, no goroutine runs while the garbage collector marks, so pointers can be
// copied without write barriers. Nodes do not notice the collector: their weak pointers lose nothing until one calls runtime.GC.
func RunProcesses(p Processes, run func()) { drives.CaulkRunProcesses(p, run) }

// ShareUUIDs gives the nodes of the caller's bubble one state of uuid.NewV7, even if they have their own variables.
func ShareUUIDs() { drives.CaulkShareUUIDs() }

// Deepen completes the stack of the event that Processes.Hook is handling.
func Deepen(e *Event) { drives.CaulkDeepen(e) }

// LiveHeap returns the bytes of objects and stacks that the last collection has found in use.
func LiveHeap() uint64 { return drives.CaulkLiveHeap() }

// InitTasks returns the addresses of the functions that initialize each package, in the order in which the program has called them.
func InitTasks() [][]uintptr { return drives.CaulkInitTasks() }

// IsPointer reports whether the garbage collector treats a word of the program's static data as a pointer.
func IsPointer(address uintptr) bool { return drives.CaulkIsPointer(address) }
