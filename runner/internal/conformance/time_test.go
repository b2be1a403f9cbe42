package conformance

import (
	"cmp"
	"fmt"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// The replay rounds each time down to a tick. That changes neither the order of the steps nor the
// duration of a countdown, so the model must allow these ticks.

// moment is a state of the model at a time of the nodes' clocks.
type moment struct {
	stepper.State
	made  [standIn]int // counts the steps of each agent so far
	ticks int64
	due   [agents]int64 // when each countdown ends, in microseconds
}

// dated returns a step with its time in the model. A paused node makes an expiry late, but nobody
// can tell that from a delay of its messages.
func (m moment) dated(step tracelog.Step) tracelog.Step {
	if step.Action == expires {
		step.At = min(step.At, m.due[step.Agent-1])
	}
	return step
}

// after returns the moment after the move of a step.
func (m moment) after(step tracelog.Step, c stepper.Choice) moment {
	m.State = c.Next
	m.made[step.Agent-1]++
	if c.Timing.Started != 0 {
		m.due[step.Agent-1] = step.At + ticks*tick.Microseconds()
	}
	return m
}

// await lets the ticks before a step pass. next has the next step of each agent, by index.
func (r *replayer) await(m moment, step tracelog.Step, next map[int]tracelog.Step) (moment, error) {
	for now := step.At / tick.Microseconds(); m.ticks < now; m.ticks++ {
		var running []model.ID
		for _, id := range model.IDs(agents) {
			if isDown := tracelog.First(next[int(id)-1].Move); isDown {
				m.State = r.expireIfDue(m.State, id)
			}
			if model.StateOf[state](r.View(m.State), id).Countdown.Running() {
				running = append(running, id)
			}
		}
		if len(running) == 0 {
			m.ticks = now
			break
		}
		passes, err := r.Make(m.State, model.Tick, 1, nil)
		if len(passes) == 0 {
			return m, cmp.Or(err, fmt.Errorf("a countdown of the agents %v is overdue", running))
		}
		m.State = passes[0].Next
	}
	return m, nil
}

// expireIfDue makes the expiry of an agent whose node is down: see expire.
func (r *replayer) expireIfDue(st stepper.State, id model.ID) stepper.State {
	actions, _ := r.Make(st, model.Act, id, nil) // after an error, the tick is not possible
	for _, c := range actions {
		if c.Move.Action == expires {
			return c.Next
		}
	}
	return st
}
