package process

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/printable"
)

// Go cannot end a goroutine that waits for ever, such as the janitor of a library's cache. Its stack stays for good, with all that
// it refers to: some tens of kilobytes for each process.

// The numbers of processes that leave goroutines behind.
const (
	slowLeaks = 5       // may only be slow to end
	manyLeaks = 5000    // cost more memory than the search itself
	maxLeaks  = 200_000 // are refused
)

// leak counts a process that leaves goroutines behind.
func (h *Host) leak() {
	h.mu.Lock()
	h.leaks++
	h.mu.Unlock()
	text := fmt.Sprintf("%s of the service have left goroutines that never end%s, and each costs memory: "+
		"end them with the t.Context of New or in t.Cleanup, or turn off what starts them", printable.Plural(int64(h.leaks), "run"), h.leakedAt)
	switch h.leaks {
	case manyLeaks:
		h.Runtime.SaveMemory()
		notify(h, text)
	case maxLeaks:
		h.Refuse(errors.New(text))
	}
}

// watchDrivers tells the user if most processes register a driver. The registry outlives them, and what wraps a driver, as tracing
// does, searches it for a free name.
func watchDrivers(h *Host) {
	const enough = 100
	switch h.Starts {
	case 1:
		h.drivers = sql.Drivers()
	case 2 * enough:
		added := slices.DeleteFunc(sql.Drivers(), func(name string) bool { return slices.Contains(h.drivers, name) })
		if len(added) >= enough {
			notify(h, fmt.Sprintf("each run of the service registers another database/sql driver, such as %q, and so is slower than the last: "+
				"register it once, outside of New, or turn off what wraps the driver, such as tracing", added[0]))
		}
	}
}

// notify writes a line at once; t.Log would show nothing before the test ends.
func notify(h *Host, text string) { fmt.Fprintf(h.Runtime.Output.Stderr, "%s: %s\n", h.name, text) }

// abandon makes the goroutines that a process leaves behind cost little, and finds out where the first ones wait.
func (e *ending) abandon() {
	e.letCachesExpire()
	h := e.p.host
	if h.leakedAt != "" || h.leaks <= slowLeaks || h.leaks > 2*slowLeaks { // they can still be ending, or a stack dump is slow
		return
	}
	if lines := bubble.Waits(); len(lines) > 0 {
		h.leakedAt = ", such as one at " + printable.Line(slices.Min(lines))
	}
}

// letCachesExpire lets two days pass, unless timers fire often. The entries of a cache can refer to connections and their buffers.
func (e *ending) letCachesExpire() {
	const rarely = 5 * time.Minute
	for end := now() + 48*time.Hour; bubble.IsIdle(); e.letRun() {
		at, count := e.p.bubble.NextTimers()
		if count == 0 || at > end || at < now()+rarely {
			return
		}
		time.Sleep(at - now())
	}
}

// opening is the inputs of a process until its New has returned. Another life has other random numbers, and so other calls. They
// are therefore known by their places among the open ones.
type opening struct {
	catalog *Catalog
	inputs  []Input
	places  []int
}

// add records an input before the process gets it.
func (o *opening) add(p *Process, in Input) {
	o.catalog = p.catalog
	o.inputs = append(o.inputs, in)
	o.places = append(o.places, slices.IndexFunc(p.status.Calls, func(open Open) bool { return open.Call == in.Call }))
}

// repeat gives a new life the same inputs, as far as they fit, and returns its memory.
func (o *opening) repeat(h *Host) (m memory) {
	p := h.Start(o.catalog)
	p.Run(func() {
		for i, in := range o.inputs {
			in, fits := adapt(in, o.places[i], &p.status)
			if !fits {
				return
			}
			if in.Kind == Boot {
				in.Life = h.Starts
			}
			p.Apply(in, nil)
		}
		m = memoryOf(p)
	})
	return m
}

// adapt returns an input with the call that has a place in a status.
func adapt(in Input, place int, s *Status) (adapted Input, fits bool) {
	switch {
	case s.Failure != nil || s.NewFailure != nil:
		return in, false
	case in.Kind == Choose:
		return in, s.Choice != nil && in.Choice < s.Choice.Options()
	case in.Kind == Run:
		return in, in.Choice < len(s.Ready)
	case in.Call == nil:
		return in, s.Choice == nil
	case place < 0 || place >= len(s.Calls):
		return in, false
	}
	was := in.Call
	in.Call = s.Calls[place].Call
	return in, in.Call.Fake == was.Fake && in.Call.Method == was.Method
}
