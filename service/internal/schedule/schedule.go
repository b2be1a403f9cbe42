// Package schedule decides, under caulk check, what Go's runtime would decide by chance.
//
// At most one goroutine of a process has the turn: the one that has received the last input. Any other goroutine stops before
// its next operation that others can see, a switch point, and is ready. The goroutine with the turn stops there, too, for a
// choice: it goes on, or is preempted and becomes ready. It also stops for the choices of select, maps and random numbers. An
// input then says how a choice is made, or which ready goroutine gets the turn.
//
// A goroutine that is about to block, or to unlock, needs no turn for that. It has the same choice as one with the turn.
// Otherwise, every wait would double the orders without a preemption, although it rarely matters whether a goroutine has begun
// to wait. Of those that get there together, such as new workers, only the first that is held back counts as a preemption.
//
// Between two switch points, a goroutine without data races does nothing that depends on the others. So these orders cover all
// executions, as in CHESS (Musuvathi and Qadeer, PLDI 2007).
//
// The package offers the choices, but does not know which of them are tried.
package schedule

import (
	"cmp"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
)

// The limits of loops. A site counts as another one if it is reached through other calls.
const (
	MaxVisits    = 5  // of a site by a goroutine; later, it passes there without a switch or a choice
	MaxTimes     = 2  // the same, if time passes between the visits
	maxAllVisits = 16 // of a site by all goroutines of a process

	// A goroutine that passes so many sites while no time passes probably waits for others in a loop.
	yieldAfter = 200    // it continues only when no other step is possible
	spinAfter  = 20_000 // it continues only after another input
	endAfter   = 5_000  // it is ended, if the scheduler has released it

	lastSites = 200 // that a goroutine can pass when its process ends, whether time passes or not
)

// Process is what a Scheduler needs to know of its process.
type Process struct {
	Number int  // differs between the processes of an execution, and after a crash
	Shared bool // it can get an input while its only goroutine is ready

	Extra Extra

	Wake func()                     // is called when a goroutine stops
	Fail func(op string, value any) // is called in place of a panic, a fatal error or an exit

	// RefuseForeign is called by a goroutine that is about to use a channel or a WaitGroup of goroutines outside of the process.
	RefuseForeign func()
}

// Scheduler controls the goroutines of one process.
type Scheduler struct {
	Process
	control *Control
	main    uint64 // the goroutine that gives the inputs
	own     int    // the goroutines of the bubble that are not the service's

	// The control's mutex guards the following fields.
	sharing
	threads    map[uint64]*thread
	ready      []*thread // the oldest first
	turn       uint64    // the goroutine that has the turn, or 0
	choosers   []*thread // wait for a choice: the oldest first, but the one with the turn last
	visits     map[*Site]int
	locks      locks
	random     *rand.PCG
	operations int    // see Operations
	draws      uint64 // from large ranges
	named      int    // threads that have a number
	heldBack   bool   // one of the present choosers without the turn has been preempted
	hasTimer   bool
	hasRead    bool   // the clock
	leader     uint64 // the goroutine of New, or of the last attempt
	released   bool
	isEnding   bool
}

// Start makes a new scheduler control the bubble of the caller, which must be its main goroutine. That becomes
// bubble.Quiet. If it changes this, its use of the clock and of random numbers counts as that of the service.
func (c *Control) Start(p Process) *Scheduler {
	s := &Scheduler{Process: p, control: c, threads: map[uint64]*thread{}, visits: map[*Site]int{}, random: rand.NewPCG(uint64(p.Number), 0)}
	s.main, s.own = bubble.Self()
	bubble.Control(s.handle)
	bubble.Quiet(true)
	s.do(s.join)
	return s
}

// do runs a function with the mutex of the control. Its own use of the mutex must not come back as an event.
func (s *Scheduler) do(f func()) {
	defer bubble.Quiet(bubble.Quiet(true))
	s.control.mu.Lock()
	defer s.control.mu.Unlock()
	f()
}

// handle is the hook.
func (s *Scheduler) handle(e bubble.Event) (uint64, bool) {
	if e.Op == "foreign" || e.Op == "fatal" {
		s.blameOthers(e.Goroutine)
	}
	if isForeign(&e) && e.Goroutine != s.main {
		s.refuseForeign(e.Op)
	}
	switch e.Op {
	case "foreign":
		return 0, false
	case "panic", "fatal", "exit":
		if e.Goroutine == s.main {
			return 0, false
		}
		s.Fail(e.Op, e.Value)
		return 0, true
	}
	result, chosen, isEndless := s.decide(&e)
	if isEndless {
		bubble.Quiet(false) // its deferred functions can panic
		runtime.Goexit()
	}
	return result, chosen
}

