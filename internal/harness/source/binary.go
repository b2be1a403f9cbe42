package source

import (
	"regexp"
	"runtime/debug"
	"strings"
)

// TestPackage returns the import path of the test's package, which works in each folder of its module.
func TestPackage() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Path == "" || strings.HasPrefix(info.Path, "command-line-arguments") {
		return "."
	}
	return strings.TrimSuffix(info.Path, ".test")
}

// Pattern returns the value of -run that selects only the test with a name.
func Pattern(test string) string {
	parts := strings.Split(test, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	return strings.Join(parts, "/")
}
