package wording

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
)

// Twins says in one line whether a bug is fixed.
func Twins(r *explorer.TwinsReport, reader Reader) string { return printable.Line(twins(r, reader)) }

func twins(r *explorer.TwinsReport, reader Reader) string {
	v := r.Broken.Violation
	if v == nil {
		return "nothing is known about a fix, because no path to a violation of the broken twin was found"
	}
	name := strconv.Quote(v.Property)
	switch still := r.Fixed.Violation; {
	case still != nil && still.Property == v.Property:
		return name + " is not fixed: the fixed twin fails after " + plural(still.Moves, "move")
	case slices.Contains(caveats.Unrepeated(r.Fixed), v.Property):
		return name + " is not fixed: the fixed twin " + FailsWithoutPath
	case caveats.Fails(r.Fixed):
		return "the fixed twin violates another property than " + name
	case v.IsOnlyAsPlainGo:
		return name + " is not proved to be fixed: the broken twin fails only as plain Go, and those runs are a sample, which can prove nothing"
	case r.Proof == nil:
		return name + " is not proved to be fixed: no setting in which the broken twin fails was searched completely"
	}
	where := "in the whole setting"
	if r.Fixed.Effort != nil && slices.Contains(r.Fixed.Effort.Proved, v.Property) {
		where += anyNumberOf(r.Fixed)
	}
	if len(r.Proof.Lowered) > 0 {
		where = "with " + smaller.Setting(r.Proof.Lowered).String()
	}
	proof := fmt.Sprintf("holds %s, where the broken twin fails after %s%s",
		where, plural(r.Proof.BrokenMoves, "move"), printable.Assuming(reader.folded(caveats.Others(r.Fixed, r.Proof.Assumptions))))
	if len(r.Proof.Caveats) > 0 {
		return name + " may be fixed: " + proof + "; but " + printable.Enumerate(r.Proof.Caveats, "and")
	}
	return name + " is fixed" + caveats.Count(r.Fixed.Caveats) + ": " + proof
}
