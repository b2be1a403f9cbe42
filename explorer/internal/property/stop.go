package property

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/fair"
	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

// This file contains what is special about properties with a model.Stop.

// MustStop reports whether a property assumes that a move from f stops. If user code fails, Err is set.
func (c *Checker) MustStop(i int, f *global.State, m global.Move) bool {
	p := &c.Properties[i]
	if p.Stop == nil || c.Err != nil {
		return false
	}
	c.sys.Caller.Usage.Evaluations++
	next := c.sys.After(*f, m)
	before, after, move := c.sys.View(f), c.sys.View(&next), c.sys.ModelMove(m)
	stops, err := call.Within(c.sys.Caller, func(w *call.Watch) (stops bool, _ error) {
		where := func() call.Site { return call.Site{What: fmt.Sprintf("the assumption of the property %q", p.Name)} }
		if panicked := w.Call(where, func() { stops = p.Stop.Includes(move, w.View(before), w.View(after)) }); panicked != nil {
			return false, panicked
		}
		return stops, nil
	})
	if err == nil && (before.Network || after.Network) {
		err = fmt.Errorf("the assumption of the property %q reads the messages in flight: let it read only the move and the agents", p.Name)
	}
	c.Err = cmp.Or(c.Err, err)
	return stops
}

// stopping returns a graph with only the runs that a property with a Stop is about.
func (c *Checker) stopping(i int, g Graph) fair.Stopping {
	var (
		last  = -1 // the state whose moves are listed
		state global.State
		moves []global.Move
	)
	return fair.NewStopping(g, func(from uint32, move int) bool {
		if int(from) != last {
			last, state, moves = int(from), g.State(from), g.Made(from)
		}
		isMove := move < len(moves) // the moves are followed by an element for each postponed timer, even if it has no class
		return isMove && c.MustStop(i, &state, moves[move])
	})
}

// checkStopCanHold records from where no fair run satisfies what a property assumes. It holds for the runs from there, whatever its
// goal is. That is a mistake if it concerns all starts or, for a LeadsTo, all states in which it is due.
func (c *Checker) checkStopCanHold(ctx context.Context, i int, g Graph) error {
	p := &c.Properties[i]
	if p.Stop == nil || p.Stop.Name == "" || p.Tested == 0 {
		return nil
	}
	var canStop func(n uint32) bool
	err := c.sys.Caller.Watched(func() (err error) {
		canStop, err = c.stopping(i, g).CanStop(ctx)
		return err
	})
	if err := cmp.Or(err, c.Err); err != nil {
		return err
	}
	isLeadsTo := p.Kind == model.KindLeadsTo
	hasRun := !isLeadsTo && slices.ContainsFunc(g.Starts(), canStop)
	for n := range uint32(g.States()) {
		a := g.Answer(i, n)
		if !canStop(n) {
			p.Looks.CannotStop = p.Looks.CannotStop || !p.Meets(a)
		} else if isLeadsTo && (a == Holds || a == Fails || !g.Expanded(n)) {
			hasRun = true
		}
	}
	if hasRun {
		return nil
	}
	runs := "no fair run"
	if isLeadsTo {
		runs += " in which it is due"
	}
	p.Looks.Gap = p.Looks.Gap.or(Gap{Mistaken, runs + " satisfies its assumption that " + p.Stop.Name})
	return nil
}

// exactPath is Graph.Path. Of two moves with the same classes and the same result, only one may have to stop.
func exactPath(g Graph, at uint32, steps []fair.Step) global.Path {
	path := global.Path{Start: g.State(at)}
	for _, step := range steps {
		path.Moves = append(path.Moves, g.Made(at)[step.Move])
		at = step.To
	}
	return path
}
