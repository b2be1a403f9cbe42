// Package efforttext words what an effort has shown, for the command line and for scenarios. Its results can contain users' text.
package efforttext

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/agent/smaller"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/caveats"
	"github.com/caulk-go/caulk/model"
)

// Property says where a property holds that the effort has not decided, how it was proved, or how many walks have reached it. It
// returns "" if there is nothing to say.
func Property(e *explorer.Effort, p explorer.PropertyReport) string {
	const mostShown = 2
	switch {
	case slices.Contains(e.OnSet, p.Name):
		return "proved on a set"
	case slices.Contains(e.Proved, p.Name):
		return "proved in a simpler system"
	}
	if walks, isCounted := e.WalksReaching[p.Name]; isCounted && p.Verdict == explorer.Holds {
		return fmt.Sprintf("reached after %s, and by %s", printable.Plural(int64(len(p.Witness)), "move"), shareOfWalks(walks, e.SampledWalks))
	}
	if p.Verdict != explorer.Incomplete {
		return ""
	}
	if p.Kind == model.KindSometimes.String() {
		return "not reached so far"
	}
	var texts []string
	for _, s := range proofs(e, p.Name, mostShown) {
		texts = append(texts, "with "+smaller.Setting(s.Lowered).String()+lacking(s))
	}
	if len(texts) == 0 {
		return ""
	}
	return "holds " + strings.Join(texts, "; and ")
}

// shareOfWalks rounds down, so that 100% means all. Below 1%, it gives the number.
func shareOfWalks(some, all int64) string {
	share := fmt.Sprintf("%d%%", 100*some/all)
	switch {
	case some == 0:
		share = "none"
	case 100*some < all:
		share = printable.Grouped(some)
	}
	return share + " of " + printable.Plural(all, "walk")
}

// AnyFaults returns a clause that names the faults which the proof in a simpler system covers in any number, or "". The effort can be nil.
func AnyFaults(e *explorer.Effort) string {
	if e == nil || e.AnyNumberOf == nil {
		return ""
	}
	names := slices.Clone(e.AnyNumberOf)
	if i := slices.Index(names, model.Drops.String()); i >= 0 {
		names[i] = "losses"
	}
	return ", with any number of " + printable.Enumerate(names, "and")
}

// proofs returns at most a number of the largest settings in which a property holds. Those that lack least come first.
func proofs(e *explorer.Effort, property string, most int) []explorer.SmallerSetting {
	settings := largest(e, func(s explorer.SmallerSetting) bool { return slices.Contains(s.Holds, property) })
	lacks := func(s explorer.SmallerSetting) int { return len(s.LacksFaults) + len(s.Unreached) }
	slices.SortStableFunc(settings, func(a, b explorer.SmallerSetting) int { return cmp.Compare(lacks(a), lacks(b)) })
	return settings[:min(len(settings), most)]
}

