// Package disk is a file system in memory that can lose power. Its errors are those of Linux.
//
// The content of a file is durable after its Sync, and the names in a folder after that of the folder. As on ext4, XFS and
// Btrfs, a Sync also makes the creation of its file or folder durable, unless Disk.LostNames is set. Of the rest, a power failure
// keeps any part.
package disk

import (
	"io/fs"
	"slices"
	"strings"
	"time"
)

// Disk is a file system.
type Disk struct {
	Root *Inode

	// Zeros lets a power failure keep the length of a file without its new bytes, as XFS can, and ext4 with data=writeback.
	Zeros bool

	// LostNames makes a new name durable only by a sync of its folder, which is all that POSIX promises.
	LostNames bool

	// SyncsWholeWrites makes a sync of a range cover all of each write that touches the range.
	// See legacy.Behaviours.WideSyncs.
	SyncsWholeWrites bool

	inodes  uint64
	journal []*change // of names, and not yet durable; the oldest first
	written []*Inode  // have had writes that are not durable
}

// Inode is a file, a folder, a symbolic link or the name of a socket.
type Inode struct {
	Number   uint64
	Mode     fs.FileMode
	Modified time.Time
	Links    int    // its names
	Target   string // of a symbolic link

	disk     *Disk
	parent   *Inode // the folder of the last name that it has got
	name     string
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

// New returns a disk that has some folders, with absolute names, and nothing else. It leaves out a name that is not valid.
func New(folders ...string) *Disk {
	d := new(Disk)
	d.Root = d.newInode(fs.ModeDir | 0o755)
	d.Root.parent, d.Root.Links = d.Root, 1
	for _, name := range folders {
		d.AddFolder(name)
	}
	return d
}

// AddFolder makes the missing folders of an absolute name, as far as it is valid. They are durable.
func (d *Disk) AddFolder(name string) {
	at := d.Root
	for part := range strings.FieldsFuncSeq(name, func(c rune) bool { return c == '/' }) {
		if at.names[part] == nil {
			_, errno := at.Create(part, fs.ModeDir|0o755)
			if errno != 0 {
				return
			}
			at.Sync()
		}
		at = at.names[part]
	}
}

func (d *Disk) newInode(mode fs.FileMode) *Inode {
	d.inodes++
	n := &Inode{Number: d.inodes, Mode: mode, disk: d}
	if mode.IsDir() {
		n.names, n.durableNames = map[string]*Inode{}, map[string]*Inode{}
	}
	return n
}

func (d *Disk) change(text string, entries ...entry) *change {
	c := &change{text: text, entries: entries}
	for _, e := range entries {
		if old := e.folder.names[e.name]; old != nil {
			old.Links--
		}
		e.count()
		e.applyTo(e.folder.names)
		e.folder.Modified = time.Now()
	}
	d.journal = append(d.journal, c)
	return c
}

// count tells an inode of its new name.
func (e entry) count() {
	if e.inode != nil {
		e.inode.Links++
		e.inode.parent, e.inode.name = e.folder, e.name
	}
}

func (e entry) applyTo(names map[string]*Inode) {
	if e.inode == nil {
		delete(names, e.name)
	} else {
		names[e.name] = e.inode
	}
}

// buildsOn reports whether an earlier change has created a folder of a change, or shares a name with it.
func (c *change) buildsOn(earlier *change) bool {
	return c.sharesName(earlier) || slices.ContainsFunc(c.entries, func(e entry) bool { return earlier == e.folder.creation })
}

// sharesName reports whether an earlier change has changed one of the names of a change, or has emptied a folder that it removes.
func (c *change) sharesName(earlier *change) bool {
	for _, e := range c.entries {
		touches := func(o entry) bool { return o.folder == c.removed || o.folder == e.folder && o.name == e.name }
		if slices.ContainsFunc(earlier.entries, touches) {
			return true
		}
	}
	return false
}

// commit makes a change durable, after those that it builds on.
func (d *Disk) commit(c *change) { d.commitAfter(c, (*change).buildsOn) }

// commitAfter makes a change durable, after the earlier changes that it needs.
func (d *Disk) commitAfter(c *change, needs func(c, earlier *change) bool) {
	if c == nil || c.isDurable {
		return
	}
	c.isDurable = true
	for _, earlier := range d.journal[:slices.Index(d.journal, c)] {
		if needs(c, earlier) {
			d.commitAfter(earlier, needs)
		}
	}
	for _, e := range c.entries {
		e.applyTo(e.folder.durableNames)
	}
}

// BeginSync returns the function that makes a range of a file, or a folder, durable as it is now. A sync promises nothing for what is
// written while it runs.
func (n *Inode) BeginSync(from, to int64) (end func()) {
	d := n.disk
	writes := n.writes
	changes := []*change{n.creation}
	needs := (*change).buildsOn
	if d.LostNames {
		changes = nil
		needs = (*change).sharesName
	}
	for _, c := range d.journal {
		if slices.ContainsFunc(c.entries, func(e entry) bool { return e.folder == n }) {
			changes = append(changes, c)
		}
	}
	return func() {
		n.syncData(writes, from, to)
		for _, c := range changes {
			d.commitAfter(c, needs)
		}
		d.journal = slices.DeleteFunc(d.journal, func(c *change) bool { return c.isDurable })
	}
}

// Sync is a sync that takes no time.
func (n *Inode) Sync() { n.BeginSync(0, MaxSize)() }

// Sync makes everything durable.
func (d *Disk) Sync() {
	for _, n := range d.written {
		n.Sync()
	}
	for _, c := range d.journal {
		d.commit(c)
	}
	d.journal = nil
}
