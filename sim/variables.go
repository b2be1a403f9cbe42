package sim

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/sim/internal/variables"
)

// variableWarnings returns the lines of a verdict about package-level variables that can hide a bug.
func (s *session) variableWarnings() (lines []string) {
	warn := func(format string, names []string) {
		const most = 20
		if len(names) > most {
			names = append(names[:most:most], fmt.Sprint(len(names)-most, " more"))
		}
		if len(names) > 0 {
			lines = append(lines, "warning: "+fmt.Sprintf(format, printable.Line(printable.Enumerate(names, "and"))))
		}
	}
	set := s.test.Variables
	if set == nil {
		warn("the module changes package-level variables outside of init (%s); all nodes share them, and a crash does not reset them: set Options.Isolate", variables.Changed())
		return lines
	}
	warn("a test of this package assigns to %s outside of a node; with Options.Isolate, no node sees that: assign in the function of the node", set.Unseen())
	warn("Options.Shared names %s, which the test binary does not contain: is the import path right?", set.Unused)
	return lines
}
