// Package process runs and ends the code of a service.
//
// A Process is one instance of the service in a bubble of its own. It takes an Input, runs until all
// its goroutines have blocked, and returns its Status. Only one process is alive at a time.
// Others can be suspended; see suspend.go.
//
// The package does not know which inputs are possible, or which are tried.
package process

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/schedule"
)

// Service is the code of a test.
type Service struct {
	New   func(t testing.TB) any
	Fakes []*fake.Fake
	Jobs  [][]Job // of each process

	Packages []string // with switches and choices under caulk check, besides the main module
	Cancels  bool     // jobs can be cancelled
	Dials    []string // addresses to which real sockets may connect under caulk check
}

// Job is the code of a job.
type Job struct {
	Name string
	Do   func(ctx context.Context, service any) error
}

// Host runs the processes of one test. Only the code of the service can use it concurrently.
type Host struct {
	Service
	Runtime   *bubble.Runtime
	Processes Processes
	Control   *schedule.Control // nil except under caulk check
	Limit     time.Duration     // the longest time for one step
	Starts    int               // the number of processes so far

	// ShowsProcessors lets new processes see several processors, under caulk check. Otherwise runtime.GOMAXPROCS returns 1.
	// A table is void when this changes.
	ShowsProcessors bool

	// HasQueue is set when a request waits behind a call of its connection. Read it only while no process runs.
	HasQueue bool

	// TicksPerHour is how often timers fire while a process sleeps; 0 if that is rare. See CountTicks.
	TicksPerHour float64

	// OperationsPerTick is how many operations the hook of caulk check sees for each of these ticks; otherwise 0.
	OperationsPerTick int

	// LibraryMemory is a field in which a library keeps something from earlier processes, or empty. See CheckMemory.
	LibraryMemory string

	// HasUncheckedMemory is set if CheckMemory could not get a new service.
	HasUncheckedMemory bool

	// Leaks is set if a process has left goroutines behind after its New had returned, up to the last ForgetFeatures. Which processes
	// run later depends on timing.
	Leaks bool

	// AfterInput is called after each input, outside the bubble. It can be nil.
	AfterInput func()

	// OnCall is called for each call that a process sends, with the host's mutex. It can be nil.
	OnCall func(o *Operation, s bubble.Stack)

	name           string   // of the test
	drivers        []string // of database/sql, before the first process
	current        atomic.Pointer[Process]
	leaks          int    // processes whose goroutines have not all ended
	leakedAt       string // see abandon
	hasBuiltLeaked bool   // see Leaks
	mutexes        bool   // goroutines have waited for mutexes, so synctest.Wait cannot be used
	cautious       int    // so many more inputs are run as if mutexes were set
	leftovers      leftovers
	watchdog       watchdog
	permitted      []string // Dials, and what their names resolve to

	mu       sync.Mutex // guards the following, the current process and its catalog
	features Features
	inexact  map[method]bool // were called as Exact, but read the clock
	sockets  map[string]bool // see RealSockets
	refusal  error
}

type method struct {
	fake int
	name string
}

// Features are the observed features of a service. Each one changes how processes are run, so what
// was observed before it is void.
type Features struct {
	Identity   bool // it can tell processes apart, by random numbers or by Caller
	EqualCalls bool // several goroutines make equal calls at once
	Inexact    int  // number of methods that are wrongly called as Exact
}

// NewHost returns a host, which controls the whole program until Close. limit is the longest time for
// one step.
func NewHost(t *testing.T, s Service, limit time.Duration) (*Host, error) {
	h := &Host{Service: s, Limit: limit, name: t.Name(), inexact: map[method]bool{}, sockets: map[string]bool{}}
	h.Processes.host = h
	// The first wait for a mutex costs its process, which never releases the mutex. So look out for one
	// at first, in case it is a package-level variable, unless stack dumps are slow.
	if len(s.Jobs[0]) > 1 && runtime.NumGoroutine() < manyGoroutines {
		h.cautious = 50
	}
	controllable, err := bubble.Controllable()
	if err != nil {
		return nil, err
	}
	h.Runtime, err = bubble.Open(t, limit, h.logFatal)
	if err != nil {
		return nil, err
	}
	startSignals()
	h.watchdog.start(h)
	h.Runtime.StubResolver(h.refuseLookup)
	if !controllable {
		return h, nil
	}
	h.permitted, err = resolveDials(s.Dials)
	if err != nil {
		h.Close()
		return nil, err
	}
	h.Control = schedule.NewControl(s.Packages)
	if err := schedule.SelfTest(h.Runtime); err != nil {
		h.Close()
		return nil, err
	}
	bubble.Intercept(network{h}.ofCaller)
	return h, nil
}

