// Package disk is a file system in memory that can lose power. Its errors are those of Linux.
//
// The content of a file is durable after its Sync, and the names in a folder after that of the folder. As on ext4, XFS and
// Btrfs, a Sync also makes the creation of its file or folder durable. Of the rest, a power failure keeps any part.
package disk

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Disk is a file system.
type Disk struct {
	Root *Inode

	inodes  uint64
	journal []*change // of names, and not yet durable; the oldest first
	written []*Inode  // have had writes that are not durable
}

// Inode is a file or a folder.
type Inode struct {
	Number   uint64
	Mode     fs.FileMode
	Modified time.Time

	disk     *Disk
	path     string // the last that it has got
	creation *change

	names, durableNames map[string]*Inode
	file
}

// change is an atomic change of some names.
type change struct {
	text      string
	entries   []entry
	removed   *Inode // loses its name; can be nil
	isDurable bool
}

// entry makes a name refer to an inode, or to nothing.
type entry struct {
	folder *Inode
	name   string
	inode  *Inode
}

// New returns a disk that has some folders, with absolute names, and nothing else.
func New(folders ...string) *Disk {
	d := new(Disk)
	d.Root = d.newInode("/", fs.ModeDir|0o755)
	for _, name := range folders {
		at := d.Root
		for part := range strings.FieldsFuncSeq(name, func(c rune) bool { return c == '/' }) {
			if at.names[part] == nil {
				made, _ := at.Create(part, fs.ModeDir|0o755) // at is a folder, and the name is free
				made.Sync()
			}
			at = at.names[part]
		}
	}
	return d
}

func (d *Disk) newInode(path string, mode fs.FileMode) *Inode {
	d.inodes++
	n := &Inode{Number: d.inodes, Mode: mode, disk: d, path: path}
	if mode.IsDir() {
		n.names, n.durableNames = map[string]*Inode{}, map[string]*Inode{}
	}
	return n
}

// maxName is the limit of the bytes in one element of a name.
const maxName = 255

// Find returns what has a name, which is relative to a folder and has no "..".
func (n *Inode) Find(name string) (*Inode, syscall.Errno) {
	for part := range strings.SplitSeq(name, "/") {
		switch {
		case !n.Mode.IsDir():
			return nil, syscall.ENOTDIR
		case part == "" || part == ".":
		case len(part) > maxName:
			return nil, syscall.ENAMETOOLONG
		case n.names[part] == nil:
			return nil, syscall.ENOENT
		default:
			n = n.names[part]
		}
	}
	return n, 0
}

// parent returns the folder in which a name is, and its last element.
func (n *Inode) parent(name string) (folder *Inode, base string, errno syscall.Errno) {
	dir, base := path.Split(path.Clean(name))
	folder, errno = n.Find(dir)
	switch {
	case errno != 0:
	case base == "" || base == ".":
		errno = syscall.EEXIST
	case len(base) > maxName:
		errno = syscall.ENAMETOOLONG
	}
	return folder, base, errno
}

// Names returns the names in a folder, sorted.
func (n *Inode) Names() []string { return slices.Sorted(maps.Keys(n.names)) }

// Create makes a file or a folder.
func (n *Inode) Create(name string, mode fs.FileMode) (*Inode, syscall.Errno) {
	folder, base, errno := n.parent(name)
	if errno != 0 {
		return nil, errno
	}
	if folder.names[base] != nil {
		return nil, syscall.EEXIST
	}
	made := n.disk.newInode(path.Join(folder.path, base), mode)
	made.creation = n.disk.change("the creation of "+made.path, entry{folder, base, made})
	return made, 0
}

// Link gives a file one more name.
func (n *Inode) Link(name string, file *Inode) syscall.Errno {
	folder, base, errno := n.parent(name)
	switch {
	case errno != 0:
		return errno
	case folder.names[base] != nil:
		return syscall.EEXIST
	case file.Mode.IsDir():
		return syscall.EPERM
	}
	n.disk.change("the link "+path.Join(folder.path, base), entry{folder, base, file})
	return 0
}

