// Package userbuild examines what a user builds with caulk check: the arguments for go test, and the versions of modules.
package userbuild

import (
	"slices"
	"strings"
)

// Args are the arguments of go test, without a leading -C.
type Args struct {
	Packages []string

	flags []flag
	rest  []string // for the test binary
}

type flag struct {
	name  string   // without dashes and "test."
	words []string // as they were given
}

// booleans are the flags of go test that take no second word.
const booleans = "a artifacts asan benchmem buildvcs c cover failfast fullpath json linkshared modcacherw msan n race short trimpath v work x"

// Parse splits arguments as go test does: the packages are the first run of words that belong to no flag.
func Parse(words []string) (a Args) {
	isAfterPackages := false
	for len(words) > 0 {
		name, _, hasValue := strings.Cut(strings.TrimLeft(words[0], "-"), "=")
		name = strings.TrimPrefix(name, "test.")
		isFlag := strings.HasPrefix(words[0], "-")
		length := 1
		switch {
		case !isFlag && !isAfterPackages:
			a.Packages = append(a.Packages, words[0])
		case !isFlag || name == "args" || name == "":
			a.rest = words
			return a
		default:
			if !hasValue && len(words) > 1 && takes(name, words[1]) {
				length = 2
			}
			a.flags = append(a.flags, flag{name, words[:length]})
			isAfterPackages = len(a.Packages) > 0
		}
		words = words[length:]
	}
	return a
}

// takes reports whether the word after a flag is its value.
func takes(name, next string) bool {
	if strings.HasPrefix(next, "-") { // a flag of the test binary can be a boolean
		return name == "run" || name == "skip" || strings.HasSuffix(name, "flags")
	}
	return !slices.Contains(strings.Fields(booleans), name)
}

// Only returns the arguments that run only the tests of some packages that match a pattern. They leave the profile of an earlier
// run's coverage alone.
func (a Args) Only(packages []string, pattern string) []string {
	words := append(slices.Clone(packages), "-run="+pattern)
	for _, f := range a.flags {
		if f.name != "run" && f.name != "coverprofile" {
			words = append(words, f.words...)
		}
	}
	return append(words, a.rest...)
}

// named returns the words of the flags with some names.
func (a Args) named(names ...string) (words []string) {
	for _, f := range a.flags {
		if slices.Contains(names, f.name) {
			words = append(words, f.words...)
		}
	}
	return words
}
