// Package legacy names the ways in which earlier releases simulated a cluster differently.
//
// A stored plan counts points, and its random numbers depend on the time. So it gives the same
// execution only if the simulation behaves exactly as in the release that wrote the plan's format,
// even where that release differed from Linux.
package legacy

// Behaviours has a field for each difference from today's simulation, which is the zero value.
type Behaviours struct {
	// Scheduling and random numbers

	// CoarseEvents makes no events of the functions of sync/atomic, of runtime.fastrand, and of a
	// select with more than 64 cases.
	CoarseEvents bool

	// UnlimitedAtomics treats a function of sync/atomic like any other operation: each call can be
	// a point, can make its process late, and counts towards the limit of a loop.
	UnlimitedAtomics bool

	// CountsTrieOperations counts the operations inside a sync.Map towards a loop.
	CountsTrieOperations bool

	// SteepLoopHolds doubles the holds of a long loop in each round, and so allows it fewer rounds.
	SteepLoopHolds bool

	// UnlimitedActivity allows any number of wake-ups and packets in a simulated second.
	UnlimitedActivity bool

	// DrawsForEveryRange draws a random number for a range over a map in unchecked code, too.
	DrawsForEveryRange bool

	// FourMapOrders gives a map with more than eight keys one of only four orders.
	FourMapOrders bool

	// FixedIndirectRanges gives one order to a map that reflect or an encoder visits for checked code.
	FixedIndirectRanges bool

	// SharedUUIDs makes the IDs of uuid.NewV7 rise across all nodes, even if those are isolated.
	SharedUUIDs bool

	// Clocks

	// StaggersOnlyFirstBoot adds a random delay to the first start of a node, and none to restarts.
	StaggersOnlyFirstBoot bool

	// NoDiskTicks leaves the clocks as they are when a disk changes.
	NoDiskTicks bool

	// NoMonotonicReading makes time.Now return only the wall clock.
	NoMonotonicReading bool

	// KeepsUptime lets a machine's monotonic clock go on after a power failure.
	KeepsUptime bool

	// NoCPUClocks makes the clocks of CPU time show the monotonic clock.
	NoCPUClocks bool

	// Files

	// ZerosBeyondMappedEnd lets a program read a mapping beyond the end of its file.
	ZerosBeyondMappedEnd bool

	// UnalignedDirectIO accepts any offset and length with O_DIRECT.
	UnalignedDirectIO bool

	// BasicFallocate punches no holes, and accepts an empty or negative range.
	BasicFallocate bool

	// SortedFolders lists the names in a folder in sorted order.
	SortedFolders bool

	// NoRecordLocks grants every lock of fcntl, and does not record it.
	NoRecordLocks bool

	// NoExecutableLink has no /proc/self/exe.
	NoExecutableLink bool

	// StatfsIgnoresPath lets statfs succeed for a path that does not exist.
	StatfsIgnoresPath bool

	// ListsRemovedFolders lets getdents succeed for a folder that has been removed.
	ListsRemovedFolders bool

	// LenientRename needs no space, and accepts a slash after the new name of a file.
	LenientRename bool

	// SyncNeedsNoSpace lets a sync succeed on a full disk.
	SyncNeedsNoSpace bool

	// WideSyncs makes too much durable: a write with O_DSYNC syncs its whole file, and the sync of
	// a range syncs all of each write that it touches.
	WideSyncs bool

	// NoLowDescriptors gives out no low numbers of file descriptors, which can be used again.
	NoLowDescriptors bool

	// NoHomeFolder leaves the user's home folder out of a new disk.
	NoHomeFolder bool

	// Sockets

	// IgnoresReusePort gives SO_REUSEPORT no effect.
	IgnoresReusePort bool

	// IgnoresReuseAddress gives SO_REUSEADDR no effect on UDP.
	IgnoresReuseAddress bool

	// AcceptsUDPOffloads lets a program set the options of UDP, which have no effect.
	AcceptsUDPOffloads bool

	// UnlimitedKeepAlive accepts times and counts of keep-alive that are too large for Linux.
	UnlimitedKeepAlive bool

	// FewReadableOptions makes getsockopt fail for each option that it does not know by name.
	FewReadableOptions bool

	// NoAcceptConn leaves SO_ACCEPTCONN unset on a listening socket.
	NoAcceptConn bool

	// UndoubledBuffers makes getsockopt show the size of a buffer as it was set.
	UndoubledBuffers bool

	// NoPollError leaves a socket's pending error out of the events of a poll.
	NoPollError bool

	// NoImplicitBind gives no port to a socket that listens without having been bound.
	NoImplicitBind bool

	// The network

	// NoTCPTimeouts makes TCP try for ever. Keep-alive sends one probe, and only to a peer that has
	// lost power. An accepted connection inherits no timeouts from its listener.
	NoTCPTimeouts bool

	// NoWindowProbes keeps a sender with a full window from probing a peer that has lost power.
	NoWindowProbes bool

	// ResetFollowsAllData delivers all that was written before a reset, even if it was not sent
	// yet.
	ResetFollowsAllData bool

	// ShutsEndedConnections lets shutdown succeed after both directions have ended.
	ShutsEndedConnections bool

	// SendsEmptyWrites treats a write of no bytes like any other write.
	SendsEmptyWrites bool

	// UnlimitedBacklog lets any number of connections wait for accept.
	UnlimitedBacklog bool

	// MirrorsLoopback sends to a loopback address from that same address, not from 127.0.0.1.
	MirrorsLoopback bool

	// NoDatagramOverhead counts only the data of a datagram against the receive buffer.
	NoDatagramOverhead bool

	// RoutesFromLoopback lets a socket that is bound to its node's loopback reach other nodes.
	RoutesFromLoopback bool

	// World.TB

	// LateUndo keeps the effects of Chdir and Setenv during all simulated cleanups.
	LateUndo bool

	// TestContextInFinally gives Finally the context of the real test, which outlasts the cleanups.
	TestContextInFinally bool
}