// lacking returns a remark in brackets about what a setting lacks, or "".
func lacking(s explorer.SmallerSetting) string {
	var parts []string
	if len(s.LacksFaults) > 0 {
		parts = append(parts, "no "+printable.Enumerate(s.LacksFaults, "or"))
	}
	if len(s.Unreached) > 0 {
		var names []string
		for _, name := range s.Unreached {
			names = append(names, strconv.Quote(name))
		}
		parts = append(parts, "never "+printable.Enumerate(names, "or"))
	}
	if parts == nil {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

// largest returns the largest of some smaller settings, those with the most states first.
func largest(e *explorer.Effort, keep func(explorer.SmallerSetting) bool) []explorer.SmallerSetting {
	kept := slices.DeleteFunc(slices.Clone(e.Smaller), func(s explorer.SmallerSetting) bool { return !keep(s) })
	kept = smaller.Largest(kept, func(s explorer.SmallerSetting) smaller.Setting { return s.Lowered })
	slices.SortStableFunc(kept, func(a, b explorer.SmallerSetting) int { return cmp.Compare(b.States, a.States) })
	return kept
}

// Extent says how far the setting that was asked for has been searched.
func Extent(e *explorer.Effort) string {
	return fmt.Sprintf("all paths of up to %s, and a sample of %s to a depth of %s",
		printable.Plural(int64(e.CompleteDepth), "move"), printable.Plural(e.SampledMoves, "move"), printable.Grouped(int64(e.SampledDepth)))
}

// Runs returns a clause for the verdict about the properties of infinite runs that a sample has not decided, or "". The effort can be nil.
func Runs(e *explorer.Effort, properties []explorer.PropertyReport) string {
	isOpen := func(p explorer.PropertyReport) bool { return p.Verdict == explorer.Incomplete && isLiveness(p.Kind) }
	if e == nil || !slices.ContainsFunc(properties, isOpen) {
		return ""
	}
	var runs int64
	for _, p := range properties {
		runs += e.SampledRuns[p.Name]
	}
	text := "; liveness was sampled in " + printable.Plural(runs, "fair run")
	for _, s := range e.Stalls {
		text += fmt.Sprintf(", and %q seems to stall", s.Property)
	}
	return text
}

func isLiveness(kind string) bool {
	return slices.ContainsFunc([]model.PropertyKind{model.KindEventually, model.KindLeadsTo, model.KindEventuallyAlways},
		func(k model.PropertyKind) bool { return k.String() == kind })
}

// Stall returns the sentences that stand before and after the path of a stall.
func Stall(s explorer.Stall) (before string, after []string) {
	const mostNamed = 6
	some := func(names []string) string {
		if len(names) > mostNamed {
			names = append(slices.Clone(names[:mostNamed]), fmt.Sprintf("%d more", len(names)-mostNamed))
		}
		return printable.Enumerate(names, "and")
	}
	before = fmt.Sprintf("Suspected stall of %q: no fair run has made progress from the start.", s.Property)
	if len(s.Path) > 0 {
		before = fmt.Sprintf("Suspected stall of %q: progress was last possible before move %d of this path.", s.Property, len(s.Path))
	}
	after = append(after, fmt.Sprintf("Several fair runs from there, of up to %s, have all missed the goal. That is no proof, because they have closed no loop.",
		printable.Plural(int64(s.Moves), "move")), "What repeats: "+some(s.Repeats)+".")
	if len(s.Growing) > 0 {
		after = append(after, "What keeps growing: "+some(s.Growing)+".")
	}
	if s.Advice != "" {
		after[len(after)-1] += " " + s.Advice
	}
	return before, after
}

// Doubt is a violation in a smaller setting that changes no verdict.
type Doubt struct {
	Text  string
	Flags []string // of the command explore, to show it
}

// Doubts returns each property that is violated only in smaller settings, with the largest of them.
func Doubts(e *explorer.Effort) (doubts []Doubt) {
	var names []string
	for _, s := range e.Smaller {
		names = append(names, s.Violated...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		for _, s := range largest(e, func(s explorer.SmallerSetting) bool { return slices.Contains(s.Violated, name) }) {
			d := Doubt{fmt.Sprintf("%q is violated with %s, but that path is no violation here", name, smaller.Setting(s.Lowered)), s.Flags}
			if name != "no panic" {
				d.Flags = append(slices.Clone(d.Flags), "--property", name)
			}
			doubts = append(doubts, d)
		}
	}
	return doubts
}

// Smaller returns the clause for a violation in a smaller size of the system, or "". The effort can be nil.
func Smaller(e *explorer.Effort) string {
	if e == nil || e.Lowered == nil {
		return ""
	}
	return ", in the smaller setting " + smaller.Setting(e.Lowered).String()
}

// Twins says in one line whether a bug is fixed.
func Twins(r *explorer.TwinsReport) string {
	v := r.Broken.Violation
	if v == nil {
		return "nothing is known about a fix, because no path to a violation of the broken twin was found"
	}
	name := strconv.Quote(v.Property)
	switch still := r.Fixed.Violation; {
	case still != nil && still.Property == v.Property:
		return name + " is not fixed: the fixed twin fails after " + printable.Plural(int64(still.Moves), "move")
	case r.Fixed.Verdict == explorer.Violated:
		return "the fixed twin violates another property than " + name
	case IsAsPlainGo(v):
		return name + " is not proved to be fixed: the broken twin fails only as plain Go, and those runs are a sample, which can prove nothing"
	case r.Proof == nil:
		return name + " is not proved to be fixed: no setting in which the broken twin fails was searched completely"
	}
	where := "in the whole setting"
	if r.Fixed.Effort != nil && slices.Contains(r.Fixed.Effort.Proved, v.Property) {
		where += AnyFaults(r.Fixed.Effort)
	}
	if len(r.Proof.Lowered) > 0 {
		where = "with " + smaller.Setting(r.Proof.Lowered).String()
	}
	proof := fmt.Sprintf("holds %s, where the broken twin fails after %s%s",
		where, printable.Plural(int64(r.Proof.BrokenMoves), "move"), printable.Assuming(caveats.Others(r.Fixed, r.Proof.Assumptions)))
	if len(r.Proof.Caveats) > 0 {
		return name + " may be fixed: " + proof + "; but " + printable.Line(printable.Enumerate(r.Proof.Caveats, "and"))
	}
	return name + " is fixed" + caveats.Count(r.Fixed.Caveats) + ": " + proof
}

// IsAsPlainGo reports whether only the runs as plain Go have shown a violation. Its path can be empty, so only its reason tells.
func IsAsPlainGo(v *explorer.Violation) bool { return strings.HasPrefix(v.Reason, "as plain Go, ") }
