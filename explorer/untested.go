package explorer

import "strings"

// WhyUntested returns the reason for the verdict Untested, without a full stop. It also names
// untested properties if the verdict is another, and returns "" if there are none.
func (r *Report) WhyUntested() string {
	never := neverTested(r)
	switch {
	case len(never) > 0:
		return strings.Join(never, ", ") + ": never tested"
	case r.Verdict == Untested && len(r.Properties) == 0:
		return "there is no property to check"
	case r.Verdict == Untested:
		return "no message ever changed anything"
	}
	return ""
}
