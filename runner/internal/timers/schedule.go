package timers

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/model"
)

// Schedule decides when the agent makes the own actions that no client requests: timers and steps.
//
// The model does not say when a timer expires. Here, it expires when its action has been possible
// for its duration, and no message from another agent has arrived meanwhile; or, if the action says
// what it awaits, that has not changed.
//
// The agent makes steps immediately, unless it polls. If it returns to a state in which it has already
// made a step, it has learned nothing since. The same step then waits, each time twice as long,
// until the agent makes a new step, or a client sends a request.
type Schedule struct {
	Durations
	rng *rand.Rand

	timers   []string             // the actions of kind Timer, except countdowns
	due      map[string]time.Time // of the running timers
	waits    map[string]wait      // of the running timers
	awaited  map[string]string    // by timer: the last result of model.Action.Awaits
	received bool                 // a message from another agent has arrived since the last review

	steps     []string // the actions of kind Step
	mayStep   bool     // a step can be possible
	turn      int      // the index of the step to try first
	inboxNext bool     // the last move was a step: the inbox is next

	made    map[ownStep]bool // the steps since the last request, at most maxMade
	pause   time.Duration    // after the last step
	until   time.Time        // the end of the pause
	waiting bool             // a step waits for the end of the pause
}

// wait is the life of a timer since it became possible, or last expired.
type wait struct {
	since  time.Time
	starts int
}

// ownStep is an own action in a state, identified by its digest.
type ownStep struct{ action, state string }

const (
	minPollPause = time.Millisecond
	maxPollPause = 20 * time.Millisecond
	maxMade      = 1 << 10
)

// NewSchedule returns a schedule in which no timer runs.
func NewSchedule(node model.Node, d Durations, random rand.Source) *Schedule {
	timers := slices.DeleteFunc(machine.Actions(model.Timer, node), func(name string) bool { return isCountdown(name, node) })
	return &Schedule{
		Durations: d, rng: rand.New(random),
		timers: timers, waits: map[string]wait{}, due: map[string]time.Time{}, awaited: map[string]string{},
		steps: machine.Actions(model.Step, node), mayStep: true, made: map[ownStep]bool{},
	}
}

func isCountdown(action string, n model.Node) bool {
	return slices.ContainsFunc(model.Countdowns(n), func(a model.NodeAction) bool { return a.Name == action })
}

// StateChanged records that the agent makes a move which Step has not chosen.
func (s *Schedule) StateChanged() { s.mayStep, s.inboxNext = true, false }

// Received records that the agent has got a message of an agent.
func (s *Schedule) Received() { s.received = true }

// Requested records that the agent has got a request of a client.
func (s *Schedule) Requested() { clear(s.made) }

// MayStep reports whether Step can have something to do.
func (s *Schedule) MayStep() bool { return s.mayStep }

// IsRunning reports whether a timer runs.
func (s *Schedule) IsRunning(timer string) bool {
	_, ok := s.due[timer]
	return ok
}

// Review starts the timers whose actions are possible, with random durations, and stops the others.
func (s *Schedule) Review(possible func(action string) bool, awaits func(action string) (string, bool)) {
	for _, name := range s.timers {
		if !possible(name) {
			delete(s.due, name)
			continue
		}
		restarts := s.received
		if progress, ok := awaits(name); ok {
			restarts = progress != s.awaited[name]
			s.awaited[name] = progress
		}
		if !s.IsRunning(name) {
			s.waits[name] = wait{since: time.Now()}
		}
		if !s.IsRunning(name) || restarts {
			s.waits[name] = wait{s.waits[name].since, s.waits[name].starts + 1}
			d := cmp.Or(s.Timers[name], s.Timer)
			s.due[name] = time.Now().Add(d + time.Duration(s.rng.Int64N(int64(d))))
		}
	}
	s.received = false
}

// starvedAfter is a number of durations, and of starts. An undisturbed timer expires after at most
// two durations, and one that a slow write has delayed has few starts.
const starvedAfter = 10

// IsStarved reports whether messages keep a timer from expiring, although a search assumes that it
// does.
func (s *Schedule) IsStarved(a model.NodeAction) bool {
	isAtRisk := a.Fair && a.Awaits == nil && !a.AwaitsSilence && s.IsRunning(a.Name)
	if !isAtRisk {
		return false
	}
	w, duration := s.waits[a.Name], cmp.Or(s.Timers[a.Name], s.Timer)
	isLong := s.due[a.Name].Sub(w.since)/starvedAfter > duration
	return isLong && w.starts >= starvedAfter
}

// ShortestTimer returns the least duration of a timer, of any agent.
func (s *Schedule) ShortestTimer() time.Duration {
	return slices.Min(append(slices.Sorted(maps.Values(s.Timers)), s.Timer))
}

// Expired returns an expired timer, and stops it.
func (s *Schedule) Expired() (name string, ok bool) {
	for _, name := range s.timers {
		if at, running := s.due[name]; running && time.Until(at) <= 0 {
			delete(s.due, name)
			s.StateChanged()
			return name, true
		}
	}
	return "", false
}

// IdleTime returns the time until the next timer or pause ends, or an hour if that is less.
func (s *Schedule) IdleTime() time.Duration {
	d := time.Hour
	if s.waiting {
		d = time.Until(s.until)
	}
	for _, at := range s.due {
		d = min(d, time.Until(at))
	}
	return d
}

// Step calls act until it has made a step in a state. It takes the steps in turn, and alternates
// with the inbox.
func (s *Schedule) Step(state func() string, act func(action string) (did bool, err error)) (did bool, err error) {
	now := time.Now()
	if s.waiting && !now.Before(s.until) {
		s.mayStep, s.waiting = true, false
	}
	if !s.mayStep || s.inboxNext {
		s.inboxNext = false
		return false, nil
	}
	for i := range s.steps {
		at := (s.turn + i) % len(s.steps)
		step := ownStep{s.steps[at], state()}
		if s.made[step] && now.Before(s.until) {
			s.waiting = true
		} else if did, err = act(step.action); did {
			s.record(step, now)
			s.turn, s.inboxNext = at+1, true
			return true, err
		}
	}
	s.mayStep = false
	return false, nil
}

// record records a step, and starts the pause after it.
func (s *Schedule) record(step ownStep, now time.Time) {
	s.pause = min(2*s.pause, maxPollPause)
	if !s.made[step] {
		s.pause = minPollPause
	}
	if len(s.made) == maxMade {
		clear(s.made)
	}
	s.made[step] = true
	s.until = now.Add(s.pause)
}
