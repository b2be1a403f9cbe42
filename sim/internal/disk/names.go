package disk

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"syscall"
)

// A name is absolute, or relative to the folder whose method gets it. It is resolved as path_resolution(7) describes.

const (
	maxName     = 255 // the bytes in one element of a name
	maxSymlinks = 40  // that one resolution follows
)

// Find returns what has a name. follows says whether a symbolic link at its end is followed.
func (n *Inode) Find(name string, follows bool) (*Inode, syscall.Errno) {
	return n.find(name, follows, new(int))
}

func (n *Inode) find(name string, follows bool, symlinks *int) (*Inode, syscall.Errno) {
	e, errno := n.locate(name, follows || strings.HasSuffix(name, "/"), symlinks)
	if errno == 0 && e.inode == nil {
		errno = syscall.ENOENT
	}
	return e.inode, errno
}

// locate returns the entry for the last element of a name, which need not exist.
func (n *Inode) locate(name string, follows bool, symlinks *int) (e entry, errno syscall.Errno) {
	dir, base := path.Split(strings.TrimRight(name, "/"))
	if base == "" {
		return entry{n.disk.Root, ".", n.disk.Root}, 0
	}
	if dir != "" {
		n, errno = n.find(dir, true, symlinks)
	}
	switch {
	case errno != 0:
		return e, errno
	case !n.Mode.IsDir():
		return e, syscall.ENOTDIR
	case len(base) > maxName:
		return e, syscall.ENAMETOOLONG
	case base == ".":
		return entry{n, ".", n}, 0
	case base == "..":
		return entry{n.parent, ".", n.parent}, 0
	}
	e = entry{n, base, n.names[base]}
	if follows && e.inode != nil && e.inode.Target != "" {
		*symlinks++
		if *symlinks > maxSymlinks {
			return entry{}, syscall.ELOOP
		}
		e, errno = n.locate(e.inode.Target, true, symlinks)
	}
	if e.inode != nil && !e.inode.Mode.IsDir() && strings.HasSuffix(name, "/") {
		return entry{}, syscall.ENOTDIR
	}
	return e, errno
}

// vacancy returns the entry for a new name.
func (n *Inode) vacancy(name string, follows bool) (entry, syscall.Errno) {
	e, errno := n.locate(name, follows, new(int))
	switch {
	case errno != 0:
	case e.inode != nil:
		errno = syscall.EEXIST
	case e.folder.Links == 0:
		errno = syscall.ENOENT
	}
	return e, errno
}

func (e entry) path() string { return path.Join(e.folder.Path(), e.name) }

// Path returns the absolute name that a file or folder has got last.
func (n *Inode) Path() string {
	if n == n.disk.Root {
		return "/"
	}
	return path.Join(n.parent.Path(), n.name)
}

// Names returns the names in a folder, sorted.
func (n *Inode) Names() []string { return slices.Sorted(maps.Keys(n.names)) }

// Create makes a file, a folder, a socket or a symbolic link, whose Target the caller must set.
func (n *Inode) Create(name string, mode fs.FileMode) (*Inode, syscall.Errno) {
	e, errno := n.vacancy(name, mode.IsRegular())
	if errno != 0 {
		return nil, errno
	}
	if !mode.IsDir() && strings.HasSuffix(name, "/") {
		return nil, syscall.EISDIR
	}
	e.inode = n.disk.newInode(mode)
	e.inode.creation = n.disk.change("the creation of "+e.path(), e)
	return e.inode, 0
}

// Link gives a file one more name.
func (n *Inode) Link(name string, file *Inode) syscall.Errno {
	e, errno := n.vacancy(name, false)
	switch {
	case errno != 0:
		return errno
	case file.Mode.IsDir():
		return syscall.EPERM
	}
	e.inode = file
	n.disk.change("the link "+e.path(), e)
	return 0
}

// Remove removes the name of a file, or of an empty folder.
func (n *Inode) Remove(name string, isFolder bool) syscall.Errno {
	e, errno := n.locate(name, false, new(int))
	switch {
	case errno != 0:
		return errno
	case e.name == "." && isFolder:
		return syscall.EINVAL
	case e.inode.checkRemoval(isFolder) != 0:
		return e.inode.checkRemoval(isFolder)
	}
	n.disk.change("the removal of "+e.path(), entry{e.folder, e.name, nil}).removed = e.inode
	return 0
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
	from, errno := n.locate(name, false, new(int))
	if errno != 0 {
		return errno
	}
	to, errno := other.locate(newName, false, new(int))
	moved, replaced := from.inode, to.inode
	switch {
	case errno != 0:
		return errno
	case from.name == "." || to.name == ".":
		return syscall.EBUSY
	case moved == nil || to.folder.Links == 0:
		return syscall.ENOENT
	case moved == replaced:
		return 0
	case moved.contains(to.folder):
		return syscall.EINVAL
	case replaced != nil && replaced.checkRemoval(moved.Mode.IsDir()) != 0:
		return replaced.checkRemoval(moved.Mode.IsDir())
	}
	from.inode, to.inode = nil, moved
	n.disk.change("the rename of "+from.path()+" to "+to.path(), from, to).removed = replaced
	return 0
}

func (n *Inode) contains(folder *Inode) bool {
	return n == folder || folder != n.disk.Root && n.contains(folder.parent)
}

// walk visits the entries in and below a folder, sorted by their names.
func (n *Inode) walk(visit func(entry)) {
	for _, name := range n.Names() {
		visit(entry{n, name, n.names[name]})
		n.names[name].walk(visit)
	}
}
