package process

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/schedule"
)

// Input is something that happens to a process. It is comparable.
type Input struct {
	Kind   Kind
	Retry  bool // of Begin: a fault in this process is its cause; the process cannot tell
	Job    int  // of Begin and Cancel, as an index in the process; of Boot, the index of the process
	Life   int  // of Boot: the number of earlier starts of the process
	Choice int  // of Reset, see fake.Fake.Failure; of Run, an index in Status.Ready; of Choose, the option
	Call   *Call
	Answer *fake.Answer  // of Answer, and of a Reset that keeps it; nil: the result of the call's Effect
	Data   *fake.Data    // of Effect and LateEffect
	Time   time.Duration // of Boot, Pass and LateEffect
	Delay  time.Duration // of Boot: how much later New runs
}

// Kind is the kind of an input.
type Kind uint8

// The kinds of inputs.
const (
	Boot       Kind = iota // New runs; always the first input
	Begin                  // an attempt at a job starts
	Cancel                 // the context of a job's attempt ends
	Effect                 // the function of a call runs; the caller still waits
	LateEffect             // the same at a later time; always the last input
	Answer                 // a call returns its result
	GiveUp                 // a call returns the error of its context; but see Open.Overdue
	TimeOut                // a call returns context.DeadlineExceeded; the same
	Reset                  // a call returns an ordinary error
	Pass                   // time passes until Time, or until the process wakes up; see Status.Now
	Run                    // a ready goroutine gets the turn
	Choose                 // the choice of the status is made
)

// Process is a running instance of a service.
type Process struct {
	// Around is the data with which the process runs to its end; nil: the initial data.
	Around []*fake.Data

	host        *Host
	catalog     *Catalog
	bubble      *bubble.Bubble
	boot        Input
	opening     opening // only while leftovers.awaited
	goroutines  int     // of the program, before the process
	atFirstPass int     // its goroutines when a second first passed; 0 before
	clock       clock
	ctx         context.Context
	cancel      func()
	service     any
	scheduler   *schedule.Scheduler // nil except under caulk check

	// The host's mutex guards the following fields.
	status     Status
	owners     owners
	attempts   []*owner            // the last one at each job
	fresh      callers             // made since the last status
	open       callers             // in the order of Status.Calls
	serving    *caller             // the call whose function runs
	sessions   map[int]int         // how many each job has opened
	outages    map[int]bool        // of each fake; see SeesOutage
	listeners  map[string]listener // by address
	cleanups   []func()
	running    int     // the goroutines of New, jobs and cleanups that have not returned
	ending     *ending // nil until the process is being ended
	concurrent bool
	spins      bool // see schedule.Status
}

// Start returns a new process, which waits for its Boot. It ends all others, except the suspended ones of the same catalog.
func (h *Host) Start(c *Catalog) *Process {
	h.Processes.endExcept(c)
	h.Starts++
	watchDrivers(h)
	if c.Direct || h.Starts%256 == 0 {
		h.Runtime.Output.Take()
	}
	p := &Process{host: h, catalog: c, goroutines: runtime.NumGoroutine(), sessions: map[int]int{}, outages: map[int]bool{}}
	p.listeners = map[string]listener{}
	p.bubble = h.Runtime.New()
	h.current.Store(p)
	return p
}

// Alive reports whether the process can take inputs. p can be nil.
func (p *Process) Alive() bool { return p != nil && p.host.current.Load() == p }

// Concurrent reports whether the process has had several open calls at once.
func (p *Process) Concurrent() bool { return p.concurrent }

// CallTimes returns a hash of the times at which the open calls were made that are not Exact and have no result yet. Their
// functions can contain these times, which no status shows.
func (p *Process) CallTimes() (hash int64) {
	for _, c := range p.open {
		if !c.Traits.Has(fake.Exact) && c.answer == nil {
			hash = hash*1_000_003 + int64(c.madeAt)
		}
	}
	return hash
}

// ErrAgain means that a process was lost, and that a new one will get further.
var ErrAgain = errors.New("the process must be run again")

