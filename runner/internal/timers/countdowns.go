package timers

import (
	"time"

	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/model"
)

// Countdowns measures the countdowns of the agent. Unlike other timers, they have no random part,
// and only the agent starts them again. A countdown begins before the messages of its step are
// sent, and after the message of its step has arrived, as in the model. The agent makes no other
// step while one is overdue.
type Countdowns struct {
	expiries []model.NodeAction
	tick     time.Duration
	due      []time.Time // by countdown; zero if it is stopped
	clock    time.Time   // the last reading
	now      time.Time   // the instant at which the current step happens for the countdowns
}

// TickOf returns the length of a tick, or 0 if the agent has no countdowns.
func (d Durations) TickOf(node model.Node) time.Duration {
	if len(model.Countdowns(node)) == 0 {
		return 0
	}
	return d.Timer
}

// NewCountdowns returns the countdowns of an agent, all stopped.
func NewCountdowns(node model.Node, tick time.Duration) *Countdowns {
	expiries := model.Countdowns(node)
	c := &Countdowns{expiries: expiries, tick: tick, due: make([]time.Time, len(expiries))}
	c.Advance()
	return c
}

// Clock returns the time that Advance has read. A trace gives this time to the next step, so that
// its reader can tell when each countdown is due.
func (c *Countdowns) Clock() time.Time { return c.clock }

// Advance sets the instant of the next step. If a countdown has run out, it returns its action,
// which must be that step. The instant is then the end of the countdown, because no step of the
// model is late: after a pause, a lease that an expiry starts is not longer.
func (c *Countdowns) Advance() (action string, isDue bool) {
	c.clock = time.Now()
	c.now = c.clock
	action, due, isRunning := c.Next()
	if !isRunning || due.After(c.now) {
		return "", false
	}
	c.now = due
	return action, true
}

// Apply starts and stops countdowns for the current step.
func (c *Countdowns) Apply(t engine.Timing) {
	for i, a := range c.expiries {
		switch {
		case t.Started>>i&1 != 0:
			c.due[i] = c.now.Add(time.Duration(a.Ticks) * c.tick)
		case t.Stopped>>i&1 != 0:
			c.due[i] = time.Time{}
		}
	}
}

// Next returns the action of the running countdown that expires first, and its end. ok is false if
// none runs.
func (c *Countdowns) Next() (action string, first time.Time, ok bool) {
	for i, due := range c.due {
		if !due.IsZero() && (!ok || due.Before(first)) {
			action, first, ok = c.expiries[i].Name, due, true
		}
	}
	return action, first, ok
}
