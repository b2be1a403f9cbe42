package kernel

import (
	"unsafe"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// Initialize initializes the packages of the caller's process, if processes have their own variables. It must be the first thing that
// a process does. Meanwhile its operations are no points, and take no time: they would use up the faults that aim at its start.
func (k *Kernel) Initialize() {
	p := k.Current()
	if p.variables == nil {
		return
	}
	k.Work += initializerCost * int64(k.Variables.Initializers())
	p.initializer = bubble.Running()
	// Their number depends on the caches of the standard library, so it must take no time.
	k.current.loop.operations.events = -operationSchedule.maxRounds * roundEvents
	k.current.loop.atomics.events = -atomicSchedule.maxRounds * roundEvents
	p.variables.Initialize()
	k.current.loop.operations.events = 0
	k.current.loop.atomics.events = 0
	p.initializer = bubble.Thread{}
}

func (p *Process) isInitializing() bool { return p.initializer != bubble.Thread{} }

// load puts the variables of a process in place, if it has its own.
func (k *Kernel) load(p *Process) {
	if p.variables != nil {
		k.Work += int64(p.variables.Load() / bytesPerWork)
	}
}

// ownerOf returns the running process if an address is in one of its own variables, and else nil.
func (k *Kernel) ownerOf(address uintptr) *Process {
	if k.Variables == nil || !k.Variables.IsPrivate(address) {
		return nil
	}
	return k.Current()
}

// semaphore gives each process its own address for a semaphore in its variables. The runtime finds waiting goroutines by that.
func (k *Kernel) semaphore(address *uint32) *uint32 {
	p := k.ownerOf(uintptr(unsafe.Pointer(address)))
	if p == nil {
		return address
	}
	if p.semaphores[address] == nil {
		p.semaphores[address] = new(uint32)
	}
	return p.semaphores[address]
}
