//go:build linux && (amd64 || arm64)

package linux

import (
	"io/fs"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
)

// name is a name relative to a folder.
type name struct {
	folder *disk.Inode
	text   string
}

const workingDirectory = -100 // AT_FDCWD

// name returns the arguments that are a descriptor of a folder and a name.
func (c call) name(arg int) (name, syscall.Errno) {
	text := c.Text(arg + 1)
	if text == "" {
		return name{}, syscall.ENOENT
	}
	if path.IsAbs(text) || int32(c.Args[arg]) == workingDirectory {
		return c.absolute(text)
	}
	d := c.descriptor(arg)
	if d == nil || d.inode == nil {
		return name{}, syscall.EBADF
	}
	return c.resolve(d.inode, text)
}

func (c call) absolute(text string) (name, syscall.Errno) {
	if !path.IsAbs(text) {
		text = c.Folder + "/" + text
	}
	return c.resolve(c.machine.Disk.Root, text)
}

// resolve cleans a name. It returns the errors that cleaning would hide: only a folder can be followed by "..", "." or nothing.
func (c call) resolve(folder *disk.Inode, text string) (name, syscall.Errno) {
	cleaned := ""
	if path.IsAbs(text) {
		cleaned = "/"
	}
	for part := range strings.SplitSeq(text, "/") {
		if part == "" || part == "." || part == ".." {
			switch _, errno := folder.Find(cleaned + "/"); {
			case errno == syscall.ENOTDIR, errno != 0 && part == "..":
				return name{}, errno
			case part == ".." && path.Clean(cleaned) == ".":
				c.refuse("a name that leaves an open folder")
			}
		}
		cleaned = path.Join(cleaned, part)
	}
	return name{folder, cleaned}, 0
}

func withName(handle func(call, name) (int, syscall.Errno)) handler {
	return func(c call) (int, syscall.Errno) {
		n, errno := c.name(0)
		if errno != 0 {
			return 0, errno
		}
		return handle(c, n)
	}
}

func withInode(handle func(call, *disk.Inode) (int, syscall.Errno)) handler {
	return withName(func(c call, n name) (int, syscall.Errno) {
		inode, errno := n.folder.Find(n.text)
		if errno != 0 {
			return 0, errno
		}
		return handle(c, inode)
	})
}

func (n name) create(mode fs.FileMode) (*disk.Inode, syscall.Errno) {
	const umask = 0o022
	inode, errno := n.folder.Create(n.text, mode&^umask)
	if errno == 0 {
		inode.Modified = time.Now()
	}
	return inode, errno
}

func permissions(arg uintptr) fs.FileMode { return fs.FileMode(arg) & fs.ModePerm }

func openat(c call, n name) (int, syscall.Errno) {
	const tmpfile = 0x400000
	flags := int(c.Args[2])
	switch {
	case n.text == "/dev/null":
		return c.add(&descriptor{flags: flags}), 0
	case strings.HasPrefix(n.text, "/dev/"):
		c.refuse("the device " + n.text)
	case flags&tmpfile != 0:
		c.refuse("O_TMPFILE")
	case flags&(syscall.O_CREAT|syscall.O_TRUNC) != 0:
		c.point(true)
	}
	inode, errno := n.folder.Find(n.text)
	switch {
	case errno == syscall.ENOENT && flags&syscall.O_CREAT != 0:
		inode, errno = n.create(permissions(c.Args[3]))
	case errno != 0:
	case flags&syscall.O_CREAT != 0 && flags&syscall.O_EXCL != 0:
		errno = syscall.EEXIST
	case inode.Mode.IsDir() && flags&(syscall.O_ACCMODE|syscall.O_CREAT|syscall.O_TRUNC) != syscall.O_RDONLY:
		errno = syscall.EISDIR
	case !inode.Mode.IsDir() && flags&syscall.O_DIRECTORY != 0:
		errno = syscall.ENOTDIR
	case flags&syscall.O_TRUNC != 0:
		inode.Truncate(0)
	}
	if errno != 0 {
		return 0, errno
	}
	return c.add(&descriptor{inode: inode, flags: flags}), 0
}