// Remove removes the name of a file, or of an empty folder.
func (n *Inode) Remove(name string, isFolder bool) syscall.Errno {
	folder, base, errno := n.parent(name)
	if errno == 0 {
		errno = folder.names[base].checkRemoval(isFolder)
	}
	if errno == 0 {
		removed := folder.names[base]
		n.disk.change("the removal of "+path.Join(folder.path, base), entry{folder, base, nil}).removed = removed
	}
	return errno
}

func (n *Inode) checkRemoval(isFolder bool) syscall.Errno {
	switch {
	case n == nil:
		return syscall.ENOENT
	case n.Mode.IsDir() && !isFolder:
		return syscall.EISDIR
	case !n.Mode.IsDir() && isFolder:
		return syscall.ENOTDIR
	case len(n.names) > 0:
		return syscall.ENOTEMPTY
	}
	return 0
}

// Rename moves a name to one that is relative to another folder, in place of what has that.
func (n *Inode) Rename(name string, other *Inode, newName string) syscall.Errno {
	from, oldBase, errno := n.parent(name)
	if errno != 0 {
		return errno
	}
	to, newBase, errno := other.parent(newName)
	if errno != 0 {
		return errno
	}
	moved, replaced := from.names[oldBase], to.names[newBase]
	switch {
	case moved == nil:
		return syscall.ENOENT
	case moved == replaced:
		return 0
	case moved.contains(to):
		return syscall.EINVAL
	case replaced != nil && replaced.checkRemoval(moved.Mode.IsDir()) != 0:
		return replaced.checkRemoval(moved.Mode.IsDir())
	}
	moved.path = path.Join(to.path, newBase)
	n.disk.change("the rename of "+path.Join(from.path, oldBase)+" to "+moved.path, entry{from, oldBase, nil}, entry{to, newBase, moved}).removed = replaced
	return 0
}

func (n *Inode) contains(other *Inode) bool {
	return n == other || slices.ContainsFunc(n.Names(), func(name string) bool { return n.names[name].contains(other) })
}

func (d *Disk) change(text string, entries ...entry) *change {
	c := &change{text: text, entries: entries}
	for _, e := range entries {
		e.applyTo(e.folder.names)
		e.folder.Modified = time.Now()
	}
	d.journal = append(d.journal, c)
	return c
}

func (e entry) applyTo(names map[string]*Inode) {
	if e.inode == nil {
		delete(names, e.name)
	} else {
		names[e.name] = e.inode
	}
}

// commit makes a change durable, after those that it builds on: the creation of its folders, earlier ones of its names,
// and those that have emptied a folder that it removes.
func (d *Disk) commit(c *change) {
	if c == nil || c.isDurable {
		return
	}
	c.isDurable = true
	for _, e := range c.entries {
		d.commit(e.folder.creation)
		for _, earlier := range d.journal[:slices.Index(d.journal, c)] {
			if slices.ContainsFunc(earlier.entries, func(o entry) bool { return o.folder == c.removed || o.folder == e.folder && o.name == e.name }) {
				d.commit(earlier)
			}
		}
	}
	for _, e := range c.entries {
		e.applyTo(e.folder.durableNames)
	}
}

// BeginSync returns the function that makes a file or a folder durable, as it is now. A sync promises nothing for what is
// written while it runs.
func (n *Inode) BeginSync() (end func()) {
	d := n.disk
	writes := n.synced + len(n.pending)
	changes := []*change{n.creation}
	for _, c := range d.journal {
		if slices.ContainsFunc(c.entries, func(e entry) bool { return e.folder == n }) {
			changes = append(changes, c)
		}
	}
	return func() {
		n.syncData(writes)
		for _, c := range changes {
			d.commit(c)
		}
		d.journal = slices.DeleteFunc(d.journal, func(c *change) bool { return c.isDurable })
	}
}

// Sync is a sync that takes no time.
func (n *Inode) Sync() { n.BeginSync()() }
