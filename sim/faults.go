package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/sim/internal/plan"
	"github.com/caulk-go/caulk/sim/internal/search"
)

// Faults is a set of kinds of faults.
type Faults uint

// The faults that happen unless they are in Options.Without.
const (
	Crashes       Faults = 1 << iota // a process ends, and starts again; its machine keeps all that it has written
	PowerFailures                    // a machine starts again, with any part of what was not synced; its peers are not told
	Pauses                           // no goroutine of a node runs for a while
	Stalls                           // one goroutine does not run for a while
	Partitions                       // some links carry nothing for a while, in both directions or in one
	Delays                           // some links are slow for a while
	Losses                           // some links lose packets for a while, and deliver datagrams twice
	Resets                           // connections break
	Drifts                           // clocks are fast or slow

	AllFaults = Drifts<<1 - 1 // those above, and none of those below
)

// The faults that happen only if they are in Options.With.
//
// A process that has got an error by DiskErrors or FullDisks may exit or call panic, and then starts again. A runtime.Error is
// still a violation.
//
// Even without Zeros, a power failure can keep a later sector of an append and lose an earlier one, which then reads as zeros.
const (
	DiskErrors   Faults = Drifts << (1 + iota) // a read, write, sync, open or rename fails, once or for a while, or the disk is read-only for a while; a failed sync loses data
	FullDisks                                  // for a while, no file can grow, be created or be renamed; a sync of appended data fails, and loses data
	Zeros                                      // after a power failure, a file can have its new length, but end in zeros in place of bytes that were not synced
	Corruption                                 // a node starts again, and a sector of a file has changed; see Options.Damaged
	Wipes                                      // a node starts again with an empty disk; see Options.Damaged
	ClockJumps                                 // wall clocks start apart, and are set forward or back; monotonic clocks are not; see Options.Skew
	LostNames                                  // a power failure can lose a new file or folder, even a synced one, until its parent folder is synced, as POSIX allows
	SmallBuffers                               // in most executions, connections have buffers of 4 or 16 KiB in place of 128 KiB, so writes block sooner
)

// faultTable has the kinds of steps for each kind of faults, and what a verdict calls them.
var faultTable = []struct {
	faults    Faults
	constant  string
	kinds     []plan.Kind
	one, many string
}{
	{Crashes, "sim.Crashes", []plan.Kind{plan.Crash}, "crash", "crashes"},
	{PowerFailures, "sim.PowerFailures", []plan.Kind{plan.Power}, "power failure", "power failures"},
	{Pauses, "sim.Pauses", []plan.Kind{plan.Pause}, "pause", "pauses"},
	{Stalls, "sim.Stalls", []plan.Kind{plan.Stall}, "stall", "stalls"},
	{Partitions, "sim.Partitions", []plan.Kind{plan.Partition, plan.Mute, plan.Deafen}, "partition", "partitions"},
	{Delays, "sim.Delays", []plan.Kind{plan.Slow}, "slow link", "slow links"},
	{Losses, "sim.Losses", []plan.Kind{plan.Lossy}, "lossy link", "lossy links"},
	{Resets, "sim.Resets", []plan.Kind{plan.Reset}, "reset", "resets"},
	{DiskErrors, "sim.DiskErrors", []plan.Kind{plan.DiskError}, "disk error", "disk errors"},
	{FullDisks, "sim.FullDisks", []plan.Kind{plan.FullDisk}, "full disk", "full disks"},
	{Zeros, "sim.Zeros", nil, "", "zeros at the end of files"},
	{Corruption, "sim.Corruption", []plan.Kind{plan.Corrupt}, "corrupt sector", "corrupt sectors"},
	{Wipes, "sim.Wipes", []plan.Kind{plan.Wipe}, "wipe", "wipes"},
	{ClockJumps, "sim.ClockJumps", []plan.Kind{plan.Jump}, "clock jump", "clock jumps"},
}

// completeFaults sets the defaults of the optional faults, or returns an error if their options make no sense.
func (o *Options) completeFaults() error {
	switch {
	case o.With&o.Without != 0:
		return errors.New("the sim.Options have the same fault in With and in Without: remove it from one")
	case o.With >= SmallBuffers<<1:
		return errors.New("the sim.Options have unknown faults in With: combine only the constants of package sim")
	case o.Damaged < 0 || o.Damaged > 0 && !o.has(Corruption|Wipes):
		return fmt.Errorf("the sim.Options have %d Damaged nodes: that must be positive, and needs Corruption or Wipes in With", o.Damaged)
	case o.Skew < 0 || o.Skew > longest || o.Skew > 0 && !o.has(ClockJumps):
		return fmt.Errorf("the sim.Options have a Skew of %v: that must be between 0 and 1000h, and needs ClockJumps in With", o.Skew)
	}
	o.Damaged = cmp.Or(o.Damaged, 1)
	if o.has(ClockJumps) {
		o.Skew = cmp.Or(o.Skew, o.Duration)
	}
	return nil
}

// has reports whether any of some faults can happen.
func (o Options) has(faults Faults) bool { return (AllFaults|o.With)&^o.Without&faults != 0 }

func (o Options) kinds() (kinds []plan.Kind) {
	for _, row := range faultTable {
		if o.has(row.faults) {
			kinds = append(kinds, row.kinds...)
		}
	}
	return kinds
}

// drift returns the drift in parts per million.
func (o Options) drift() int64 {
	if o.Without&Drifts != 0 {
		return 0
	}
	return int64(o.Drift * 1e6)
}

// faultLines says which faults a search has tried, and how many.
func faultLines(r *search.Report, o Options) (lines []string) {
	add := func(format string, args ...any) {
		lines = append(lines, "faults allowed: "+fmt.Sprintf(format, args...))
	}
	if counts := faultCounts(r, o); len(counts) > 0 {
		add("all executions together had %s", printable.Enumerate(counts, "and"))
	}
	if o.has(Zeros) {
		add("a power failure can leave zeros at the end of any number of files")
	}
	if o.has(LostNames) {
		add("a power failure can lose any number of new names that need a sync of their folder")
	}
	if o.has(SmallBuffers) {
		add("the buffers of connections can be as small as 4 KiB")
	}
	if o.has(ClockJumps) {
		add("each wall clock can be wrong by up to %v (to change that, set Options.Skew)", o.Skew)
	}
	if o.drift() > 0 {
		add("each clock can be up to %g%% fast or slow (to change that, set Options.Drift)", float64(o.drift())/1e4)
	}
	if len(lines) == 0 {
		add("none")
	}
	return lines
}

// faultCounts returns how often each allowed fault has happened, such as "3 crashes".
func faultCounts(r *search.Report, o Options) (counts []string) {
	for _, row := range faultTable {
		if !o.has(row.faults) || row.kinds == nil {
			continue
		}
		n := 0
		for _, kind := range row.kinds {
			n += r.Faults[slices.Index(plan.Faults(), kind)]
		}
		name := row.many
		if n == 1 {
			name = row.one
		}
		counts = append(counts, printable.Grouped(int64(n))+" "+name)
	}
	if o.has(DiskErrors | FullDisks) {
		counts = append(counts, printable.Plural(int64(r.GaveUp), "exit")+" after an error of the disk")
	}
	if o.Lost > 0 {
		counts = append(counts, printable.Plural(int64(r.Lost), "lost node"))
	}
	return counts
}
