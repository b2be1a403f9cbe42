package legacy

// Format is a format of plans that only earlier releases make. The zero value stands for today's.
type Format string

// The earlier formats, as files name them.
const (
	V1 Format = "caulk/plan/v1"
	V2 Format = "caulk/plan/v2"
	V3 Format = "caulk/plan/v3"
	V4 Format = "caulk/plan/v4" // has neither small buffers nor stalls of nested read locks
)

// Formats returns all earlier formats.
func Formats() []Format { return []Format{V1, V2, V3, V4} }

// Behaviours returns how plans of the format are simulated. No other code compares formats.
func (f Format) Behaviours() Behaviours {
	isV1 := f == V1
	isV2 := f == V2
	isV3 := f == V3
	isV4 := f == V4
	return Behaviours{
		CoarseEvents:         isV1,
		UnlimitedAtomics:     isV2,
		CountsTrieOperations: isV1,
		SteepLoopHolds:       isV1,
		UnlimitedActivity:    isV1,
		DrawsForEveryRange:   isV1,
		FourMapOrders:        isV1,
		FixedIndirectRanges:  isV1 || isV2 || isV3 || isV4,
		SharedUUIDs:          isV1 || isV2 || isV3 || isV4,

		StaggersOnlyFirstBoot: isV1,
		NoDiskTicks:           isV1,
		NoMonotonicReading:    isV1,
		KeepsUptime:           isV1 || isV2,
		NoCPUClocks:           isV1 || isV2,

		ZerosBeyondMappedEnd: isV1,
		UnalignedDirectIO:    isV1,
		BasicFallocate:       isV1,
		SortedFolders:        isV1,
		NoRecordLocks:        isV1,
		NoExecutableLink:     isV1,
		StatfsIgnoresPath:    isV1,
		ListsRemovedFolders:  isV1 || isV2,
		LenientRename:        isV1 || isV2,
		SyncNeedsNoSpace:     isV1 || isV2,
		WideSyncs:            isV1 || isV2,
		NoLowDescriptors:     isV1 || isV2,
		NoHomeFolder:         isV1 || isV2,

		IgnoresReusePort:    isV1,
		IgnoresReuseAddress: isV1 || isV2,
		AcceptsUDPOffloads:  isV1,
		UnlimitedKeepAlive:  isV1 || isV2,
		FewReadableOptions:  isV1,
		NoAcceptConn:        isV1 || isV2,
		UndoubledBuffers:    isV1 || isV2,
		NoPollError:         isV1 || isV2,
		NoImplicitBind:      isV1 || isV2,

		NoTCPTimeouts:         isV1,
		NoWindowProbes:        isV1,
		ResetFollowsAllData:   isV1,
		ShutsEndedConnections: isV1,
		SendsEmptyWrites:      isV1,
		UnlimitedBacklog:      isV1,
		MirrorsLoopback:       isV1,
		NoDatagramOverhead:    isV1,
		RoutesFromLoopback:    isV1 || isV2 || isV3,

		LateUndo:             isV1 || isV2 || isV3,
		TestContextInFinally: isV1 || isV2 || isV3,
	}
}