func (s *Scheduler) decide(e *bubble.Event) (result uint64, chosen, isEndless bool) {
	c := s.control
	c.mu.Lock()
	defer c.mu.Unlock()
	for s.isHeld && e.Goroutine != s.main {
		s.waitAtGate()
	}
	site := c.site(e)
	if e.Goroutine != s.main {
		s.operations++
	}
	switch {
	case site.kind == clock || site.kind == timer:
		s.seeClock(site)
	case site.kind == stream:
		c.seen.Random = true
		return s.random.Uint64(), true, false
	case e.Goroutine == s.main || site.IsPart:
	case !s.released:
		result, chosen = s.perform(s.thread(e), site, e)
	case site.isChecked && s.isEnding:
		isEndless = s.thread(e).count(0)%lastSites == 0
	case site.isChecked:
		isEndless = s.thread(e).count(e.Now)%endAfter == 0
	}
	if site.isOnMutex() && !site.isRules && e.Goroutine != s.main && !isEndless {
		s.watchMutex(site, e.Value)
	}
	return result, chosen, isEndless
}

// Operations returns how many operations the goroutines of the service have made, in any package. s can be nil.
func (s *Scheduler) Operations() (n int) {
	if s != nil {
		s.do(func() { n = s.operations })
	}
	return n
}

func (s *Scheduler) seeClock(site *Site) {
	if s.released || site.isRules {
		return
	}
	s.hasTimer = s.hasTimer || site.kind == timer
	s.control.seen.Timers = s.control.seen.Timers || s.hasTimer
	if site.logs {
		s.control.seen.Logs = true
	} else {
		s.control.seen.Clock = true
		s.hasRead = true
	}
}

func (s *Scheduler) thread(e *bubble.Event) *thread {
	t := s.threads[e.Goroutine]
	if t == nil {
		t = &thread{Handle: bubble.HandleOf(e)}
		s.threads[e.Goroutine] = t
	}
	return t
}

// perform stops a goroutine before an operation, as far as that is needed, and returns the result of its choice.
func (s *Scheduler) perform(t *thread, site *Site, e *bubble.Event) (result uint64, chosen bool) {
	before := t.at
	t.at, t.object = nil, e.Object
	if !site.isChecked && bubble.CanBeIndirect(e.Op, site.Origin) {
		site = s.control.callerSite(e, site)
	}
	if site.isChecked || s.isExtra(t, site) {
		s.name(t)
		t.at = site
		result, chosen = s.stop(t, site, e)
	} else if s.Extra == LibrarySwitches && site.isLibrary && site.isSwitch() {
		s.passInLibrary(t, site, e.Now)
	} else if site.isIndirect {
		s.control.seen.IndirectRanges = true
	} else if !site.isRecorded && !(site.isSwitch() && s.isAlone(t)) {
		s.control.addOther(site)
		s.control.seen.LibraryGoroutines = s.control.seen.LibraryGoroutines || t.isAtHome(site)
	}
	if site.kind == unlock && before != nil && before.Type == "sync.Cond" { // it is still in Wait
		t.at = before
	}
	s.locks.track(t, site)
	return result, chosen
}

// isExtra reports whether a site belongs to the Extra of the process, if the calling goroutine passes it.
func (s *Scheduler) isExtra(t *thread, site *Site) bool {
	switch s.Extra {
	case LibrarySwitches:
		return t.isAtHome(site)
	case IndirectRanges:
		return site.isIndirect
	}
	return false
}

func (s *Scheduler) name(t *thread) {
	if t.number == 0 {
		s.named++
		t.number = s.named
		t.label = bubble.CurrentLabel()
		t.resume = make(chan uint64, 1)
		t.visits = map[*Site]visits{}
	}
}

