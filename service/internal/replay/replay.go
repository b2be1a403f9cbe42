// Package replay runs ordinary Go code as a pure function of its inputs.
//
// The state of a process is its History: the jobs and answers that it has received. A replay
// constructs the service again in a testing/synctest bubble, repeats these inputs, and records the
// calls that follow. If two replays of a history differ, the service is refused.
//
// The package does not know what the calls do, or which faults can happen.
package replay

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/internal/canonical"
	"github.com/caulk-go/caulk/internal/heap"
)

// Service is the code to replay.
type Service struct {
	New    func(t testing.TB) any
	Do     func(ctx context.Context, job int, service any) error // jobs are numbered from 1
	Title  func(a Attempt) string                                // the name of a job, for errors
	Shared bool                                                  // several jobs run in one process
	Ignore []string                                              // types and fields that are not memory of the service: see heap.New
}

// Replayer replays the processes of a service, one at a time. Effect, Serve and the calls of jobs
// are safe for concurrent use.
type Replayer struct {
	service Service
	t       *testing.T
	output  *Output
	memory  *memory
	values  *canonical.Codec // of []any

	replaying sync.Mutex // held by the running replay
	current   atomic.Pointer[replay]
	leaks     int // number of replays that left goroutines behind

	effects   sync.Map // by digest of the history
	functions sync.Map // the functions of calls, by Message.Does
	refused   atomic.Pointer[string]

	holdsLocks     atomic.Bool // the service holds mutexes during calls
	skipsDeadlines atomic.Bool // a call has timed out while the clock could not advance to its deadline
	equalCalls     atomic.Bool // goroutines of an attempt make equal calls at the same time
}

// New returns a Replayer. It sets the random numbers of the whole process until t ends.
func New(t *testing.T, s Service, o *Output) *Replayer {
	values, _ := canonical.NewTypes().Codec(reflect.TypeFor[[]any]()) // the type is plain
	walker := heap.New(append([]string{"replay.recorder"}, s.Ignore...)...)
	return &Replayer{service: s, t: t, output: o, values: values, memory: &memory{walker: walker, shared: s.Shared}}
}

// Refuse records why the service cannot be checked. It returns the first reason that was recorded.
func (rp *Replayer) Refuse(format string, args ...any) string {
	rp.refused.CompareAndSwap(nil, new(fmt.Sprintf(format, args...)))
	return *rp.refused.Load()
}

// RefuseNondeterminism records that the service is not deterministic.
func (rp *Replayer) RefuseNondeterminism(who, first, then string) string {
	return rp.Refuse("%s is not deterministic: with the same answers it first %s\nand then %s.\n"+
		"The cause is usually a package-level variable (keep it in the service), the order of a map (sort the keys), "+
		"a select with two ready cases (let the timers expire at different times), "+
		"or math/rand (use crypto/rand; for jitter, give the service a rand.New(rand.NewPCG(1, 2)) of its own, in New)", who, first, then)
}

// Err returns why the service cannot be checked, or nil.
func (rp *Replayer) Err() error {
	if reason := rp.refused.Load(); reason != nil {
		return errors.New(*reason)
	}
	return nil
}

// HoldsLocks reports whether the service holds mutexes during calls. The replay that finds this out
// panics. The caller must then call Reset, and start its search again.
func (rp *Replayer) HoldsLocks() bool { return rp.holdsLocks.Load() }

// Reset discards all results of replays, but not what is known about the locks.
func (rp *Replayer) Reset() {
	rp.effects.Clear()
	rp.functions.Clear()
	rp.refused.Store(nil)
}

// ModifiesMemory reports whether jobs can have modified the memory that they share.
func (rp *Replayer) ModifiesMemory() bool { return rp.memory.note != "" }

// Caveats describes, in lines, what the replays so far have left out.
func (rp *Replayer) Caveats() (lines []string) {
	if rp.skipsDeadlines.Load() {
		lines = append(lines, "not checked: a context that expires while a goroutine waits for a mutex; there, only the call times out")
	}
	if rp.memory.note != "" {
		lines = append(lines, rp.memory.note, "so the search is larger; and other jobs run only while a job calls a fake, not between two uses of this memory")
	}
	return lines
}
