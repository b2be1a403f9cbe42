package process

import (
	"cmp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/schedule"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Status is all that can be seen of a process whose goroutines have blocked. Equal statuses from one
// Catalog are the same *Status. It must not be modified.
type Status struct {
	Now      time.Duration
	Built    bool        // New has returned
	Calls    []Open      // sorted by job, method and arguments
	Jobs     []Attempt   // the last attempt at each job of the process
	Effect   fake.Effect // of the last input, if it was an Effect or a LateEffect
	Sessions []*Call     // the ends of its open sessions, sorted by their names
	Mutex    MutexWait
	Failure  *Failure // or nil; a process that has failed takes no more inputs

	// NewFailure is a panic, an exit or an error before New has returned, or nil. The rules decide whether it is a violation.
	NewFailure *Failure

	// The rest is set only under caulk check, where Mutex is not.
	Ready      []Thread       // the oldest first
	Choice     *Choice        // or nil
	Locked     bool           // a goroutine waits for a mutex
	Deadlocked bool           // and all others wait for such goroutines
	Orphan     *schedule.Site // where a goroutine waits for others although its job has returned, or for a mutex in the background; or nil
	Blocked    string         // what goroutines wait for; only in a direct catalog
}

// MutexWait tells whether goroutines wait for a mutex. The clock of their process cannot advance then.
type MutexWait uint8

// The waits for a mutex.
const (
	NoMutex    MutexWait = iota
	Contended            // another goroutine waits for an answer, a channel or a timer, and can release it
	Deadlocked           // nothing can release it
	Stuck                // the wait began while time passed, so the input could not be completed
)

// Open is a call whose caller waits.
type Open struct {
	*Call
	Deadline time.Duration // of its context, rounded up; 0: none
	Expired  bool          // its context has ended, or the client of its connection gives up
	Overdue  bool          // it has stayed open after a GiveUp or a TimeOut, which the reader of its connection has got
	Late     bool          // since a timeout on its connection, nobody has read from that
	result   int           // the ID of its answer, if its function has run in this process
}

// Open returns an open call, or the zero Open.
func (s *Status) Open(c *Call) Open {
	for _, o := range s.Calls {
		if o.Call == c {
			return o
		}
	}
	return Open{}
}

// Call identifies a call among the open calls of a process.
type Call struct {
	*Operation
	ID      int
	Job     int // index in the process, or Background
	ordinal int // tells equal calls apart
}

// Background is the job of New, and of the goroutines that it starts.
const Background = -1

// Operation is a method of a fake with its arguments.
type Operation struct {
	Key     string
	Fake    int // index in the test
	Method  string
	Text    string
	Line    string // where it was first called
	Traits  fake.Traits
	Request *fake.Request // only if it is Detached
	Session string        // see fake.Request

	Failures  []int  // see fake.Request.Failures
	StackHash uint64 // of its first call; it differs between programs, so only equality counts
}

// IsRemote reports whether the function of the operation runs outside of all processes.
func (o *Operation) IsRemote() bool { return o.Request != nil && o.Request.Remote != nil }

// Attempt is the state of an attempt at a job.
type Attempt struct {
	Running bool
	Result  *Result // nil until it returns
	Lingers bool    // it has returned with open calls, and its context has not been cancelled yet
}

// Result is what an attempt has returned.
type Result struct {
	ID       int
	Err      error
	Value    any // see Respond; never modified
	Text     string
	Expected bool // the error is that of a fault, a conflict or an empty queue
}

// Failure is a violation that needs no property of the user, or a reason to refuse the test.
type Failure struct {
	Property string
	Reason   string
}

// The properties of failures.
const (
	NoPanic  = "no panic"
	Accepted = "no response is rejected"
	Ends     = "every job ends"
	Handled  = "every message is handled"
	Refused  = "the service can be checked"
)

// Catalog numbers what processes do, so that it can be compared by pointers.
type Catalog struct {
	Store fake.Store

	// Direct makes every function run in its caller's process, whatever its traits.
	Direct bool

	Extra schedule.Extra

	operations map[string]*Operation
	calls      map[Call]*Call // the keys have no ID
	results    map[string]*Result
	statuses   map[string]*Status
	key        []byte
}

// NewCatalog returns an empty catalog.
func NewCatalog(direct bool) *Catalog {
	return &Catalog{
		Direct:     direct,
		operations: map[string]*Operation{},
		calls:      map[Call]*Call{},
		results:    map[string]*Result{},
		statuses:   map[string]*Status{},
	}
}

func (c *Catalog) call(key Call) *Call {
	known := c.calls[key]
	if known == nil {
		known = new(key)
		known.ID = len(c.calls)
		c.calls[key] = known
	}
	return known
}

func compareCalls(a, b *Call) int {
	return cmp.Or(a.Job-b.Job, cmp.Compare(a.Key, b.Key), a.ordinal-b.ordinal)
}

// Later returns the status of a process that has slept until a time without waking up.
func (c *Catalog) Later(s *Status, now time.Duration) *Status {
	later := *s
	later.Now = now
	later.Effect = fake.Effect{}
	return c.status(&later)
}

// status returns the catalog's copy of a status.
func (c *Catalog) status(s *Status) *Status {
	c.key = value.AppendNumbers(c.key[:0], s.Now)
	c.key = value.AppendNumbers(c.key, value.Flags(s.Built), int(s.Mutex), len(s.Calls), len(s.Jobs))
	for _, o := range s.Calls {
		c.key = value.AppendNumbers(c.key, o.ID, value.Flags(o.Expired, o.Overdue, o.Late), o.result)
		c.key = value.AppendNumbers(c.key, o.Deadline)
	}
	for _, a := range s.Jobs {
		c.key = value.AppendNumbers(c.key, value.Flags(a.Running, a.Lingers), cmp.Or(a.Result, &Result{}).ID)
	}
	c.key = value.AppendNumbers(c.key, cmp.Or(s.Effect.Data, &fake.Data{ID: -1}).ID+1, cmp.Or(s.Effect.Answer, &fake.Answer{}).ID)
	c.key = s.appendThreads(c.key)
	for _, end := range s.Sessions {
		c.key = value.AppendNumbers(c.key, end.ID)
	}
	c.key = value.AppendNumbers(c.key, value.Flags(s.NewFailure != nil))
	if s.NewFailure != nil && c.Direct {
		c.key = append(c.key, s.NewFailure.Reason...)
	}
	if s.Failure != nil {
		// The rest no longer matters, and the reason can contain addresses.
		c.key = append(value.AppendNumbers(c.key[:0], -1, s.Now), s.Failure.Property...)
		if c.Direct { // its reasons are shown
			c.key = append(c.key, s.Failure.Reason...)
		}
	}
	known := c.statuses[string(c.key)]
	if known == nil {
		known = new(*s)
		known.Calls = slices.Clone(s.Calls)
		known.Jobs = slices.Clone(s.Jobs)
		known.Ready = slices.Clone(s.Ready)
		known.Sessions = slices.Clone(s.Sessions)
		c.statuses[string(c.key)] = known
	}
	return known
}
