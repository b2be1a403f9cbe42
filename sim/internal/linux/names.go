//go:build linux && (amd64 || arm64)

package linux

import (
	"cmp"
	"io/fs"
	"path"
	"strings"
	"syscall"
	"time"

	"github.com/caulk-go/caulk/sim/internal/disk"
	"github.com/caulk-go/caulk/sim/internal/plan"
)

// name is a name that is absolute, or relative to a folder.
type name struct {
	folder *disk.Inode
	text   string
}

const workingDirectory = -100 // AT_FDCWD

// The flags of the calls that take a folder and a name.
const (
	atNoFollow     = 0x100
	atRemoveFolder = 0x200
	atFollow       = 0x400
	atEmptyPath    = 0x1000
)

// name returns the arguments that are a descriptor of a folder and a name.
func (c call) name(arg int) (name, syscall.Errno) {
	text := c.Text(arg + 1)
	if text == "" {
		return name{}, syscall.ENOENT
	}
	if path.IsAbs(text) || int32(c.Args[arg]) == workingDirectory {
		return c.named(text), 0
	}
	d := c.descriptor(arg)
	if d == nil || d.inode == nil {
		return name{}, syscall.EBADF
	}
	return name{d.inode, text}, 0
}

// named returns a name that can be relative to the working directory.
func (c call) named(text string) name {
	if text != "" && !path.IsAbs(text) && c.own().folder == nil {
		text = c.Folder + "/" + text
	}
	c.Host.Resolves(c.process, text)
	return name{cmp.Or(c.own().folder, c.machine.Disk.Root), text}
}

