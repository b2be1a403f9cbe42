//go:build !darwin && !windows

package memory

import "os"

// available returns the number of bytes that this process can still get.
func available() int64 { return availableIn(os.DirFS("/"), 0) }
