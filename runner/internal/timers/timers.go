// Package timers decides when an agent on a real clock makes its own actions.
package timers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
)

// Durations has the fields Timers and Timer of a node's config.
type Durations struct {
	Timers map[string]time.Duration // by action
	Timer  time.Duration            // of all other timers, and of a tick
}

// Check returns an error if the durations are invalid.
func (d Durations) Check(sys *model.System) error {
	names := machine.Actions(model.Timer, sys.Agents...)
	for _, name := range slices.Sorted(maps.Keys(d.Timers)) {
		switch {
		case d.Timers[name] <= 0:
			return fmt.Errorf("timer %q: the duration must be positive, not %s", name, d.Timers[name])
		case len(names) == 0:
			return fmt.Errorf("there is no timer %q: no agent of %s has one", name, sys.Name)
		case !slices.Contains(names, name):
			return fmt.Errorf("there is no timer %q: the timers of %s are %s", name, sys.Name, strings.Join(names, ", "))
		case slices.ContainsFunc(sys.Agents, func(n model.Node) bool { return isCountdown(name, n) }):
			return fmt.Errorf("timer %q is a countdown, whose duration the algorithm gives in ticks: set the duration of all timers, which is that of a tick", name)
		}
	}
	if d.Timer < 0 {
		return fmt.Errorf("the duration of timers must be positive, not %s", d.Timer)
	}
	return nil
}

// Sleep waits for a duration, or until ctx or wake ends it.
func Sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	case <-wake:
	}
}

// Wake puts a token into a buffered channel, unless it has one.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
