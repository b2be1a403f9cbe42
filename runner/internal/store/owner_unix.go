//go:build unix

package store

import (
	"os"
	"syscall"
)

// copyOwner gives a file the owner of another, so that one start as root locks no service out.
func copyOwner(name string, from os.FileInfo) error {
	owner := from.Sys().(*syscall.Stat_t)
	return os.Chown(name, int(owner.Uid), int(owner.Gid))
}
