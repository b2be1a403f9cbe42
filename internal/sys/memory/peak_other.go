//go:build !unix

package memory

// Peak returns the memory in use, because the maximum is unknown on this system.
func Peak() int64 { return InUse() }