// Run calls a function in the bubble of the process. Only there can it use Apply, Delay and
// Evaluate. After an error, the process is lost. The error is ErrAgain, bubble.ErrMutex if the clock
// got stuck, or the host's refusal.
func (p *Process) Run(f func()) error {
	h := p.host
	careful := h.Control == nil && (h.mutexes || h.cautious > 0)
	h.watchdog.pause()
	if !p.Alive() { // the watchdog has just ended it
		h.watchdog.resume()
		return cmp.Or(h.Err(), ErrAgain)
	}
	err := h.Processes.do(p, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		p.clock.careful = careful
		f()
	})
	if err != nil {
		h.watchdog.checkLost()
	}
	if p.scheduler.NeedsOrphan() {
		h.Refuse(errEntangled)
	}
	isEnded := err == nil && h.Processes.makeRoomFor(p)
	if isEnded {
		end(p)
	}
	h.watchdog.resume()
	h.cautious--

	// UsedRandom itself draws numbers. It can wait for a lock that the process holds, so it runs without the host's.
	identity := h.Features().Identity || h.Runtime.UsedRandom() || h.Control.Seen().Random
	h.mu.Lock()
	h.features.Identity = h.features.Identity || identity
	h.mutexes = h.mutexes || p.clock.sawMutex || errors.Is(err, bubble.ErrMutex)
	serving := p.serving
	h.mu.Unlock()

	if isEnded {
		return cmp.Or(h.Err(), ErrAgain)
	}
	if err == nil {
		if h.AfterInput != nil {
			h.AfterInput()
		}
		return h.Err()
	}
	h.Processes.remove(p)
	h.leak()
	switch {
	case !errors.Is(err, bubble.ErrMutex):
		h.Refuse(err)
	case serving != nil:
		h.Refuse(errors.New("the function of " + serving.Text + " waits for a mutex: it may only use the data of its fake"))
	case !careful:
		return ErrAgain
	default:
		return err
	}
	return h.Err()
}

// unlocked calls a function without the host's mutex. The bubble's main goroutine holds this except
// while user code can run, so that the race detector knows the order of all steps.
func (p *Process) unlocked(f func()) {
	p.host.mu.Unlock()
	defer p.host.mu.Lock()
	f()
}

// Apply gives the process an input, and returns its status when all goroutines have blocked.
//
// expected is the status that the same inputs gave before, or nil. It allows a quicker way to wait,
// which can rarely return too early. If the result differs, run the process again without it.
func (p *Process) Apply(in Input, expected *Status) *Status {
	p.status.Effect = fake.Effect{}
	p.clock.expected = expected
	leftovers := &p.host.leftovers
	if leftovers.awaited {
		p.opening.add(p, in)
	}
	if p.scheduler != nil && in.Kind != Run && in.Kind != Choose && in.Kind != Effect && !p.clock.hasWoken {
		p.scheduler.Input()
	}
	switch in.Kind {
	case Boot:
		p.start(in)
	case Begin:
		p.begin(in.Job)
	case Cancel:
		p.cancelAttempt(in.Job)
	case Effect:
		p.status.Effect = p.serve(p.open.find(in.Call), in.Data)
	case LateEffect:
		effect, failure := p.Evaluate(in.Call, in.Data, in.Time)
		return p.catalog.status(&Status{Effect: effect, Failure: failure})
	case Pass:
		if p.atFirstPass == 0 && in.Time >= p.boot.Time+time.Second {
			p.atFirstPass = p.countGoroutines()
		}
		p.pass(in.Time)
	case Run:
		p.scheduler.Run(in.Choice)
	case Choose:
		p.scheduler.Choose(in.Choice)
	case GiveUp, TimeOut:
		c := p.open.find(in.Call)
		stays := c.interrupt(in)
		if !stays {
			p.reply(c, in)
		}
	default:
		p.reply(p.open.find(in.Call), in)
	}
	p.settle()
	p.catchUp()
	p.collectCalls()
	p.collectThreads()
	if leftovers.awaited {
		leftovers.observe(p)
	}
	return p.catalog.status(&p.status)
}

// Evaluate runs the function of an open call at a time, and does not answer the call.
func (p *Process) Evaluate(call *Call, data *fake.Data, at time.Duration) (fake.Effect, *Failure) {
	c := *p.open.find(call)
	if at > now() && p.status.Mutex == NoMutex {
		p.sleepUntil(at)
		p.waitUntilBlocked() // timers can fire at this very time, and their goroutines must not run during the function
	}
	p.status.Failure = nil // the caller has moved on, or has crashed, so what its timers do here never happens
	effect := p.serve(&c, data)
	return effect, p.status.Failure
}

// failInService records a failure of the service's own code, unless there is one already. f can be nil.
func (p *Process) failInService(f *Failure) {
	if f == nil || f.Property != NoPanic || p.status.Built && p.status.NewFailure == nil {
		p.failLocked(f)
		return
	}
	p.status.NewFailure = cmp.Or(p.status.NewFailure, f)
	p.clock.wakeUp()
}

func (p *Process) failLocked(f *Failure) {
	if p.status.Failure == nil && f != nil {
		p.status.Failure = f
		p.clock.wakeUp()
	}
}
