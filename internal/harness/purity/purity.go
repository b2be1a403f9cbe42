// Package purity finds user code that reads the clock, or keeps something outside its state.
//
// A search calls each handler twice, but a variable that is written only once gives the same result from then on, and so does
// a clock within seconds. So two new processes make the same random runs, in different orders and with different clocks.
// Only different results are an error, so caches, counters and loggers stay allowed.
//
// The children are compared with each other, and not with their parent. Each has made the system itself, perhaps with a random
// number or the time. More children tell that from a difference that the order or the clock causes.
package purity

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// purpose tells these children from those of a search.
const purpose = "repeating calls"

// confirmations is the number of new pairs of children that must repeat a difference.
//
// They start one after the other, and alternate. If a result depends on the time of the setup, two children with the same
// result have one between them that has it too. If it depends on a random setup, the chance that it alternates so often is at most 2 in 4^10.
const confirmations = 10

// began is about when this process has started.
var began = time.Now()

// IsChild reports whether this process must only Serve.
func IsChild() bool { return children.MustServe(children.With(context.Background(), purpose, nil)) }

// Subject tells a child which system is meant.
type Subject struct {
	Name    string         // of a case
	Number  int            // among the systems of a test function that have this name
	Setting *trace.Setting // for the command
}

// request asks a child for the results of its runs.
type request struct {
	Subject      Subject
	IsSecond     bool // it has the other order and the other clock
	WantsTexts   bool // it wants each result, and not only a digest of each run
	ClearsFields bool // see clearableFields
}

// Children repeats calls in two child processes, which it starts when it first needs them. It is safe for concurrent use.
type Children struct {
	args  []string
	setup time.Duration // how long a child may take to get to Serve

	mu       sync.Mutex
	pair     [2]*children.Child
	unusable error // why the program cannot run again
}

// New returns the children of a program that calls Serve if it runs again with some arguments. Its Close must be called.
// Call it where the child calls Serve, because the time until then tells how long to wait for that.
func New(args []string) *Children {
	return &Children{args: args, setup: 10*time.Second + min(2*time.Since(began), time.Minute)} // earlier tests are no part of the setup
}

// Close ends the processes.
func (c *Children) Close() {
	var all sync.WaitGroup
	for i, child := range c.pair {
		if child != nil {
			all.Go(child.Close)
		}
		c.pair[i] = nil
	}
	all.Wait()
}

// UnknownError says why no calls were compared. It says nothing against the system.
type UnknownError struct{ cause error }

func (e *UnknownError) Error() string {
	return "caulk cannot tell whether the code reads the clock or keeps hidden state: " + e.cause.Error()
}

var errSetup = errors.New("each process makes another system, as with a random number or the time, so only the calls that ignore this were compared")

// Check returns a *call.ImpureError, an *UnknownError, or nil. sys is the system of the subject in this process.
func (c *Children) Check(ctx context.Context, subject Subject, sys *model.System) error {
	ctx = children.With(ctx, purpose, c.args)
	if !children.CanStart(ctx) || slices.ContainsFunc(sys.Agents, call.IsService) { // a service has a clock and processes of its own
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	err := c.compare(ctx, request{Subject: subject})
	if (err == nil || err == errSetup) && len(clearableFields(sys)) > 0 {
		if impure, isImpure := errors.AsType[*call.ImpureError](c.compare(ctx, request{Subject: subject, ClearsFields: true})); isImpure {
			return impure
		}
	}
	if _, isImpure := errors.AsType[*call.ImpureError](err); isImpure || err == nil {
		return err
	}
	if ctx.Err() != nil {
		return nil
	}
	return &UnknownError{err}
}

// compare returns a *call.ImpureError, or why nothing is known, or nil if the children agree.
func (c *Children) compare(ctx context.Context, r request) error {
	if c.unusable != nil {
		return c.unusable
	}
	var answers [2][][]result
	var errs [2]error
	var both sync.WaitGroup
	for i := range c.pair {
		r := r
		r.IsSecond = i == 1
		both.Go(func() { answers[i], errs[i] = c.ask(ctx, &c.pair[i], r) })
	}
	both.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		c.Close()
		if errors.Is(err, errNoSetup) && ctx.Err() == nil {
			c.unusable = errNoSetup
			return errNoSetup
		}
		return errors.New("a process has ended without an answer")
	}
	if reflect.DeepEqual(answers[0], answers[1]) {
		return nil
	}
	r.WantsTexts = true
	return c.confirm(ctx, r)
}

// confirm is compare with children that answer only this request. Earlier requests can have changed the first pair.
func (c *Children) confirm(ctx context.Context, r request) error {
	var answers [2][][]result
	var suspects []place // where all first children have one result, and all second children another
	for n := range 2 * confirmations {
		var child *children.Child
		r.IsSecond = n%2 == 1
		answer, err := c.ask(ctx, &child, r)
		if child != nil {
			child.Close()
		}
		switch {
		case err != nil:
			return errNoSetup
		case n == 0:
			answers[0] = answer
			continue
		case n == 1:
			answers[1], suspects = answer, differences(answers[0], answer)
		}
		suspects = slices.DeleteFunc(suspects, func(p place) bool { return !p.isSameIn(answer, answers[n%2]) })
		if len(suspects) == 0 {
			return errSetup
		}
	}
	return impurity(answers[0][suspects[0].run][suspects[0].index], answers[1][suspects[0].run][suspects[0].index], r)
}

// place is that of a result in the answer of a child.
type place struct{ run, index int }

func (p place) isSameIn(a, b [][]result) bool {
	has := func(answer [][]result) bool { return p.run < len(answer) && p.index < len(answer[p.run]) }
	return has(a) && has(b) && a[p.run][p.index].Digest == b[p.run][p.index].Digest
}

// differences returns the places at which two answers have different results.
func differences(a, b [][]result) (all []place) {
	for run := range min(len(a), len(b)) {
		for index := range min(len(a[run]), len(b[run])) {
			if p := (place{run, index}); !p.isSameIn(a, b) {
				all = append(all, p)
			}
		}
	}
	return all
}

var errNoSetup = errors.New("the program does not get to this point when it runs again in a new process; CAULK_CHILDREN=off saves the attempt")

// ask sends a request to a child, which it starts if that is nil.
func (c *Children) ask(ctx context.Context, child **children.Child, r request) (answer [][]result, err error) {
	if *child == nil {
		ctx, cancel := context.WithTimeout(ctx, c.setup) // it can wait for a lock of its parent
		defer cancel()
		if *child, err = children.Start(ctx); err != nil {
			return nil, errNoSetup
		}
		if err := (*child).Ask(ctx, nil, &answer); err != nil {
			return nil, errNoSetup
		}
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := (*child).Ask(ctx, r, &answer); err != nil {
		return nil, err
	}
	if answer == nil {
		return nil, errors.New("the child lacks the system")
	}
	return answer, nil
}

// impurity describes a call with two results.
func impurity(first, second result, r request) error {
	where := "in a process with other earlier calls and another clock"
	if r.ClearsFields {
		where = "after other earlier calls, if a field of the value that was given to model.Of is cleared first"
	}
	return &call.ImpureError{
		Site:   call.Site{What: first.Call},
		Why:    fmt.Sprintf("it has another result %s:\n    %s\n    %s", where, first.Text, second.Text),
		Advice: "Keep all that your code remembers in a state, and not in a receiver, a closure or a package variable. Use timers in place of the clock.",
	}
}
