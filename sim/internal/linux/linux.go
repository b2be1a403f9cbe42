// Package linux answers the system calls of simulated processes from their network and their disks.
//
// It gets every call that a process makes through package syscall or golang.org/x/sys, so no process can reach a real socket or
// file. A call belongs to one of four groups:
//
//   - What stores and servers do with files, sockets and memory is simulated.
//   - A call that only asks or tunes gets a fixed and plausible answer: process.go.
//   - A feature that a real kernel can lack fails as it would there, and is reported: missing.go.
//   - Any other call is refused, because an invented answer could make the result wrong.
package linux

import (
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/network"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

// System is the operating system of all machines of an execution.
type System struct {
	Kernel   *kernel.Kernel
	Host     Host
	Machines []*Machine // by kernel.Process.Machine
	Folder   string     // the first working directory of every process
	Jitter   time.Duration
	Seed     uint64

	HasBlockedWrite bool // a write to a socket has found its buffers full

	state
}

// Host is what a system leaves to its user. Its methods are called in the goroutine that makes a system call.
type Host interface {
	// Print gets what is written to the standard streams. It must not keep the text.
	Print(p *kernel.Process, text []byte)

	// Unsupported ends the execution once the caller blocks.
	Unsupported(what string)

	// Lacks reports a feature that a call has asked for in vain.
	Lacks(feature string)

	// Resolves reports the name of a file that a call is about to use.
	Resolves(p *kernel.Process, name string)

	// Quit ends the process or the execution once the caller blocks.
	Quit(p *kernel.Process, call string)

	// DiskError returns the error of a fault with which an access to a file fails, or 0. The file has a name, or an inode.
	DiskError(p *kernel.Process, access plan.Access, name string, inode *disk.Inode) syscall.Errno

	// ShortWrite reports that a write with such an error has still written some of its bytes.
	ShortWrite(p *kernel.Process, written, length int)

	// IsDiskFull reports whether a fault keeps files from growing at the moment.
	IsDiskFull(p *kernel.Process) bool
}

// Machine is a computer.
type Machine struct {
	Name string
	Host *network.Host
	Disk *disk.Disk
}

// refuse does not return.
func (s *System) refuse(what string) {
	s.Host.Unsupported(what)
	s.Kernel.Halt()
}
