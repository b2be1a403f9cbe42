// Prepare makes this checkout ready for a release, and prints the tags that the release needs.
//
// Usage:
//
//	go -C tools/release run ./prepare v0.3.0
//
// It names the version in CHANGELOG.md, and makes every module require the others in this version. It creates no
// commit and no tag, and can be repeated. make release also records the release for the upgrade gate.
package main

import (
	"fmt"
	"os"

	"github.com/caulk-go/caulk/tools/release"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "name one version, such as v0.3.0")
		os.Exit(2)
	}
	tags, err := release.Prepare("../..", os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "cannot prepare the release:", err)
		os.Exit(2)
	}
	for _, tag := range tags {
		fmt.Println(tag)
	}
}
