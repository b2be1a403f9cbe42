package bubble

import "unsafe"

// TakeSyscalls makes the system calls of the caller's bubble events, on Linux. None is made, unless its goroutine is Quiet: the
// hook can answer a call, or make it. Packages net and os are unchanged above this seam. The bubble needs no driver for it.
// The hook also gets the calls that bypass syscall.Syscall: Fcntl, getpid, getppid, gettid, umask and gettimeofday.
//
// There are two more kinds of event then. "syscall" has a value for SyscallOf. "unsupported" has the name of something that
// cannot be passed to the hook, such as cgo or a child process, and really happens if the hook returns.
// Finalizers and cleanups are not set.
func TakeSyscalls() { drives.CaulkTakeSyscalls() }

type syscallValue = struct {
	Trap          uintptr
	Args          [6]uintptr
	Low, High     uintptr // the stack at the time of the call
	Result, Errno uintptr // are set by the hook
}

// Syscall is a system call of Linux, or one of the following requests.
type Syscall syscallValue

// The requests of internal/poll and net. The first argument of those for the poller is a descriptor, and the second a mode: 'r',
// 'w', or their sum.
const (
	PollOpen     = 1<<20 + iota // returns 1 for a simulated socket, 0 for a real descriptor, or an error if it cannot be polled
	PollReset                   // returns PollReady unless the descriptor is closing or its deadline has passed
	PollWait                    // is PollReset, but first waits until the descriptor can be used
	PollDeadline                // sets a deadline: the third argument is the nanoseconds from now, or 0 for none
	PollUnblock                 // says that the descriptor is closing
	Lookup                      // returns the IPv4 address of the host with a name, or of the caller if that is empty
)

// PrivateHost is the name with which a Lookup asks for a second address of the caller's interface.
const PrivateHost = "(private)"

// The results of PollReset and PollWait.
const (
	PollReady = iota
	PollClosing
	PollTimeout
)

// SyscallOf returns the call of a "syscall" event.
func SyscallOf(e *Event) *Syscall { return (*Syscall)(e.Value.(*syscallValue)) }

// Pointer returns an argument that is an address. It can point into the stack of the calling goroutine, so only that can use
// it, and only in local variables.
func (c *Syscall) Pointer(arg int) unsafe.Pointer {
	return drives.CaulkPointer(c.Args[arg], c.Low, c.High)
}

// Bytes returns the buffer whose address is an argument, and whose length is the next one. The rule of Pointer applies.
func (c *Syscall) Bytes(arg int) []byte {
	if c.Args[arg+1] == 0 {
		return nil
	}
	return unsafe.Slice((*byte)(c.Pointer(arg)), c.Args[arg+1])
}

// Text returns a copy of an argument that is a string with a zero at its end.
func (c *Syscall) Text(arg int) string {
	p := c.Pointer(arg)
	n := 0
	for *(*byte)(unsafe.Add(p, n)) != 0 {
		n++
	}
	return string(unsafe.Slice((*byte)(p), n))
}