// startSignals lets os/signal start its goroutines, which serve the whole program. If the signal.Notify of a service did that,
// they would use channels of its bubble, which is a fatal error.
var startSignals = sync.OnceFunc(func() {
	c := make(chan os.Signal, 1)
	signal.Notify(c, os.Interrupt)
	signal.Stop(c)
})

// refuseLookup refuses a service that resolves a host name. In New, the name is just not found: go-redis resolves its
// address there even if it has a dialer, and does not need the result.
func (h *Host) refuseLookup() {
	if !h.InNew() {
		h.Refuse(errors.New("the service resolves a host name on the real network: give its client a fake, or create the client in New"))
	}
}

// manyGoroutines make stack dumps slow. Services that leave goroutines behind soon have far more.
const manyGoroutines = 100

// WaitsSlowly reports whether Process.Apply needs a large stack dump if it has no expected status.
func (h *Host) WaitsSlowly() bool { return h.mutexes && runtime.NumGoroutine() >= manyGoroutines }

// Close ends all processes, and gives up the control.
func (h *Host) Close() {
	h.Processes.End()
	h.watchdog.close()
	bubble.Intercept(nil)
	h.Runtime.Close()
}

// Features returns the features so far.
func (h *Host) Features() Features {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.features
}

// AssumeFeatures runs processes as if the service had all features that matter to a direct catalog. This is
// slower, and changes nothing for a service without them.
func (h *Host) AssumeFeatures() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.features.Identity = true
	h.features.EqualCalls = true
}

// ForgetFeatures undoes AssumeFeatures. The features that the service has will be seen again.
func (h *Host) ForgetFeatures() {
	h.Processes.End()
	h.Runtime.ResetRandom()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.features = Features{Inexact: h.features.Inexact}
	h.Leaks = h.hasBuiltLeaked
}

// Distrust makes later calls of an operation's method count as not Exact.
func (h *Host) Distrust(o *Operation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.inexact[method{o.Fake, o.Method}] = true
	h.features.Inexact = len(h.inexact)
}

// Refuse records why the test cannot be checked, unless there is a reason already.
func (h *Host) Refuse(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.refusal == nil {
		h.refusal = err
	}
}

// Err returns why the test cannot be checked, or nil.
func (h *Host) Err() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.refusal
}

// InNew reports whether the caller is a process whose New has not returned.
func (h *Host) InNew() bool {
	p := h.current.Load()
	h.mu.Lock()
	defer h.mu.Unlock()
	return bubble.Inside() && p != nil && !p.status.Built
}

// logFatal turns log.Fatal into a failure of its process.
func (h *Host) logFatal(message string) {
	o := h.ownerOf(context.Background())
	if o != nil {
		o.fail(NoPanic, fmt.Sprintf("%s exits with log.Fatal: %s%s", o.name(), message, bubble.Line()))
		runtime.Goexit()
	}
}

// At runs a function of a fake that has no caller, such as a tick, at a time.
func (h *Host) At(now time.Duration, f func()) {
	h.watchdog.pause()
	defer h.watchdog.resume()
	_, err := h.Runtime.New().Close(func() {
		time.Sleep(now)
		f()
	})
	h.Refuse(err)
}

// Misuse is the panic value of code that uses package service wrongly. It continues a sentence that
// starts with the job's name.
type Misuse string

// Guard calls a function, and returns its panic as a failure of who.
func Guard(who string, f func()) (failure *Failure) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case Misuse:
			failure = &Failure{Refused, fmt.Sprintf("%s %s%s", who, p, bubble.Line())}
		case fake.NotPlain:
			failure = &Failure{Refused, p.Error()}
		default:
			failure = &Failure{NoPanic, fmt.Sprintf("%s panics: %s%s", who, bubble.PanicText(p), bubble.Line())}
		}
	}()
	f()
	return nil
}

// Rejection is the error of a job that has received a wrong response.
type Rejection struct{ Err error }

func (r *Rejection) Error() string { return r.Err.Error() }
func (r *Rejection) Unwrap() error { return r.Err }

func isExpected(err error) bool {
	for _, expected := range []error{context.DeadlineExceeded, context.Canceled, fake.ErrReset, fake.ErrConflict, fake.ErrEmpty} {
		if errors.Is(err, expected) {
			return true
		}
	}
	_, isOfSocket := errors.AsType[*net.OpError](err)
	return isOfSocket
}

// ExpectMutexes makes all processes wait in the slow way, so that none is lost with ErrAgain.
func (h *Host) ExpectMutexes() { h.cautious = math.MaxInt }
