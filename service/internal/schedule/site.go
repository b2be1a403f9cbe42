package schedule

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/internal/harness/source"
)

// Control is what the schedulers of all processes of a test share.
type Control struct {
	scope bubble.Scope

	mu          sync.Mutex
	sites       map[[12]uintptr]*Site
	callers     bubble.Callers
	callerSites map[bubble.Caller]*Site
	seen        Seen
	schedulers  []*Scheduler // of the processes that have not ended
	orphans     []any        // mutexes that goroutines have not released, because blameOthers has ended them
	needsOrphan bool         // see NeedsOrphan
	unused      []string     // named, and without a site so far
	others      []string     // see Others
}

// Seen is what a service has done so far.
type Seen struct {
	Clock    bool // it has read the clock, or started a timer
	Timers   bool
	Logs     bool // a logger has read the clock
	Random   bool // it has got numbers that differ between processes
	TryLock  bool
	Switches bool // there has been a switch point

	// An Extra would add a switch point or a choice.
	LibraryGoroutines, IndirectRanges bool

	// It has exceeded a limit.
	LongLoop, LargeMap, LargeRange bool
}

// NewControl returns the control of a test that names some packages. The program must be bubble.Controllable.
func NewControl(packages []string) *Control {
	scope := bubble.NewScope(packages)
	return &Control{scope: scope, sites: map[[12]uintptr]*Site{}, callerSites: map[bubble.Caller]*Site{}, unused: slices.Clone(scope.Named)}
}

// Packages returns those with switches and choices: the main module, and the named ones. Each includes those below it.
func (c *Control) Packages() []string {
	return slices.Concat([]string{cmp.Or(c.scope.Module, "the test's package")}, c.scope.Named)
}

// Seen returns what the service has done so far. A nil Control has seen nothing. Call it outside of the processes.
func (c *Control) Seen() Seen {
	if c == nil {
		return Seen{}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.seen
}

// KeepSeen returns a function that makes the control forget what the service has done in between.
func (c *Control) KeepSeen() (restore func()) {
	seen := c.Seen()
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen = seen
	}
}

// Others returns the packages of other modules whose switch points or choices could have mattered, sorted, and the named
// packages in which nothing has happened.
func (c *Control) Others() (unchecked, unused []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(slices.Values(c.others)), slices.Clone(c.unused)
}

// addOther records the package of a site that is not checked, unless that is a part of the standard library or of caulk.
func (c *Control) addOther(s *Site) {
	s.isRecorded = true
	if s.IsLibrary() && !slices.Contains(c.others, s.Package) {
		c.others = append(c.others, s.Package)
	}
}

// Site is an operation, with the innermost calls that lead to it.
type Site struct {
	bubble.Origin
	ID   int
	Text string // the operation, for people

	kind       kind
	isChecked  bool // it is in one of the packages of the control
	isLibrary  bool // it is in a library, and not checked
	isIndirect bool // it is one of the IndirectRanges
	isRules    bool // it is in the code that runs processes
	isRecorded bool // by addOther
	reads      bool // it takes a read lock
	logs       bool // it is in a logger or an HTTP server, whose times the service seldom looks at
}

type kind uint8

const (
	point kind = iota
	lockKind
	tryLock
	unlock

	readyCase
	order
	number

	stream
	clock
	timer
)

// Locks reports whether the operation waits for a mutex.
func (s *Site) Locks() bool { return s.kind == lockKind }

// Unlocks reports whether the operation releases a mutex.
func (s *Site) Unlocks() bool { return s.kind == unlock }

func (s *Site) isOnMutex() bool { return s.kind >= lockKind && s.kind <= unlock }

func (s *Site) isSwitch() bool { return s.kind <= unlock }

// operations are those that are no plain switch points, or whose name is not that of a method.
var operations = map[string]struct {
	kind kind
	text string
}{
	"Lock": {kind: lockKind}, "RLock": {kind: lockKind},
	"TryLock": {kind: tryLock}, "TryRLock": {kind: tryLock},
	"Unlock": {kind: unlock}, "RUnlock": {kind: unlock},

	"chansend":  {point, "a send"},
	"chanrecv":  {point, "a receive"},
	"closechan": {point, "the close of a channel"},
	"chanlen":   {point, "the len of a channel"},
	"selectgo":  {point, "a select"},
	"Gosched":   {point, "runtime.Gosched"},
	"Err":       {point, "Context.Err"},
	"cancel":    {point, "the cancel of a context"},
	"Woken":     {point, "the return of sync.WaitGroup.Wait"},

	"select": {readyCase, "a select"},
	"range":  {order, "a range over a map"},
	"IntN":   {number, "a random number"},

	"Uint64": {kind: stream}, "Now": {kind: clock}, "when": {kind: timer}, "timeSleep": {kind: timer},
}

func (c *Control) site(e *bubble.Event) *Site {
	s := c.sites[e.Stack]
	if s != nil {
		return s
	}
	s = &Site{Origin: bubble.OriginOf(e), ID: len(c.sites) + len(c.callerSites), kind: operations[e.Op].kind, Text: operations[e.Op].text}
	if s.Text == "" {
		s.Text = s.Type + "." + e.Op
	}
	s.isChecked = c.scope.Has(s.Origin)
	s.isLibrary = !s.isChecked && s.IsLibrary()
	c.unused = slices.DeleteFunc(c.unused, s.IsIn)
	isInternal := s.IsIn("github.com/caulk-go/caulk/service/internal") || s.IsIn("github.com/caulk-go/caulk/internal/harness/bubble")
	s.isRules = isInternal && !source.IsUserCode(s.Function, s.File)
	s.reads = e.Op == "RLock"
	s.logs = s.IsIn("log") || s.IsIn("github.com/caulk-go/caulk/service/httpfake") || strings.HasPrefix(s.Function, "net/http.(*conn).")
	c.sites[e.Stack] = s
	return s
}

// callerSite returns the site of the code for which reflect makes a range. If that code cannot see the order, it returns
// the site of the range itself.
//
// It leaves isLibrary unset on purpose: kept paths with LibrarySwitches have no moves for such a range.
func (c *Control) callerSite(e *bubble.Event, inReflect *Site) *Site {
	caller := c.callers.OfRange(e)
	if caller == nil {
		return inReflect
	}
	s := c.callerSites[*caller]
	if s != nil {
		return s
	}
	s = &Site{Origin: caller.Origin, ID: len(c.sites) + len(c.callerSites), Text: inReflect.Text, kind: order}
	s.isIndirect = c.scope.Has(s.Origin)
	c.unused = slices.DeleteFunc(c.unused, s.IsIn)
	c.callerSites[*caller] = s
	return s
}
