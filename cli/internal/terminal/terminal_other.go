//go:build !windows

package terminal

import "os"

// supportsEscapes reports whether a terminal understands escape sequences.
func supportsEscapes(*os.File) bool { return true }
