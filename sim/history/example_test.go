package history_test

import (
	"testing"

	"github.com/caulk-go/caulk/linear"
	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/history"
)

// inMemory sets up a node that keeps a register only in its memory, and records each call.
func inMemory(w *sim.World) {
	var value int
	w.Node(func(*sim.Node) { value = 0 })
	h := history.New(w, linear.Register(0))
	w.Action("write", 3, func(_ *sim.Node, arg int) {
		returns := h.Invoke(linear.Write(arg))
		value = arg
		returns(0)
	})
	w.Action("read", 3, func(*sim.Node, int) {
		returns := h.Invoke(linear.Read[int]())
		returns(value)
	})
}

func testRegister(t *testing.T) {
	// A restart forgets the value, so with crashes the test would name a stale read.
	sim.Check(t, sim.Options{Without: sim.Crashes | sim.PowerFailures, Executions: 100}, inMemory)
}

// In your own package, call the function TestRegister, and run it with caulk check.
func Example() { _ = testRegister }
