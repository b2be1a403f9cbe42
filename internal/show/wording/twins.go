package wording

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/model"
)

// Twins says in one line whether a bug is fixed.
func Twins(r *explorer.TwinsReport, reader Reader) string {
	return printable.Line(twins(r, reader, printable.Assuming(assumptionsOfFix(r, reader))))
}

// TwinsLines says whether a bug is fixed, and then has a line for each assumption of the proof.
func TwinsLines(r *explorer.TwinsReport, reader Reader) []string {
	lines := []string{printable.Line(twins(r, reader, ""))}
	for _, a := range assumptionsOfFix(r, reader) {
		lines = append(lines, printable.Line("assuming: "+a))
	}
	return lines
}

var aboutFix = regexp.MustCompile(`^("([^"\\]|\\.)*" (is|is not|is not proved to be|may be) fixed|the fixed twin violates )`)

// IsAboutFix reports whether a line says if a bug is fixed. A stored outcome has only its lines.
func IsAboutFix(line string) bool { return aboutFix.MatchString(line) }

func assumptionsOfFix(r *explorer.TwinsReport, reader Reader) []string {
	if r.Proof == nil || r.Fixed == nil {
		return nil
	}
	return reader.folded(caveats.Others(r.Fixed, r.Proof.Assumptions))
}

// twins says whether a bug is fixed. The clause assuming follows a proof, and can be empty.
// A short line does not repeat caveats, so the report of the fixed twin must stand beside it.
func twins(r *explorer.TwinsReport, reader Reader, assuming string) string {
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
		where, plural(r.Proof.BrokenMoves, "move"), assuming)
	if len(r.Proof.Caveats) > 0 {
		doubt := printable.Enumerate(r.Proof.Caveats, "and")
		if reader.IsShort && len(r.Fixed.Caveats) > 0 {
			doubt = "see the caveats of the fixed twin"
		}
		return name + " may be fixed: " + proof + "; but " + doubt
	}
	return name + " is fixed" + caveats.Count(r.Fixed.Caveats) + ": " + proof + unprovedBeside(r)
}

// unprovedBeside returns a clause about the other properties that are proved in no setting, or "". A fix can break one.
func unprovedBeside(r *explorer.TwinsReport) string {
	var names []string
	for _, p := range r.Fixed.Properties {
		holdsIn := func(s explorer.SmallerSetting) bool { return slices.Contains(s.Holds, p.Name) }
		isProved := p.Verdict == explorer.Holds || r.Fixed.Effort != nil && slices.ContainsFunc(r.Fixed.Effort.Smaller, holdsIn)
		if !isProved && p.Name != r.Broken.Violation.Property && p.Kind != model.KindSometimes.String() {
			names = append(names, p.Name)
		}
	}
	if names == nil {
		return ""
	}
	return "; there is no proof of " + quoted(names, "or")
}

// SmallestWithBug names the smallest setting in which the broken twin is known to fail. It returns "" if
// that is the whole one.
func SmallestWithBug(r *explorer.TwinsReport) string {
	if r.Smallest == nil {
		return ""
	}
	return printable.Line("The smallest known setting with the bug has " + smaller.Setting(r.Smallest.Lowered).String())
}
