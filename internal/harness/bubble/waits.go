package bubble

import (
	"fmt"
	"path"
	"slices"

	"github.com/caulk-go/caulk/internal/harness/source"
)

// Waits returns the lines at which the other goroutines of the caller's bubble sleep or wait for channels, such as
// "pay.go:12", in no order. A line of a library is followed by that of its caller among the user's code.
func Waits() (lines []string) {
	all, _ := parseDump(stackDump(true)) // Open has checked that dumps can be read
	for _, g := range all {
		if g.bubble != all[0].bubble || !g.is("sleep", "select", "chan receive") {
			continue
		}
		frames := g.frames()
		for i, f := range frames {
			if source.IsStandard(f.File) || source.IsCaulk(f.Function, f.File) {
				continue
			}
			line := fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
			if !source.IsUserCode(f.Function, f.File) {
				pkg, _ := splitFunction(f.Function)
				line = pkg + "/" + line + userLine(slices.Values(frames[i:]))
			}
			lines = append(lines, line)
			break
		}
	}
	return lines
}
