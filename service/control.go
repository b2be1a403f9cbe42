package service

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/bubble"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/search"
)

// UnderCheck reports whether the tests run under caulk check. A test that needs it can skip itself otherwise.
func UnderCheck() bool {
	controllable, err := bubble.Controllable()
	return controllable || err != nil // Check reports the error
}

// preemptions returns the limit of preemptions.
func (test *Test[S]) preemptions() int {
	if !UnderCheck() {
		return 0
	}
	return max(cmp.Or(test.Preemptions, 2), 0)
}

// complete adds what a test without fakes implies. Its jobs can only meet in one process. Nothing outlives that, so by
// default nothing crashes or is repeated, and the one fault is a stall.
func (test *Test[S]) complete() {
	if len(test.Fakes) > 0 {
		return
	}
	test.OneProcess = true
	if test.Faults == nil {
		test.Faults = &Faults{Timeouts: 1}
		test.Jobs = slices.Clone(test.Jobs)
		for i := range test.Jobs {
			test.Jobs[i].NoRetry = true
		}
	}
}

// controlNotes says what caulk check has explored, and what it has noticed.
func controlNotes(t *search.Test, r *search.Result) []string {
	control := t.Host.Control
	if control == nil {
		return nil
	}
	lines := []string{fmt.Sprintf("goroutines: every order with at most %s (Test.Preemptions), and the choices of select, maps and math/rand, in %s",
		printable.Plural(int64(t.Preemptions), "preemption"), strings.Join(control.Packages(), ", "))}
	if r.Clock == bounds.NoClock && t.NeverReadsClock() {
		lines = append(lines, "time: the service never reads the clock")
	}
	if _, unused := control.Others(); len(unused) > 0 {
		lines = append(lines, "warning: Test.Packages names "+strings.Join(unused, ", ")+", where nothing has happened at a lock, a channel or a choice: if it has any, is the import path right?")
	}
	if sockets := t.Host.RealSockets(); len(sockets) > 0 {
		lines = append(lines, "real sockets, whose traffic and failures are outside of the search: "+strings.Join(sockets, ", "))
	}
	if r.Orphan != nil {
		lines = append(lines, "warning: at the end, a goroutine can still wait in "+r.Orphan.Text+r.Orphan.Where())
	}
	return lines
}

// neverControlled lists the choices of the runtime that no search explores.
func neverControlled(t *search.Test) []string {
	if t.Host.Control == nil {
		return []string{"goroutine switches between two calls, other orders of maps and select, other random numbers (caulk check explores these)"}
	}
	return []string{
		"switches and choices in other packages",
		"switches at other operations, such as atomic.AddInt32 and Ticker.Stop, and at data races (go test -race finds those)",
		"other orders of sync.Map.Range, keys that are added during a range, and other random bits",
	}
}

// uncontrolled lists those that a search has come near.
func uncontrolled(t *search.Test, r *search.Result) (list []string) {
	if t.Host.Control == nil {
		return applying([]remark{
			{r.Concurrent, "goroutine switches between two calls, as at mutexes and atomics (caulk check explores them)"},
			{t.Host.Features().Identity, "other random numbers, if the service draws any"},
		})
	}
	if unchecked, _ := t.Host.Control.Others(); len(unchecked) > 0 {
		const most = 4
		list = append(list, "switches and choices in other packages, such as "+strings.Join(unchecked[:min(len(unchecked), most)], ", ")+" (Test.Packages adds them)")
	}
	seen := t.Host.Control.Seen()
	if seen.LongLoop {
		list = append(list, fmt.Sprintf("switches and choices in a loop after its first %d turns, or %d if it sleeps", schedule.MaxVisits, schedule.MaxTimes))
	}
	if seen.LargeMap {
		list = append(list, fmt.Sprintf("most orders of a map with more than %d keys", schedule.AllOrders))
	}
	if seen.LargeRange {
		list = append(list, fmt.Sprintf("random numbers between the ends of a range of more than %d", schedule.AllNumbers))
	}
	if seen.Timers {
		list = append(list, "other orders of timers that fire at the same instant")
	}
	return list
}
