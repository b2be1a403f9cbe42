//go:build !unix

package process

// ownListeners finds none on this system, where a dial of a stream waits in the poller, and is refused in any case.
func ownListeners() listeners { return listeners{} }