// find returns what has a name. A device has an inode that belongs to no disk.
func (c call) find(n name, follows bool) (*disk.Inode, syscall.Errno) {
	switch {
	case n.text == "":
		return nil, syscall.ENOENT
	case devices[n.text] != 0:
		return &disk.Inode{Mode: fs.ModeDevice | 0o666, Links: 1}, 0
	}
	inode, errno := n.folder.Find(n.text, follows)
	switch {
	case errno == 0:
	case strings.HasPrefix(n.text, "/proc/"):
		c.Host.Lacks("/proc")
	case strings.HasPrefix(n.text, "/sys/"):
		c.Host.Lacks("/sys")
	case strings.HasPrefix(n.text, "/dev/"):
		c.Host.Lacks("/dev/" + strings.Split(n.text, "/")[2])
	}
	return inode, errno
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

// noFlags tells withInode that no argument has flags.
const noFlags = -1

func withInode(flagsArg int, handle func(call, *disk.Inode) (int, syscall.Errno)) handler {
	has := func(c call, flag uintptr) bool { return flagsArg != noFlags && c.Args[flagsArg]&flag != 0 }
	ofFile := withFile(func(c call, d *descriptor) (int, syscall.Errno) { return handle(c, d.inode) })
	ofName := withName(func(c call, n name) (int, syscall.Errno) {
		inode, errno := c.find(n, !has(c, atNoFollow))
		if errno != 0 {
			return 0, errno
		}
		return handle(c, inode)
	})
	return func(c call) (int, syscall.Errno) {
		if c.Args[1] == 0 || has(c, atEmptyPath) && c.Text(1) == "" {
			return ofFile(c)
		}
		return ofName(c)
	}
}

// checkChange returns an error if the disk is read-only.
func (c call) checkChange(n name) syscall.Errno {
	return c.Host.DiskError(c.process, plan.Change, n.text, nil)
}

// checkSpace returns an error if a name is new, and the disk is read-only or full.
func (c call) checkSpace(n name) syscall.Errno {
	if _, errno := n.folder.Find(n.text, false); errno != syscall.ENOENT {
		return 0
	}
	if errno := c.checkChange(n); errno != 0 {
		return errno
	}
	return c.Host.DiskError(c.process, plan.Grow, n.text, nil)
}

func (c call) create(n name, mode fs.FileMode) (*disk.Inode, syscall.Errno) {
	if errno := c.checkSpace(n); errno != 0 {
		return nil, errno
	}
	inode, errno := n.folder.Create(n.text, mode&^c.own().umask)
	if errno == 0 {
		inode.Modified = time.Now()
	}
	return inode, errno
}

func permissions(arg uintptr) fs.FileMode { return fs.FileMode(arg) & fs.ModePerm }

func openat(c call, n name) (int, syscall.Errno) {
	const onlyPath, tmpfile = 0x200000, 0x400000
	flags := int(c.Args[2])
	creates := flags&syscall.O_CREAT != 0
	mustBeNew := creates && flags&syscall.O_EXCL != 0
	switch {
	case devices[n.text] != 0:
		return c.add(&openFile{device: devices[n.text], flags: flags}), 0
	case flags&tmpfile != 0:
		return c.lacks("O_TMPFILE", syscall.EOPNOTSUPP)
	case creates || flags&syscall.O_TRUNC != 0:
		c.point(true)
	}
	inode, errno := c.find(n, flags&syscall.O_NOFOLLOW == 0 && !mustBeNew)
	if errno == 0 || creates { // libraries look for missing files only at their first use, which must not count for a fault
		errno = cmp.Or(c.Host.DiskError(c.process, plan.Open, n.text, inode), errno)
	}
	switch {
	case errno == syscall.ENOENT && creates:
		inode, errno = c.create(n, permissions(c.Args[3]))
	case errno != 0:
	case mustBeNew:
		errno = syscall.EEXIST
	case inode.Mode.IsDir() && flags&(syscall.O_ACCMODE|syscall.O_CREAT|syscall.O_TRUNC) != syscall.O_RDONLY:
		errno = syscall.EISDIR
	case !inode.Mode.IsDir() && flags&syscall.O_DIRECTORY != 0:
		errno = syscall.ENOTDIR
	case flags&onlyPath != 0:
	case inode.Mode.Type() == fs.ModeSymlink:
		errno = syscall.ELOOP
	case inode.Mode.Type() == fs.ModeSocket:
		errno = syscall.ENXIO
	case flags&(syscall.O_ACCMODE|syscall.O_TRUNC) != syscall.O_RDONLY:
		errno = c.checkChange(n)
		if errno == 0 && flags&syscall.O_TRUNC != 0 {
			errno = resize(inode, 0)
		}
	}
	if errno != 0 {
		return 0, errno
	}
	return c.add(&openFile{inode: inode, flags: flags, failedSyncs: inode.FailedSyncs}), 0
}

func mkdirat(c call, n name) (int, syscall.Errno) {
	c.point(true)
	_, errno := c.create(n, fs.ModeDir|permissions(c.Args[2]))
	return 0, errno
}

func unlinkat(c call, n name) (int, syscall.Errno) {
	c.point(true)
	if errno := c.checkChange(n); errno != 0 {
		return 0, errno
	}
	return 0, n.folder.Remove(n.text, c.Args[2]&atRemoveFolder != 0)
}

func renameat(c call, from name) (int, syscall.Errno) {
	const noReplace = 1
	hasFlags := c.Trap == sysRenameat2 && c.Args[4] != 0
	if hasFlags && c.Args[4] != noReplace {
		return c.lacks("RENAME_EXCHANGE", syscall.EINVAL)
	}
	to, errno := c.name(2)
	if errno != 0 {
		return 0, errno
	}
	c.point(true)
	if _, errno := c.find(to, false); errno == 0 && hasFlags {
		return 0, syscall.EEXIST
	}
	if errno := c.Host.DiskError(c.process, plan.Rename, from.text, nil); errno != 0 {
		return 0, errno
	}
	if errno := c.checkRename(from, to); errno != 0 {
		return 0, errno
	}
	return 0, from.folder.Rename(from.text, to.folder, to.text)
}

// checkRename returns the error of a rename whose new name needs space, or wrongly ends in a slash.
func (c call) checkRename(from, to name) syscall.Errno {
	moved, errno := from.folder.Find(from.text, false)
	switch {
	case errno != 0 || c.Kernel.Legacy.LenientRename:
		return 0
	case !moved.Mode.IsDir() && strings.HasSuffix(to.text, "/"):
		return syscall.ENOTDIR
	}
	return c.Host.DiskError(c.process, plan.Grow, to.text, nil) // a copy-on-write file system needs space even to replace a name
}

func linkat(c call, from name) (int, syscall.Errno) {
	to, errno := c.name(2)
	if errno != 0 {
		return 0, errno
	}
	c.point(true)
	inode, errno := from.folder.Find(from.text, c.Args[4]&atFollow != 0)
	if errno == 0 {
		errno = c.checkSpace(to)
	}
	if errno != 0 {
		return 0, errno
	}
	return 0, to.folder.Link(to.text, inode)
}

func symlinkat(c call) (int, syscall.Errno) {
	target := c.Text(0)
	n, errno := c.name(1)
	if errno != 0 || target == "" {
		return 0, cmp.Or(errno, syscall.ENOENT)
	}
	c.point(true)
	inode, errno := c.create(n, fs.ModeSymlink)
	if errno == 0 {
		inode.Target = target
		inode.Mode |= fs.ModePerm
	}
	return 0, errno
}

func readlinkat(c call, n name) (int, syscall.Errno) {
	if n.text == "/proc/self/exe" && !c.Kernel.Legacy.NoExecutableLink {
		return copy(c.Bytes(2), "/usr/bin/server"), 0
	}
	inode, errno := c.find(n, false)
	if errno != 0 || inode.Target == "" {
		return 0, cmp.Or(errno, syscall.EINVAL)
	}
	return copy(c.Bytes(2), inode.Target), 0
}

func truncate(c call) (int, syscall.Errno) {
	c.point(true)
	n := c.named(c.Text(0))
	inode, errno := c.find(n, true)
	if errno == 0 {
		errno = c.checkChange(n)
	}
	if errno != 0 {
		return 0, errno
	}
	return 0, resize(inode, int64(c.Args[1]))
}

func exists(call, *disk.Inode) (int, syscall.Errno) { return 0, 0 }

func fchmodat(c call, inode *disk.Inode) (int, syscall.Errno) {
	if inode.Target != "" {
		return 0, syscall.EOPNOTSUPP
	}
	inode.Mode = inode.Mode.Type() | permissions(c.Args[2])
	return 0, 0
}

func utimensat(c call, inode *disk.Inode) (int, syscall.Errno) {
	const now, omit = 1<<30 - 1, 1<<30 - 2
	switch times := (*[2]syscall.Timespec)(c.Pointer(2)); {
	case times == nil || times[1].Nsec == now:
		inode.Modified = time.Now()
	case times[1].Nsec != omit:
		inode.Modified = time.Unix(times[1].Unix())
	}
	return 0, 0
}

func fstatat(c call, inode *disk.Inode) (int, syscall.Errno) {
	put(c, 2, status(inode))
	return 0, 0
}

var fileTypes = map[fs.FileMode]uint32{
	0: syscall.S_IFREG, fs.ModeDir: syscall.S_IFDIR, fs.ModeSymlink: syscall.S_IFLNK, fs.ModeSocket: syscall.S_IFSOCK, fs.ModeDevice: syscall.S_IFCHR,
}

func status(inode *disk.Inode) syscall.Stat_t {
	s := syscall.Stat_t{
		Dev: 1, Ino: inode.Number, Mode: fileTypes[inode.Mode.Type()] | uint32(inode.Mode.Perm()), Uid: uint32(uid), Gid: uint32(gid),
		Size: inode.Size() + int64(len(inode.Target)), Blksize: 4096, Blocks: (inode.Size() + 511) / 512,
	}
	for range inode.Links { // the type of the field depends on the processor
		s.Nlink++
	}
	if !inode.Modified.IsZero() {
		s.Mtim = syscall.NsecToTimespec(inode.Modified.UnixNano())
	}
	s.Atim, s.Ctim = s.Mtim, s.Mtim
	return s
}

func getcwd(c call) (int, syscall.Errno) {
	text := c.Folder
	if folder := c.own().folder; folder != nil {
		text = folder.Path()
	}
	if len(c.Bytes(0)) <= len(text) {
		return 0, syscall.ERANGE
	}
	return copy(c.Bytes(0), text+"\x00"), 0
}

func chdir(c call) (int, syscall.Errno) {
	inode, errno := c.find(c.named(c.Text(0)), true)
	if errno != 0 {
		return 0, errno
	}
	return 0, c.enter(inode)
}

func fchdir(c call, d *descriptor) (int, syscall.Errno) { return 0, c.enter(d.inode) }

func (c call) enter(folder *disk.Inode) syscall.Errno {
	if !folder.Mode.IsDir() {
		return syscall.ENOTDIR
	}
	c.own().folder = folder
	return 0
}

func statfs(c call) (int, syscall.Errno) {
	if _, errno := c.find(c.named(c.Text(0)), true); errno != 0 && !c.Kernel.Legacy.StatfsIgnoresPath {
		return 0, errno
	}
	return fstatfs(c, nil)
}

// fstatfs describes a terabyte that is all free, or all used.
func fstatfs(c call, _ *descriptor) (int, syscall.Errno) {
	const blocks = 1 << 28
	s := syscall.Statfs_t{Bsize: 4096, Frsize: 4096, Blocks: blocks, Files: blocks, Ffree: blocks, Namelen: 255}
	if !c.Host.IsDiskFull(c.process) {
		s.Bfree, s.Bavail = blocks, blocks
	}
	put(c, 1, s)
	return 0, 0
}
