// Package history remembers what processes do.
//
// A process is a function of its inputs, so the list of its inputs, its history, stands for all its
// memory. A Table is the tree of the histories that have been tried. To extend one, it runs a new
// process with the same inputs, and checks that it behaves as before.
package history

import (
	"errors"
	"slices"

	"github.com/caulk-go/caulk/service/internal/process"
)

// Node is a history, with the status of a process after it.
type Node struct {
	*process.Status
	ID       int
	Parent   *Node // nil if the input is the Boot
	Input    process.Input
	Children []*Node // those that have been tried
}

// Path returns the nodes from the Boot to this one.
func (n *Node) Path() []*Node {
	var path []*Node
	for ; n != nil; n = n.Parent {
		path = append(path, n)
	}
	slices.Reverse(path)
	return path
}

// Table is a tree of histories.
type Table struct {
	Host    *process.Host
	Catalog *process.Catalog
	Roots   []*Node
	Size    int                // the number of nodes; IDs are smaller
	Logs    map[*Node][]string // what the process wrote after the last input; only in a direct table

	// TicksReadClock is set when a step of a fake without a call has been seen to depend on the time.
	TicksReadClock bool

	habits  process.Habits
	err     error
	void    *Node // the result of every step after an error
	live    *process.Process
	liveAt  *Node
	effects effects
}

// New returns an empty table. In a direct table, the function of every call runs in its caller's
// process, and logs are kept.
func New(h *process.Host, direct bool) *Table {
	return &Table{
		Host:    h,
		Catalog: process.NewCatalog(direct),
		Size:    1,
		Logs:    map[*Node][]string{},
		habits:  h.Habits(),
		void:    &Node{Status: &process.Status{Failure: &process.Failure{Property: process.Refused}}},
		effects: newEffects(),
	}
}

// ErrStale means that a table is void, and that a new one will get further.
var ErrStale = errors.New("the service behaves differently from run to run: its goroutines race, or it keeps state in package-level variables")

// Err returns ErrStale, the reason to refuse the test, or nil. After an error, all new steps fail.
func (t *Table) Err() error { return t.err }

func (t *Table) fail(err error) {
	if t.err == nil && err != nil {
		t.err = err
		t.void.Failure.Reason = err.Error()
	}
}

// Step returns the history that has one more input. n is nil for a Boot.
func (t *Table) Step(n *Node, in process.Input) *Node {
	siblings := &t.Roots
	if n != nil {
		siblings = &n.Children
	}
	for _, child := range *siblings {
		if child.Input == in {
			return child
		}
	}
	var status *process.Status
	var logs []string
	stuck := t.at(n, func(p *process.Process) {
		t.takeLogs()
		status = p.Apply(in, nil)
		logs = t.takeLogs()
	})
	if t.err != nil {
		return t.void
	}
	if stuck {
		status = &stuckStatus
	}
	child := &Node{Status: status, ID: t.Size, Parent: n, Input: in}
	t.Size++
	t.liveAt = child
	*siblings = append(*siblings, child)
	if len(logs) > 0 {
		t.Logs[child] = logs
	}
	return child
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
		"Go's fake clock cannot advance then; release the mutex before the wait, or use a channel as the lock",
}

var stuckStatus = process.Status{Mutex: process.Stuck, Failure: &SleepsWithMutex}
