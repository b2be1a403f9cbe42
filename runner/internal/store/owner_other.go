//go:build !unix

package store

import "os"

// copyOwner does nothing, because a file inherits its permissions from its folder here.
func copyOwner(string, os.FileInfo) error { return nil }
