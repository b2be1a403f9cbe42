package source

import (
	"fmt"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/caulk-go/caulk/internal/sys/shell"
)

// TestPackage returns the import path of the test's package, which works in each folder of its module.
func TestPackage() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Path == "" || strings.HasPrefix(info.Path, "command-line-arguments") {
		return "."
	}
	return strings.TrimSuffix(info.Path, ".test")
}

// Pattern returns the value of -run that selects only the test with a name. It escapes apostrophes, because
// the shells have no common spelling for a pattern with one.
func Pattern(test string) string {
	parts := strings.Split(test, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	return quote.ReplaceAllStringFunc(strings.Join(parts, "/"), func(char string) string {
		return fmt.Sprintf(`\x{%x}`, []rune(char)[0])
	})
}

var quote = regexp.MustCompile("[" + shell.Apostrophes + "]")
