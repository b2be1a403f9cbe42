package rules

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
)

// A hidden message that is allowed to return to its queue is free. It becomes free:
//
//   - at once, if there is a stall, or if the worker's process is held or crashes;
//   - when the turn ends, if the turn has failed or there was a fault in its process;
//   - after a pause of a second, if the turn has succeeded, since the worker may have passed the message to a goroutine that will
//     delete it;
//   - in any case, when everything has settled.
//
// Free messages return to the front of their queue in two ways:
//
//   - In a regular return, all free messages become visible together. Regular returns back off. The first regular return comes after a
//     pause of at least 1 s, the second after 1 min, the third after 1 h, and each later one when everything has settled.
//   - In an early return, a single free message becomes visible without waiting for the next regular return. There can be two early
//     returns, plus one for each fault that has happened.
//
// Both counts are reset whenever a message leaves a queue for good.

// Message is a hidden message of a queue.
type Message struct {
	Fake, Number int
	Process      int           // that holds it, or -1
	Job          int           // its holder in that process, or process.Background
	Pause        time.Duration // before which it cannot return, if nobody holds it
}

// Returns counts how often messages have returned since a queue has shrunk.
type Returns struct {
	Regular int // each after a longer pause
	Early   int
}

// trackMessages updates the hidden messages after the data of a fake has changed. Nobody holds a new one yet.
func (s *State) trackMessages(queue int, before *fake.Data) {
	after := s.Data[queue]
	if after.Visible+len(after.Hidden) < before.Visible+len(before.Hidden) {
		s.Returns = Returns{}
	}
	if slices.Equal(before.Hidden, after.Hidden) {
		return
	}
	s.Messages = slices.DeleteFunc(slices.Clone(s.Messages), func(m Message) bool {
		return m.Fake == queue && !slices.Contains(after.Hidden, m.Number)
	})
	for _, number := range after.Hidden {
		if !slices.Contains(before.Hidden, number) {
			s.Messages = append(s.Messages, Message{Fake: queue, Number: number, Process: -1})
		}
	}
	slices.SortFunc(s.Messages, func(a, b Message) int { return cmp.Or(a.Fake-b.Fake, a.Number-b.Number) })
}

// giveMessages makes the caller of a Receive the holder of what that has hidden.
func (s *State) giveMessages(i int, c *process.Call, before *fake.Data) {
	for k, m := range s.Messages {
		if m.Fake == c.Fake && !slices.Contains(before.Hidden, m.Number) {
			s.Messages[k].Process = i // trackMessages has just copied them
			s.Messages[k].Job = c.Job
		}
	}
}

// freeMessages takes some messages from their holders. They can return after a pause.
func (s *State) freeMessages(selects func(Message) bool, pause time.Duration) {
	s.Messages = slices.Clone(s.Messages)
	for k, m := range s.Messages {
		if selects(m) {
			s.Messages[k] = Message{Fake: m.Fake, Number: m.Number, Process: -1, Pause: pause}
		}
	}
}

// earliestReturn returns the pause after which a message can return.
func (x execution) earliestReturn(m Message) time.Duration {
	if m.Process >= 0 {
		return x.Assume.Settle
	}
	return min(m.Pause, x.Assume.Settle)
}

// nextRegularReturn returns the pause after which messages return in the regular way. There must be some.
func (x execution) nextRegularReturn() time.Duration {
	pause := x.Assume.Settle
	for _, m := range x.s.Messages {
		pause = min(pause, x.earliestReturn(m))
	}
	return max(pause, x.Assume.backoff(x.s.Returns.Regular))
}

// NextReturn returns the pause after which hidden messages return in the regular way, or 0 if there are none.
func (r *Rules) NextReturn(s *State) time.Duration {
	if len(s.Messages) == 0 {
		return 0
	}
	return execution{r, s}.nextRegularReturn()
}

// areMessagesOld reports whether the hidden messages have returned after every shorter pause.
func (x execution) areMessagesOld() bool { return x.s.Returns.Regular >= len(backoffs) }

