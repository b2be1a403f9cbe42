package bubble

// Clocks are the clocks of the nodes of a driven bubble. All times are in nanoseconds. The runtime calls the method also while it
// runs timers, so it must only compute.
type Clocks = interface {
	// Read returns what time.Now shows on a node. local is the bubble's time since 1970, with the drift of the node. wall must not be
	// negative. If monotonic is 0, the time has no such reading.
	Read(node *Node, local int64) (wall, monotonic int64)
}

// Fcntl is the request that package os makes in place of that system call.
const Fcntl = 1 << 21

// SetClocks sets the clocks of the caller's bubble.
func SetClocks(c Clocks) { drives.CaulkSetClocks(c) }
