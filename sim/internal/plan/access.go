package plan

// Access is a use of a disk that can fail.
type Access string

// The accesses.
const (
	Read   Access = "read"
	Write  Access = "write"
	Sync   Access = "sync"
	Open   Access = "open"
	Rename Access = "rename"
	Grow   Access = "grow"   // needs space; only a FullDisk fails it
	Change Access = "change" // any other change, such as a removal; only a read-only disk fails it
)

// Accesses returns the values that Step.Access can have.
func Accesses() []Access { return []Access{"", Read, Write, Sync, Open, Rename} }

// Fails reports whether a step concerns an access.
func (s Step) Fails(a Access) bool {
	switch {
	case a == Grow:
		return s.Kind == FullDisk
	case s.IsReadOnly:
		return a != Read && a != Open
	case a == Change:
		return false
	}
	return s.Kind == DiskError && (s.Access == "" || s.Access == a)
}