func (x execution) areMessagesDue() bool {
	return len(x.s.Messages) > 0 && x.s.Pause.Length >= x.nextRegularReturn() && (!x.areMessagesOld() || x.haveAllTried())
}

// returns appends the regular Return if it is due, and otherwise the early ones.
func (x execution) returns(moves []Move) []Move {
	if x.areMessagesDue() {
		return append(moves, Move{Kind: Return, Process: -1, Call: All, Fake: x.s.Messages[0].Fake})
	}
	for k, m := range x.s.Messages {
		if x.s.Pause.Length >= x.earliestReturn(m) && x.s.Returns.Early < x.Assume.ExtraTries+x.s.Used.Total() {
			moves = append(moves, Move{Kind: Return, Process: -1, Call: k, Fake: m.Fake})
		}
	}
	return moves
}

// takesNothing reports whether a call is a Receive that takes no message if it gives up. Giving up needs no fault, so it could
// otherwise lose the same message at every delivery.
func (x execution) takesNothing(c *process.Call) bool {
	return c.Traits.Has(fake.Receives) && x.s.Returns.Regular > 0
}

func (x execution) returnMessages(m Move) {
	defer x.s.endPause()
	if m.Call != All {
		x.s.Returns.Early++
		if x.s.Returns.Early == x.Assume.ExtraTries+x.s.Used.Total() {
			x.s.Met |= TriesUsedUp
		}
		x.showMessage(x.s.Messages[m.Call])
		return
	}
	x.s.Returns.Regular++
	if x.s.Returns.Regular > x.Assume.Deliveries {
		x.failUnhandled(m.Fake)
		return
	}
	for _, hidden := range slices.Backward(x.s.Messages) {
		if x.s.Pause.Length >= x.earliestReturn(hidden) {
			x.showMessage(hidden)
		}
	}
	if x.s.Returns.Regular > len(backoffs)+1 && x.Faults.Timeouts > 0 {
		x.tickOthers()
	}
}

func (x execution) showMessage(m Message) {
	f := x.Table.Host.Fakes[m.Fake]
	var o history.Outcome
	o.Data = x.Table.Catalog.Store.Change(f, x.s.Data[m.Fake], func(data any) bool {
		f.Queue(data).Show(m.Number)
		return true
	})
	x.s.setData(m.Fake, o)
}

// tickOthers lets each other fake take a step, a different one each time: what a fault has taken down can come back.
func (x execution) tickOthers() {
	for k, f := range x.Table.Host.Fakes {
		if f.Queue != nil {
			continue
		}
		if ticks := x.Ticks(x.s, k); len(ticks) > 0 {
			x.s.setData(k, ticks[x.s.Returns.Regular%len(ticks)].Outcome)
		}
	}
}

func (x execution) failUnhandled(queue int) {
	reason := fmt.Sprintf("a message stays in %s, however often it is delivered", x.Table.Host.Fakes[queue].Name)
	for j, job := range x.s.Jobs {
		if job.Queues>>queue&1 != 0 && job.Result != nil && !errors.Is(job.Result.Err, fake.ErrEmpty) {
			reason += fmt.Sprintf(": %s ends: %s", x.Jobs[j].Name, job.Result.Text)
			break
		}
	}
	x.s.violate(process.Handled, reason)
}

// checkConsumers fails, at the end, if a message is left in a queue that the goroutines of New no longer call.
func (x execution) checkConsumers() {
	var consumed, called uint64
	for _, p := range x.s.Processes {
		consumed |= p.Queues
		for _, l := range p.Loops {
			called |= 1 << l.Fake
		}
		for _, c := range p.Calls {
			called |= 1 << c.Fake
		}
	}
	if q := x.s.visibleQueue(consumed &^ called); q >= 0 {
		x.s.violate(process.Handled, fmt.Sprintf("a message stays in %s: the goroutine of New that received from it has stopped", x.Table.Host.Fakes[q].Name))
	}
}