func (s *Scheduler) stop(t *thread, site *Site, e *bubble.Event) (result uint64, chosen bool) {
	seen := &s.control.seen
	seen.TryLock = seen.TryLock || site.kind == tryLock
	alone := s.isAlone(t)
	v := t.visits[site].after(e.Now)
	switch {
	case alone && site.isSwitch():
		return 0, false
	case v.all > MaxVisits || s.hasTimer && v.times > MaxTimes || s.visits[site] == maxAllVisits:
		seen.LongLoop = true
		if !alone {
			s.pass(t, e.Now)
		}
		return 0, false
	}
	t.visits[site] = v
	s.visits[site]++
	seen.Switches = seen.Switches || !alone
	if t.ID != s.turn && !alone && site.kind != unlock && !s.locks.blocks(site, e) {
		s.makeReady(t)
		s.wait(t)
		if site.isSwitch() {
			return 0, false
		}
	}
	if s.released {
		return 0, false
	}
	t.choice = s.newChoice(site, e)
	s.choosers = append(s.choosers, t)
	slices.SortFunc(s.choosers, func(a, b *thread) int { return cmp.Compare(s.rank(a), s.rank(b)) })
	option := s.wait(t)
	return t.choice.result(int(option)), !s.released
}

func (s *Scheduler) rank(t *thread) uint64 {
	if t.ID == s.turn {
		return math.MaxUint64
	}
	return t.ID
}

// isAlone reports whether nothing in the process can happen before the calling goroutine blocks, and no stall would show.
// While the leader runs, its job can neither begin nor end.
func (s *Scheduler) isAlone(t *thread) bool {
	_, all := bubble.Self()
	return t.ID == s.leader && !s.Shared && !s.hasRead && all == s.own+1
}

// pass lets a goroutine pass a site in a long loop. It stops the goroutine if that seems to wait for others.
func (s *Scheduler) pass(t *thread, now int64) {
	passed := t.count(now)
	if t.at.isLibrary {
		// Its loop has ended in the first search. So it is only long, or waits for a stopped goroutine.
		haveOthersStopped := len(s.ready) > 0 || len(s.choosers) > 0
		if haveOthersStopped && passed%yieldAfter == 0 {
			s.makeReady(t)
			s.wait(t)
		}
		return
	}
	hasSpun := t.spunAt == t.at
	if passed == yieldAfter || passed%spinAfter == 0 || hasSpun && passed%yieldAfter == 0 {
		t.spins = passed > yieldAfter
		if t.spins {
			t.spunAt = t.at
		}
		s.makeReady(t)
		s.wait(t)
	}
}

// passInLibrary lets the caller of a library pass a site there. The caller can be spinning until one
// of the library's own goroutines, which has stopped, goes on.
func (s *Scheduler) passInLibrary(t *thread, site *Site, now int64) {
	if s.isAlone(t) {
		return
	}
	s.name(t)
	t.at = site
	s.pass(t, now)
	t.at = nil
}

func (s *Scheduler) makeReady(t *thread) {
	s.ready = append(s.ready, t)
	slices.SortFunc(s.ready, func(a, b *thread) int { return cmp.Compare(a.ID, b.ID) })
}

func (s *Scheduler) wait(t *thread) uint64 {
	t.hasStopped = true
	s.control.mu.Unlock()
	s.Wake()
	option := <-t.resume
	s.control.mu.Lock()
	t.hasStopped = false
	return option
}

// thread is a goroutine.
type thread struct {
	bubble.Handle
	label  bubble.Label
	number int         // from 1, in the order of their first switch points
	resume chan uint64 // gets the option of a choice
	visits map[*Site]visits
	home   string // see bubble.Home; empty until it is needed

	at         *Site   // of its last operation; nil if that was not in the checked packages
	object     uintptr // of its last operation
	hasStopped bool    // it is ready, or a chooser
	choice     Choice  // if it is a chooser

	passed int // sites without a switch, at the time since
	since  int64
	spins  bool
	spunAt *Site // where it has last spun; it is soon taken to spin there again
}

// isAtHome reports whether the goroutine, which must be the caller, has started in the library of a site.
func (t *thread) isAtHome(site *Site) bool {
	if site.isLibrary && t.home == "" {
		t.home = bubble.Home()
	}
	return site.isLibrary && site.Package == t.home
}

// visits counts how often a goroutine has been at a site.
type visits struct {
	all, times int
	last       int64 // the time of the last, in milliseconds
}

// after returns the counts with one more visit.
func (v visits) after(now int64) visits {
	now /= int64(time.Millisecond)
	if now != v.last {
		v.times++
	}
	return visits{v.all + 1, v.times, now}
}

// count counts a site that the goroutine passes, and returns their number since time has last passed.
func (t *thread) count(now int64) int {
	if t.since != now {
		t.since, t.passed = now, 0
	}
	t.passed++
	return t.passed
}