func mkdirat(c call, n name) (int, syscall.Errno) {
	c.point(true)
	_, errno := n.create(fs.ModeDir | permissions(c.Args[2]))
	return 0, errno
}

func unlinkat(c call, n name) (int, syscall.Errno) {
	const removeFolder = 0x200
	c.point(true)
	return 0, n.folder.Remove(n.text, c.Args[2]&removeFolder != 0)
}

func renameat(c call, from name) (int, syscall.Errno) {
	if c.Trap == sysRenameat2 && c.Args[4] != 0 {
		c.refuse("a flag of renameat2")
	}
	to, errno := c.name(2)
	if errno != 0 {
		return 0, errno
	}
	c.point(true)
	return 0, from.folder.Rename(from.text, to.folder, to.text)
}

func linkat(c call, from name) (int, syscall.Errno) {
	to, errno := c.name(2)
	if errno != 0 {
		return 0, errno
	}
	c.point(true)
	inode, errno := from.folder.Find(from.text)
	if errno != 0 {
		return 0, errno
	}
	return 0, to.folder.Link(to.text, inode)
}

func truncate(c call) (int, syscall.Errno) {
	c.point(true)
	n, errno := c.absolute(c.Text(0))
	if errno != 0 {
		return 0, errno
	}
	inode, errno := n.folder.Find(n.text)
	if errno != 0 {
		return 0, errno
	}
	return 0, resize(inode, int64(c.Args[1]))
}

func exists(call, *disk.Inode) (int, syscall.Errno)     { return 0, 0 }
func readlinkat(call, *disk.Inode) (int, syscall.Errno) { return 0, syscall.EINVAL }

func fchmodat(c call, inode *disk.Inode) (int, syscall.Errno) {
	inode.Mode = inode.Mode.Type() | permissions(c.Args[2])
	return 0, 0
}

func utimensat(c call) (int, syscall.Errno) {
	const now, omit = 1<<30 - 1, 1<<30 - 2
	if c.Args[1] == 0 {
		c.refuse("futimens")
	}
	return withInode(func(c call, inode *disk.Inode) (int, syscall.Errno) {
		switch times := (*[2]syscall.Timespec)(c.Pointer(2)); {
		case times == nil || times[1].Nsec == now:
			inode.Modified = time.Now()
		case times[1].Nsec != omit:
			inode.Modified = time.Unix(times[1].Unix())
		}
		return 0, 0
	})(c)
}

func fstatat(c call, inode *disk.Inode) (int, syscall.Errno) {
	*(*syscall.Stat_t)(c.Pointer(2)) = status(inode)
	return 0, 0
}

func status(inode *disk.Inode) syscall.Stat_t {
	s := syscall.Stat_t{Dev: 1, Ino: inode.Number, Nlink: 1, Mode: syscall.S_IFREG, Size: inode.Size(), Blksize: 4096, Blocks: (inode.Size() + 511) / 512}
	if inode.Mode.IsDir() {
		s.Mode = syscall.S_IFDIR
	}
	s.Mode |= uint32(inode.Mode.Perm())
	if !inode.Modified.IsZero() {
		s.Mtim = syscall.NsecToTimespec(inode.Modified.UnixNano())
	}
	return s
}

func getcwd(c call) (int, syscall.Errno) {
	if len(c.Bytes(0)) <= len(c.Folder) {
		return 0, syscall.ERANGE
	}
	return copy(c.Bytes(0), c.Folder+"\x00"), 0
}

// statfs describes a terabyte that is all free.
func statfs(c call) (int, syscall.Errno) {
	const blocks = 1 << 28
	*(*syscall.Statfs_t)(c.Pointer(1)) = syscall.Statfs_t{Bsize: 4096, Frsize: 4096, Blocks: blocks, Bfree: blocks, Bavail: blocks, Files: blocks, Ffree: blocks, Namelen: 255}
	return 0, 0
}
