package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/internal/show/knob"
)

// limits returns Result.Limits.
func limits(r *explorer.Report, reader knob.Reader) (lines []string) {
	for _, b := range r.Bounds {
		isSpentEffort := r.Effort != nil && b.Name == explorer.BoundEffort
		if !isSpentEffort && b.Name != explorer.BoundHalt { // the headline says so
			lines = append(lines, printable.Line(limit(r, b, reader)))
		}
	}
	if e := r.Effort; e != nil && r.Verdict == explorer.Incomplete {
		lines = append(lines, fmt.Sprintf("searched: all paths of up to %s, and a sample of %s to a depth of %s%s",
			plural(e.CompleteDepth, "move"), plural(e.SampledMoves, "move"), printable.Grouped(int64(e.SampledDepth)), rounds(r)+fairRuns(r)+rarest(r)))
	}
	return lines
}

// rarest names the sometimes property that the fewest sampled walks have reached, or returns "".
func rarest(r *explorer.Report) string {
	reaching := r.Effort.WalksReaching
	if len(reaching) == 0 {
		return ""
	}
	name := slices.MinFunc(slices.Sorted(maps.Keys(reaching)), func(a, b string) int { return cmp.Compare(reaching[a], reaching[b]) })
	return fmt.Sprintf("; the rarest sometimes property, %q, was reached by %s of %s from a start",
		name, printable.Grouped(reaching[name]), plural(r.Effort.SampledWalks, "walk"))
}

func limit(r *explorer.Report, b explorer.Bound, reader knob.Reader) string {
	name := boundName(b, reader)
	switch {
	case b.Name == servicetest.BoundFaults:
		return fmt.Sprintf("%s was not explored: a service has no such fault.", b.Limit)
	case b.Name == explorer.BoundBehind:
		return fmt.Sprintf("Connections can break without end, and no agent was more than %s behind its peer.", plural(number(b.Limit), "connection"))
	case b.Name == explorer.BoundShards:
		return fmt.Sprintf("There is no report of shard %v.", b.Limit)
	case r.Effort != nil && r.Effort.Rounds != nil && b.IsEarly():
		return name + " ended the search."
	case b.Name == explorer.BoundWalks:
		return printable.Grouped(number(b.Limit)) + " walks in a row found no new state."
	case b.Cut == 0 && r.Walks != nil:
		return name + " ended the walks."
	case b.Cut == 0: // before the first state, or in the check of infinite runs
		return name + " ended the search."
	case b.Name == explorer.BoundMemory && r.States == 1:
		return fmt.Sprintf("%s left %s unexpanded: the program itself needs %s.", name, plural(b.Cut, "state"), Bytes(r.PeakMemoryBytes))
	}
	return fmt.Sprintf("%s left %s unexpanded.", name, plural(b.Cut, "state"))
}

func boundName(b explorer.Bound, reader knob.Reader) string {
	switch b.Name {
	case explorer.BoundDepth:
		return fmt.Sprintf("%s %d", reader.Name(knob.Depth), number(b.Limit))
	case explorer.BoundStates:
		return fmt.Sprintf("%s %d", reader.Name(knob.MaxStates), number(b.Limit))
	case explorer.BoundTime:
		return fmt.Sprintf("%s %vs", reader.Name(knob.MaxTime), b.Limit)
	case explorer.BoundMemory:
		if b.OfMachine {
			return "The memory that this machine can spare, " + Bytes(number(b.Limit)) + ","
		}
		return reader.Name(knob.MaxMemory) + " " + Bytes(number(b.Limit))
	case explorer.BoundBoundary:
		return "The boundary"
	case explorer.BoundEffort: // of a service
		return fmt.Sprintf("The test's Effort of %v", b.Limit)
	case explorer.BoundEndless:
		return "The endless search"
	case explorer.BoundInterrupted:
		if b.IsDeadline {
			return "The deadline"
		}
		return "The interrupt"
	}
	return "The bound on " + b.Name
}

// number returns the limit of a bound. That of a stored report has the type that JSON gives it.
func number(limit any) int64 {
	switch n := limit.(type) {
	case int:
		return int64(n)
	case int64:
		return n
	case float64:
		return int64(n)
	}
	return 0
}

// Bytes returns a rounded size in the units of --max-memory: MB are 10^6 bytes.
func Bytes(n int64) string {
	switch {
	case n >= 10_000_000_000:
		return fmt.Sprintf("%.1f GB", float64(n)/1e9)
	case n >= 1_000_000:
		return fmt.Sprintf("%d MB", n/1_000_000)
	}
	return fmt.Sprintf("%d kB", n/1000)
}

// rounds returns a clause about those of a search for deep bugs, or "".
func rounds(r *explorer.Report) string {
	made := r.Effort.Rounds
	switch {
	case made == nil || made.All == 0:
		return ""
	case made.Made == made.All:
		return ", in an effort of 1 and " + plural(made.All, "round")
	}
	return fmt.Sprintf(", in an effort of 1 and %s of %s", printable.Grouped(int64(made.Made)), plural(made.All, "round"))
}

// fairRuns returns a clause about the properties of infinite runs that a sample has not decided, or "".
func fairRuns(r *explorer.Report) string {
	isOpen := func(p explorer.PropertyReport) bool { return p.Verdict == explorer.Incomplete && isLiveness(p.Kind) }
	if !slices.ContainsFunc(r.Properties, isOpen) {
		return ""
	}
	var runs int64
	for _, p := range r.Properties {
		runs += r.Effort.SampledRuns[p.Name]
	}
	return "; liveness was sampled in " + plural(runs, "fair run")
}

// Stall returns the sentences that stand before and after the path of a stall.
func Stall(s explorer.Stall) (before string, after []string) {
	const mostNamed = 6
	some := func(names []string) string {
		if len(names) > mostNamed {
			names = append(slices.Clone(names[:mostNamed]), fmt.Sprintf("%d more", len(names)-mostNamed))
		}
		return printable.Line(printable.Enumerate(names, "and"))
	}
	before = fmt.Sprintf("Suspected stall of %q: no fair run has made progress from the start.", s.Property)
	if len(s.Path) > 0 {
		before = fmt.Sprintf("Suspected stall of %q: progress was last possible before move %d of this path.", s.Property, len(s.Path))
	}
	after = append(after, fmt.Sprintf("Several fair runs from there, of up to %s, have all missed the goal. That is no proof, because they have closed no loop.",
		plural(s.Moves, "move")), "What repeats: "+some(s.Repeats)+".")
	if len(s.Growing) > 0 {
		after = append(after, "What keeps growing: "+some(s.Growing)+".")
	}
	if s.Advice != "" {
		after[len(after)-1] += " " + printable.Line(s.Advice)
	}
	return printable.Line(before), after
}
