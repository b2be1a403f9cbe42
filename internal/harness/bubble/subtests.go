package bubble

import (
	"testing"
	"unsafe"
)

// Subtest is a call of testing.T.Run on a node.
type Subtest = struct {
	Name     string  // as it was passed
	Function uintptr // the address of its code
	HasEnded bool
}

// TestUse is what the goroutines of nodes, and those in Adopt, have done with package testing. A
// real test is one that they have not started.
type TestUse = struct {
	Subtests        []*Subtest // in the order of their starts
	ChangesRealTest bool       // they have failed or skipped one, or added a cleanup to it

	// DefersSubtest says that a subtest in Adopt has called Parallel to wait for a real test, and was
	// skipped. On a node, that call is the event "unsupported".
	DefersSubtest bool
}

// testWatcher is what cli/internal/overlay/added/subtests.go.txt adds.
type testWatcher interface {
	CaulkAdopt(g unsafe.Pointer)
	CaulkTakeUse() TestUse
}

var watchesTests, _ = any((*testing.T)(nil)).(testWatcher)

// Adopt calls a function outside of the driven bubble, and counts its use of package testing as
// that of a node. Only one goroutine can be in it at a time.
func Adopt(f func()) {
	watchesTests.CaulkAdopt(drives.CaulkSelf())
	defer watchesTests.CaulkAdopt(nil)
	f()
}

// TakeTestUse returns what has happened since its last call.
func TakeTestUse() TestUse { return watchesTests.CaulkTakeUse() }
