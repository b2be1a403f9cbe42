package cli

import (
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/cli/internal/userbuild"
	"github.com/caulk-go/caulk/internal/harness/nocgo"
)

// testWithRetry runs the tests, and then runs the clusters that have called C once more, without cgo. The other tests keep their
// results: they may need cgo, and a second run must not hide their failures.
func (r checkRun) testWithRetry() error {
	if os.Getenv("CGO_ENABLED") != "" { // the user has chosen the build
		return r.test(r.args, nocgo.Refused+"=")
	}
	refused, err := nocgo.Collect(nocgo.Refused, func(setting string) error { return r.test(r.args, setting) })
	if err != nil {
		return err
	}
	byPackage := map[string][]nocgo.Test{}
	for _, t := range refused {
		byPackage[t.Package] = append(byPackage[t.Package], t)
	}
	for _, pkg := range slices.Sorted(maps.Keys(byPackage)) {
		if err := r.retry(pkg, byPackage[pkg]); err != nil {
			return err
		}
	}
	return nil
}

// retry runs some tests of a package without cgo. It fails the call if that build lacks one of them.
func (r checkRun) retry(pkg string, tests []nocgo.Test) error {
	var names, patterns []string
	for _, t := range tests {
		names = append(names, t.Name)
		patterns = append(patterns, t.Pattern)
	}
	r.Logf("cgo is not simulated, so the run above has skipped %s in %s; trying once more with CGO_ENABLED=0, which tests the Go code that libraries use in place of C",
		strings.Join(names, ", "), pkg)
	args := userbuild.Parse(r.args)
	packages := []string{pkg}
	if pkg == "." {
		packages = args.Packages
	}
	retried, err := nocgo.Collect(nocgo.Retried, func(setting string) error {
		return r.test(args.Only(packages, strings.Join(patterns, "|")), setting, "CGO_ENABLED=0", nocgo.Refused+"=")
	})
	if err != nil {
		return err
	}
	for _, t := range tests {
		if !slices.ContainsFunc(retried, t.Is) {
			r.Logf("%s is not checked: it calls C, and does not get to its cluster without cgo; use a library in pure Go, or set CGO_ENABLED=1 to see the call", t.Name)
			r.Status = max(r.Status, 1)
		}
	}
	return nil
}
