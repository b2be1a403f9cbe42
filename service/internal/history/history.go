// Package history remembers what processes do.
//
// A process is a function of its inputs, so the list of its inputs, its history, stands for all its
// memory. A Table is the tree of the histories that have been tried. To extend one, it runs a new
// process with the same inputs, and checks that it behaves as before.
//
// The package knows inputs and their work, but no moves and no properties.
package history

import (
	"errors"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
)

// Node is a history, with the status of a process after it.
type Node struct {
	*process.Status
	ID        int
	Parent    *Node // nil if the input is the Boot
	Input     process.Input
	Children  []*Node      // those that have been tried
	Around    []*fake.Data // of all fakes, in one of the states with this history; can be nil
	Quiet     bool         // the input is a Pass that has changed nothing but the time
	CallTimes int64        // see process.Process.CallTimes

	boot       *Node         // the first of its path
	quietUntil time.Duration // before this time, a Pass is known to be quiet
	sleep      sleep
	extraTicks int  // on its whole path; see process.Process.CountExtraTicks
	hasWoken   bool // in its Pass, which can be Quiet all the same; a longer one would have ended here
	isCharged  bool
}

// Path returns the nodes from the Boot to this one.
func (n *Node) Path() []*Node { return n.pathAfter(nil) }

// pathAfter returns the nodes of the path that follow one, or nil if that is not on it.
func (n *Node) pathAfter(start *Node) (path []*Node) {
	for ; n != start; n = n.Parent {
		if n == nil {
			return nil
		}
		path = append(path, n)
	}
	slices.Reverse(path)
	return path
}

// Table is a tree of histories.
type Table struct {
	effects

	Host    *process.Host
	Catalog *process.Catalog
	Meter   *Meter
	Guesses Guesses // set before the first step
	Roots   []*Node
	Size    int                // the number of nodes; IDs are smaller
	Logs    map[*Node][]string // what the process wrote after the last input; only in a direct table

	// Stacks contains where the open calls after a history were made; only in a direct table.
	Stacks map[*Node]process.Stacks

	// TicksReadClock is set when a step of a fake without a call has been seen to differ after one of the Delays.
	TicksReadClock bool
	Delays         []time.Duration

	// Resolution is the finest with which a remote request has read the clock; 0 if none has.
	Resolution time.Duration

	// MaxTickWork limits the work for the extra ticks of one new step or probe; 0 is no limit. HasCutSleep is set when one has exceeded it.
	MaxTickWork Work
	HasCutSleep bool

	passes          map[pass]*Node // nil unless the table shares sleeps
	charged         *Node          // the last one
	isLookingInVain bool           // lookAhead has lost a process
	features        process.Features
	err             error
	void            *Node // the result of every step after an error
	live            cursor
	retained        *retained                      // or nil; see RetainProcesses
	lines           []byte                         // memory for recordLastInputs
	earlier         map[transition]*process.Status // see likely
}

// New returns an empty table. In a direct table, the function of every call runs in its caller's
// process, and logs are kept.
func New(h *process.Host, direct bool) *Table {
	t := &Table{
		Host:     h,
		Catalog:  process.NewCatalog(direct),
		Meter:    &Meter{},
		Size:     1,
		Logs:     map[*Node][]string{},
		Stacks:   map[*Node]process.Stacks{},
		features: h.Features(),
		void:     &Node{Status: &process.Status{Failure: &process.Failure{Property: process.Refused}}},
		earlier:  map[transition]*process.Status{},
	}
	t.void.boot = t.void
	t.effects = newEffects(t)
	return t
}

// ErrStale means that a table is void, and that a new one will get further.
var ErrStale = errors.New("the service behaves differently from run to run: its goroutines race, or it keeps state in package-level variables")

// Err returns ErrStale, the reason to refuse the test, or nil. After an error, all new steps fail.
func (t *Table) Err() error {
	if t.err == nil && t.Guesses.areWrong() { // a property can show that, while no process runs
		return ErrStale
	}
	return t.err
}

func (t *Table) fail(err error) {
	if t.err == nil && err != nil {
		t.err = err
		t.void.Failure.Reason = err.Error()
	}
}

// Step returns the history that has one more input. n is nil for a Boot. around is the data of all fakes
// before the input, for ending the process.
func (t *Table) Step(n *Node, in process.Input, around ...*fake.Data) *Node {
	size := t.Size
	next := t.step(n, in, around)
	if t.retained != nil { // it has charged what it did
		return next
	}
	if t.Size > size && !t.Catalog.Direct {
		t.runAhead(next)
	}
	t.chargeStep(next)
	return next
}

// Clock returns its argument: the processes of a table see the true time.
func (*Table) Clock(t time.Duration) time.Duration { return t }

// runAhead lets the goroutines of the live process run on, in the first order. A search will want that later, and would
// need a replay for each step then.
func (t *Table) runAhead(n *Node) {
	for t.live.at == n && n.Failure == nil && (n.Choice != nil || len(n.Ready) > 0 && !n.Ready[0].Yields) {
		in := process.Input{Kind: process.Run}
		if n.Choice != nil {
			in.Kind = process.Choose
		}
		n = t.step(n, in, n.Around)
	}
}

