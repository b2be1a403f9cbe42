package explorer

import (
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/verdict"
)

// WhyUntested returns the reason for the verdict Untested, without a full stop. It also names
// what was not tested if the verdict is another, and returns "" if there is nothing.
func (r *Report) WhyUntested() string {
	var never, reasons []string
	for _, p := range r.Properties {
		switch {
		case p.WhyUntested != "":
			reasons = append(reasons, p.Name+": never tested, because "+p.WhyUntested)
		case p.Tested == 0:
			never = append(never, p.Name)
		}
	}
	if never != nil {
		reasons = append(reasons, strings.Join(never, ", ")+": never tested")
	}
	if r.Verdict == Untested && len(r.Properties) == 0 {
		reasons = append(reasons, "there is no property to check")
	}
	reasons = append(reasons, r.Unexercised...)
	if r.Verdict == Untested && reasons == nil {
		return verdict.IdleText
	}
	return strings.Join(reasons, "; ")
}
