package sim

import (
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/sim/internal/search"
)

// This file has the lines of a verdict that say what a search has assumed or left out.

// gap returns the line for something that was left out, with the way to check it.
func gap(what, cure string) string { return fmt.Sprintf("not checked: %s (%s)", what, cure) }

// assumptions returns the limits that the test has put on the faults that it allows.
func assumptions(r *search.Report, o Options) []string {
	lines := trustLines(r.Trusted, o)
	limit := func(nodes int, what, field string) {
		count := printable.Plural(int64(nodes), "node")
		lines = append(lines, fmt.Sprintf("assuming: at most %s of an execution can %s (to allow more, raise Options.%s)", count, what, field))
	}
	if o.Lost > 0 {
		limit(o.Lost, "stay down for ever", "Lost")
	}
	if o.has(Corruption | Wipes) {
		limit(o.Damaged, "have a corrupt or wiped disk", "Damaged")
	}
	return lines
}

// faultGaps names the faults that were off.
func faultGaps(o Options) (lines []string) {
	var without, notWith, constants []string
	for _, row := range faultTable {
		switch {
		case o.has(row.faults):
		case row.faults&AllFaults == 0:
			notWith = append(notWith, row.many)
			constants = append(constants, row.constant)
		default:
			without = append(without, row.many)
		}
	}
	const drift = "clocks that drift"
	switch {
	case !o.has(Drifts):
		without = append(without, drift)
	case o.drift() == 0: // less than one part per million
		lines = append(lines, gap(drift, "raise Options.Drift"))
	}
	if len(without) > 0 {
		lines = append(lines, gap(printable.Enumerate(without, "and"), "remove them from Options.Without"))
	}
	if len(notWith) > 0 {
		lines = append(lines, gap(printable.Enumerate(notWith, "and"), "add "+strings.Join(constants, " | ")+" to Options.With"))
	}
	return lines
}

const addSmallBuffers = "add sim.SmallBuffers to Options.With"

// bufferGaps returns a line if no write to a socket has blocked.
func bufferGaps(r *search.Report, o Options) []string {
	const what = "full socket buffers, because no write has ever blocked"
	switch {
	case r.HasBlockedWrite:
		return nil
	case o.has(SmallBuffers):
		return []string{gap(what, "send more data at once: even sim.SmallBuffers hold 8 KiB")}
	}
	return []string{gap(what, addSmallBuffers)}
}

// linuxGaps returns a line with the features that nodes have asked for in vain, if there are any.
func linuxGaps(features []string) []string {
	if len(features) == 0 {
		return nil
	}
	list := printable.Line(strings.Join(features, ", "))
	return []string{"not checked: code that needs what nodes have asked for, but the simulated Linux lacks: " + list}
}

// optionGaps lists what else an option would add to the search.
func optionGaps(r *search.Report, o Options) (lines []string) {
	if r.HasBlockedWrite && !o.has(SmallBuffers) { // otherwise bufferGaps names the fault
		lines = append(lines, gap("small socket buffers", addSmallBuffers))
	}
	if !o.has(LostNames) {
		lines = append(lines, gap("a power failure that loses a new file because its folder was not synced", "add sim.LostNames to Options.With"))
	}
	if o.Lost == 0 {
		lines = append(lines, gap("nodes that stay down for ever", "set Options.Lost"))
	}
	switches := "goroutine switches inside a call of a library"
	if o.Isolate {
		switches += ", except at its mutexes"
	} else {
		lines = append(lines, gap("package-level variables that differ between nodes, or that a crash resets", "set Options.Isolate"))
	}
	return append(lines, gap(switches, "add the library to Options.Packages"))
}

// fixedGaps lists what no option adds to the search.
func fixedGaps(o Options) (lines []string) {
	const notSimulated = "not simulated"
	lines = []string{
		gap("data races", "run other tests with go test -race"),
		gap("what happens after the last check", "let a check of Eventually observe the cluster for longer"),
		gap("goroutine switches where a library calls a function such as atomic.AddInt32", notSimulated),
		gap("a range that visits a key added during the loop, in a small map or one with pointers as keys", notSimulated),
		gap("corrupt packets", notSimulated),
		gap("faults at a load or store in a memory-mapped file", notSimulated),
		gap("a suspended machine, whose monotonic clock stops", notSimulated),
	}
	if o.has(DiskErrors) {
		lines = append(lines,
			gap("a close, stat, mkdir or remove that fails with EIO", notSimulated),
			gap("data of a failed sync that can still be read after a restart", notSimulated))
	}
	return lines
}
