package story

import (
	"regexp"
	"strings"

	"github.com/caulk-go/caulk/service/internal/value"
)

// Resemble reports whether two names can be those of the same move: at another time, or in the words of another release.
// A text that has been shortened resembles all that start and end as it does.
func Resemble(a, b string) bool {
	a, b = essence(a), essence(b)
	if !strings.Contains(a+b, ellipsis) {
		return a == b
	}
	headA, tailA := ends(a)
	headB, tailB := ends(b)
	return (strings.HasPrefix(headA, headB) || strings.HasPrefix(headB, headA)) && (strings.HasSuffix(tailA, tailB) || strings.HasSuffix(tailB, tailA))
}

const ellipsis = "…"

// ends returns what comes before the first ellipsis, and after the last.
func ends(text string) (head, tail string) {
	parts := strings.Split(text, ellipsis)
	return parts[0], parts[len(parts)-1]
}

var (
	joinedBegin = regexp.MustCompile(`(?i)\.(begin|start transaction)\b[^;]*; `) // b6f0cc2 sent it with the next statement
	errorText   = regexp.MustCompile(` returns error: .*`)
	byteCount   = regexp.MustCompile(` ?\(\d+ bytes\)`) // after a text that has been shortened
)

// essence returns what a name has in common with all that resemble it.
func essence(name string) string {
	name = strings.TrimSuffix(name, AfterTheEnd)
	if before, isExtra := strings.CutSuffix(name, ExtraTry); isExtra {
		return before + "begins"
	}
	name = joinedBegin.ReplaceAllString(name, ".")
	name = byteCount.ReplaceAllString(name, "")
	name = errorText.ReplaceAllString(name, " returns an error")
	return value.Undate(name)
}
