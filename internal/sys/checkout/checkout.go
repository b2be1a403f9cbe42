// Package checkout separates the tests that need a checkout of caulk from the tests that also run in a user's
// module cache, as with go test all.
//
// A folder of test data with a go.mod is not in the module that users download, which keeps the module small.
package checkout

import (
	"runtime/debug"
	"testing"
)

// Require skips the test if it belongs to a downloaded module.
func Require(t testing.TB) {
	t.Helper()
	if isDownloaded() {
		t.Skip("needs a checkout of caulk")
	}
}

// isDownloaded reports whether the module of the running test has a checksum, which no module in a checkout has.
func isDownloaded() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && info.Main.Sum != ""
}
