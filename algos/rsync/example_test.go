package rsync_test

import (
	"fmt"

	"github.com/caulk-go/caulk/algos/rsync"
)

// Each broken twin lacks a checksum, and names the bug that follows.
func ExampleAlgorithms() {
	for _, twin := range rsync.Algorithms()[1:] {
		fmt.Printf("%s: %s\n", twin.Name, twin.Bug)
	}
	// Output:
	// rsync-weak: two blocks have the same weak checksum, and the wrong one is copied
	// rsync-edited: the old file is edited between its checksums and the copying of its blocks
}
