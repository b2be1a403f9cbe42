// Package linux answers the system calls of simulated processes from their network and their disks.
//
// It gets every call that a process makes through package syscall or golang.org/x/sys. It makes none of them for real, and refuses
// those that it does not know. So no process can reach a real socket or file.
package linux

import (
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/kernel"
	"github.com/caulk-go/caulk/sim/internal/network"
)

// System is the operating system of all machines of an execution.
type System struct {
	Kernel   *kernel.Kernel
	Machines []Machine // by kernel.Process.Machine
	Folder   string    // the working directory of every process
	Jitter   time.Duration

	Print  func(p *kernel.Process, text []byte) // for the standard streams; must not keep the text
	Refuse func(what string)                    // ends the execution once the caller blocks

	// Descriptors are not reused, and any process can use any: a test can call into a node from outside.
	open     []*descriptor
	mappings []mapping
}

// Machine is a computer.
type Machine struct {
	Name string
	Host *network.Host
	Disk *disk.Disk
}

// firstDescriptor is above all real ones.
const firstDescriptor = 1 << 24

// descriptor is an open socket, file or folder, or with neither, /dev/null.
type descriptor struct {
	owner    *kernel.Process
	isClosed bool
	flags    int

	socket     *network.Socket
	directions [2]direction // for reads and writes
	isClosing  bool

	inode  *disk.Inode
	offset int64
	names  []string // of a folder, as they were at the first read
	lock   int      // of flock, or 0
}

type direction struct {
	deadline time.Duration // 0: none
	alarm    time.Duration // the deadline at which the queue will be woken
	queue    kernel.Queue
}

// mapping is memory from mmap.
type mapping struct {
	data  []byte
	inode *disk.Inode // or nil
}

// refuse does not return.
func (s *System) refuse(what string) {
	s.Refuse(what)
	s.Kernel.Halt()
}

// Exit closes the descriptors of a process that has ended.
func (s *System) Exit(p *kernel.Process) {
	for _, d := range s.open {
		if d.owner == p {
			s.close(d)
		}
	}
}

func (s *System) close(d *descriptor) {
	d.isClosed, d.lock = true, 0
	if d.socket != nil {
		d.socket.Close()
		s.unblock(d)
	}
}

func (s *System) unblock(d *descriptor) {
	d.isClosing = true
	for i := range d.directions {
		s.Kernel.Wake(&d.directions[i].queue)
	}
}