func (t *Table) step(n *Node, in process.Input, around []*fake.Data) *Node {
	siblings := &t.Roots
	if n != nil {
		siblings = &n.Children
	}
	for _, child := range *siblings {
		if child.Input == in {
			return child
		}
	}
	if in.Kind == process.Pass {
		shared := t.sharedPass(n, in.Time)
		if shared != nil {
			return shared
		}
	}
	child := &Node{ID: t.Size, Parent: n, Input: in, Around: around}
	child.boot = child
	if n != nil {
		child.boot = n.boot
		child.extraTicks = n.extraTicks
	}
	if in.Kind == process.Pass && in.Time < n.quietUntil {
		child.Status = t.Catalog.Later(n.Status, in.Time)
		child.Quiet = true
		child.CallTimes = n.CallTimes
		child.quietUntil = n.quietUntil
		child.sleep = n.sleep
		if t.Catalog.Direct {
			t.Stacks[child] = t.Stacks[n]
		}
	} else {
		t.try(child)
	}
	if t.err != nil {
		return t.void
	}
	if child.Failure == &TooManyTicks {
		child.ID = t.void.ID
		return child
	}
	if in.Kind == process.Pass {
		t.sharePass(child)
	}
	t.Size++
	*siblings = append(*siblings, child)
	return child
}

// try sets the status of a new node.
func (t *Table) try(n *Node) {
	var status *process.Status
	var logs []string
	var ticks int
	var isCut bool
	t.recordLastInputs(n)
	expected := t.likely(n)
	apply := func(p *process.Process) {
		t.takeLogs()
		p.Around = n.Around
		ticks, isCut = t.countTicks(p, func() { status = p.Apply(n.Input, expected) })
		n.CallTimes = p.CallTimes()
		n.hasWoken = n.Input.Kind == process.Pass && p.HasWoken()
		if !t.isDebugged() && n.Input.Kind != process.LateEffect {
			n.quietUntil = p.QuietUntil()
		}
		logs = append(t.live.logs, t.takeLogs()...)
		if t.Catalog.Direct {
			t.Stacks[n] = p.Stacks()
		}
	}
	stuck := t.at(n.Parent, n.Input, apply)
	if expected != nil && (stuck || status != expected) {
		expected = nil
		t.live.at = nil
		stuck = t.at(n.Parent, n.Input, apply)
	}
	if stuck || t.err != nil {
		n.Status = &stuckStatus
		n.quietUntil = 0
		return
	}
	if isCut {
		n.Status = &process.Status{Failure: &TooManyTicks}
		t.live.at = nil
		return
	}
	n.Status = status
	n.extraTicks += ticks
	if n.Input.Kind == process.Effect && n.Failure == nil && n.Around != nil {
		n.Around = slices.Clone(n.Around)
		n.Around[n.Input.Call.Fake] = n.Effect.Data
	}
	t.live.process.Around = n.Around
	n.sleep.until = n.quietUntil
	t.recordInput(n)
	if n.Parent != nil && t.Host.WaitsSlowly() {
		t.earlier[transition{n.Parent.Status, n.Input}] = status
	}
	if len(logs) > 0 {
		t.Logs[n] = logs
	}
	n.Quiet = n.Input.Kind == process.Pass && n.Status == t.Catalog.Later(n.Parent.Status, n.Input.Time)
	if n.Quiet && n.Mutex == process.NoMutex && !t.Catalog.Direct && t.retained == nil && n.Now-n.Parent.Now >= time.Second/2 {
		t.lookAhead(n)
	}
}

type transition struct {
	from  *process.Status
	input process.Input
}

// likely returns the status that the same input has led to from the same status, if waiting without an
// expected status is slow; or nil.
func (t *Table) likely(n *Node) *process.Status {
	if n.Parent == nil || t.Catalog.Direct {
		return nil
	}
	return t.earlier[transition{n.Parent.Status, n.Input}]
}

func (t *Table) takeLogs() []string {
	if !t.Catalog.Direct {
		return nil
	}
	return t.Host.Runtime.Output.Take()
}

// SleepsWithMutex is the failure of a process whose clock has to advance while a goroutine waits for
// a mutex.
var SleepsWithMutex = process.Failure{
	Property: process.Refused,
	Reason: "a job sleeps while it holds a mutex that another goroutine waits for, or they are in a deadlock: " +
		"Go's fake clock cannot advance then; run caulk check, or release the mutex before the wait",
}

var stuckStatus = process.Status{Mutex: process.Stuck, Failure: &SleepsWithMutex}

// Guesses are the guesses of engines on which a table rests. It is stale as soon as one turns out to be wrong.
// With the zero value, no engine guesses.
type Guesses struct {
	guessers []fake.Guesser
	wrong    int // before the table began
}

// GuessesOf returns what the engines of some fakes guess now.
func GuessesOf(fakes []*fake.Fake) (g Guesses) {
	for _, f := range fakes {
		if f.Guesser != nil {
			g.guessers = append(g.guessers, f.Guesser)
		}
	}
	g.wrong = g.countWrong()
	return g
}

func (g *Guesses) allow(isAllowed bool) {
	for _, guesser := range g.guessers {
		guesser.AllowGuesses(isAllowed)
	}
}

func (g *Guesses) areWrong() bool { return g.countWrong() != g.wrong }

func (g *Guesses) countWrong() (n int) {
	for _, guesser := range g.guessers {
		n += guesser.WrongGuesses()
	}
	return n
}
