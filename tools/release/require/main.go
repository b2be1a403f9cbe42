// Require makes every module of this checkout require the others at a commit, and prints the version of that commit.
//
// Usage:
//
//	go -C tools/release run ./require main
//
// The commit must be on the branch main, whose history is never rewritten. make require runs this program.
package main

import (
	"fmt"
	"os"

	"github.com/caulk-go/caulk/tools/release"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "name one commit, such as main")
		os.Exit(2)
	}
	version, err := release.Require("../..", os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "cannot require the commit:", err)
		os.Exit(2)
	}
	fmt.Println(version)
}
