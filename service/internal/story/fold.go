package story

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/walk"
)

// fold replaces the repetitions of a block of lines by one line, if there are many. The first lines
// keep their numbers.
func fold(lines []walk.Line, first int) []walk.Line {
	const longest, many = 30, 3
	for i := first; i < len(lines); i++ {
		for length := 1; length <= longest; length++ {
			n := repetitions(lines[i:], length)
			if n >= many {
				note := walk.Line{Who: "…", What: fmt.Sprintf("from line %d on, the same happens %d more times", i+1, n)}
				lines = slices.Replace(lines, i+length, i+length*(n+1), note)
				break
			}
		}
	}
	return lines
}

// repetitions returns how often the first block of some lines is repeated directly after it.
func repetitions(lines []walk.Line, length int) int {
	end := length
	for end < len(lines) && lines[end].Who == lines[end-length].Who && lines[end].What == lines[end-length].What {
		end++
	}
	return end/length - 1
}
