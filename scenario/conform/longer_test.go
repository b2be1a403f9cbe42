package conform

import (
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// caller sends 1 to agent 2 at each retry, and ignores what it receives.
type caller struct{}

func (caller) Fresh(model.ID, []model.ID, int) (bool, numbers)  { return false, nil }
func (caller) Receive(bool, model.Message[int]) (bool, numbers) { return false, nil }

func (caller) Actions() []model.Action[bool, int] {
	retry := func(bool) (bool, numbers, bool) { return false, model.Send(2, 1), true }
	return []model.Action[bool, int]{{Name: "retry", Kind: model.Timer, Do: retry}}
}

// scripted is a node that calls a function for each event, and returns what has been sent since the last one.
type scripted struct {
	t     *testing.T
	timer *time.Timer
	do    func(model.Move)
	sent  chan int // to agent 2
}

func (n *scripted) Read(*bool) {}
func (n *scripted) send()      { n.sent <- 1 }

func (n *scripted) Do(m model.Move) (sent numbers) {
	n.do(m)
	synctest.Wait()
	for len(n.sent) > 0 {
		sent = append(sent, model.Send(2, <-n.sent)...)
	}
	return sent
}

// checkCaller checks nodes of a caller that only receives 5, again and again.
func checkCaller(t *testing.T, effort float64, script func(n *scripted) func(model.Move)) string {
	return checkAgent(t, model.Of(caller{}), effort, script)
}

func checkAgent(t *testing.T, agent model.Node, effort float64, script func(n *scripted) func(model.Move)) string {
	sys := paying(agent, 5)
	sys.Network = model.Set
	sys.Agents[1] = model.Named("payer", model.Of(quiet{}))
	return resultOf(t, sys, subjectOf(func(t *testing.T, _ model.ID) Node[bool, int] {
		n := &scripted{t: t, sent: make(chan int, 1000)}
		n.do = script(n)
		return n
	}), effort)
}

// quiet sends 5 to agent 1.
type quiet struct{}

func (quiet) Fresh(model.ID, []model.ID, int) (int, numbers) { return 0, model.Send(1, 5) }
func (quiet) Receive(int, model.Message[int]) (int, numbers) { return 0, nil }

// timed returns a script with a real timer, whose period depends on the retries so far. Do waits after each event.
func timed(period func(retries int) time.Duration, wait time.Duration) func(*scripted) func(model.Move) {
	return func(n *scripted) func(model.Move) {
		var arm func(retries int)
		arm = func(retries int) {
			time.AfterFunc(period(retries), func() {
				n.send()
				arm(retries + 1)
			})
		}
		arm(0)
		return func(m model.Move) {
			if m.Kind == model.Act {
				<-time.After(time.Second)
			}
			if m.Kind != model.Beginning {
				<-time.After(wait)
			}
		}
	}
}

func after(most int, later time.Duration) func(int) time.Duration {
	return func(retries int) time.Duration {
		if retries < most {
			return time.Second
		}
		return later
	}
}

func wantNoneIn(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("%q is in:\n%s", part, text)
		}
	}
}

func TestLongerRunsFindANodeThatGivesUp(t *testing.T) {
	for _, wait := range []time.Duration{0, time.Millisecond} {
		text := checkCaller(t, 0.2, timed(after(6, 1000*time.Hour), wait))
		wantIn(t, text, `7. takes the action "retry" the state before`, "missing: 1 to payer")
		wantNoneIn(t, text, "goes away", "fired")
	}
}

func TestTimeCausesNoAlarmInLongerRuns(t *testing.T) {
	const excused = "not judged: "
	wantIn(t, checkCaller(t, 0.2, timed(after(0, time.Second), 100*time.Millisecond)), "no difference in", "ended where a timer may have fired")
	wantIn(t, checkCaller(t, 0.2, timed(after(6, 3*time.Second), 0)), "no difference in", excused)
}

// replier is a caller that sends 2 at each delivery.
type replier struct{ caller }

func (replier) Receive(s bool, _ model.Message[int]) (bool, numbers) { return s, model.Send(2, 2) }

func TestWhatTimeExcuses(t *testing.T) {
	longtest.RequireOrRace(t)
	const excused = "to see the first: a command"
	type node = *scripted
	for name, c := range map[string]struct {
		begin, later func(node) // the second is called in the third and later deliveries, if a retry came just before
		retry        time.Duration
		want         string
	}{
		"error":         {func(n node) { time.AfterFunc(time.Second, n.send) }, func(n node) { <-time.After(time.Hour); n.t.Fatal("why") }, 0, excused},
		"error in time": {func(node) {}, func(n node) { n.t.Error("why") }, 0, "why"},
		"second timer":  {func(node) { time.AfterFunc(time.Second, func() {}); time.AfterFunc(time.Second, func() {}) }, node.send, time.Second, excused},
		"leak":          {func(node) {}, func(node) { go func() { <-time.After(time.Second); select {} }() }, 0, "leaves goroutines"},
		"slow end":      {func(node) {}, func(node) { go func() { <-time.After(time.Second) }() }, 0, excused},
		"deadlock":      {func(n node) { n.timer = time.AfterFunc(time.Second, func() {}) }, func(node) { select {} }, time.Minute, "are blocked"},
	} {
		t.Run(name, func(t *testing.T) {
			wantIn(t, checkAgent(t, model.Of(replier{}), 0.2, func(n node) func(model.Move) {
				c.begin(n)
				deliveries, last := 0, model.Beginning
				return func(m model.Move) {
					switch m.Kind {
					case model.Act:
						<-time.After(c.retry)
						if n.timer != nil {
							n.timer.Reset(time.Second)
						}
						n.send()
					case model.Deliver:
						n.sent <- 2
						if deliveries++; deliveries >= 3 && last == model.Act {
							c.later(n)
						}
					}
					last = m.Kind
				}
			}), c.want)
		})
	}
}

func TestARateLimitCausesNoAlarmInLongerRuns(t *testing.T) {
	for name, refuse := range map[string]func(*testing.T){
		"error": func(t *testing.T) { t.Fatal("too many requests") },
		"panic": func(*testing.T) { panic("too many requests") },
	} {
		t.Run(name, func(t *testing.T) {
			text := checkCaller(t, 0.2, func(n *scripted) func(model.Move) {
				burst, last := 0, time.Now()
				return func(m model.Move) {
					if time.Since(last) > 0 {
						burst, last = 0, time.Now()
					}
					burst++
					if burst > 20 {
						refuse(n.t)
					}
					if m.Kind == model.Act {
						n.send()
					}
				}
			})
			wantIn(t, text, "no difference in", "not judged: ")
		})
	}
}

// quitter is a replier with a second timer, which silently disables both.
type quitter struct{ replier }

func (quitter) Actions() []model.Action[bool, int] {
	return []model.Action[bool, int]{
		{Name: "retry", Kind: model.Timer, Do: func(s bool) (bool, numbers, bool) { return s, model.Send(2, 1), !s }},
		{Name: "quit", Kind: model.Timer, Do: func(s bool) (bool, numbers, bool) { return true, nil, !s }},
	}
}

func TestAnExperimentThatEndsEarlyExcusesNothing(t *testing.T) {
	text := checkAgent(t, model.Of(quitter{}), 0.2, func(n *scripted) func(model.Move) {
		retries := 0
		return func(m model.Move) {
			<-time.After(time.Millisecond)
			if m.Action == "retry" {
				if retries++; retries == 5 {
					n.sent <- 999
				}
				n.send()
			}
			if m.Kind == model.Deliver {
				n.sent <- 2
			}
		}
	})
	wantIn(t, text, "extra: 999")
}

// lazy has no timer, but sends at the first delivery after a deadline.
func lazy(deadline time.Duration) func(*scripted) func(model.Move) {
	return func(n *scripted) func(model.Move) {
		last := time.Now()
		return func(m model.Move) {
			if m.Kind == model.Beginning {
				return
			}
			<-time.After(time.Second)
			if m.Kind == model.Act || time.Since(last) > deadline {
				last = time.Now()
				n.send()
			}
		}
	}
}

func TestADeadlineWithoutATimer(t *testing.T) {
	wantIn(t, checkCaller(t, 0.2, lazy(6*time.Second)), "no difference in", "not judged: ")
	wantIn(t, checkCaller(t, little, lazy(time.Millisecond)), "differs", "it is right if a timer has fired during another event")
}

func TestADifferenceNamesTime(t *testing.T) {
	stray := func(n *scripted) func(model.Move) {
		time.AfterFunc(time.Second, n.send)
		return func(m model.Move) {
			switch m.Kind {
			case model.Act:
				n.send()
			case model.Deliver:
				<-time.After(time.Minute)
			}
		}
	}
	wantIn(t, checkCaller(t, little, stray), "was due in event 1, and has probably fired there")
	late := func(n *scripted) func(model.Move) {
		return func(m model.Move) {
			if m.Kind == model.Act {
				time.AfterFunc(5*time.Millisecond, n.send)
			}
		}
	}
	wantIn(t, checkCaller(t, little, late), "the difference goes away 8ms later")
}

func TestMoreEffortGivesMoreEvents(t *testing.T) {
	events := func(effort float64) (count int) {
		text := checkCaller(t, effort, func(n *scripted) func(model.Move) {
			return func(m model.Move) {
				count++
				if m.Kind == model.Act {
					n.send()
				}
			}
		})
		wantIn(t, text, "no difference in", "a power failure (a missing sync", "time stood still between events")
		return count
	}
	if few, many := events(little), events(4*little); many < 2*few {
		t.Errorf("nodes get %d and %d events", few, many)
	}
}

func TestAnAdapterCanDecline(t *testing.T) {
	never := func(*scripted) func(model.Move) { return func(model.Move) { Decline("no clock") } }
	wantIn(t, checkCaller(t, little, never), "nothing was compared, because the adapter declined 3 events")

	sys := banking("")
	restarts(&sys)
	node := changed(bankWith(""), func(a *adapter) {
		a.interrupt = func(model.Move, int) ([]message, bool) {
			Decline("no\x1bdisk")
			return nil, true
		}
	})
	text := resultOf(t, sys, node, little)
	wantIn(t, text, "no difference in", "the adapter declined", "events: a crash between writes (no")
	wantNoneIn(t, text, "\x1b", "ended early")
}

func TestACrashBetweenTwoSends(t *testing.T) {
	agent := durable{machine{next: func(int, int) (int, numbers) { return 1, numbers{{To: 2, Body: 7}, {To: 2, Body: 8}} }}}
	for _, c := range []struct {
		network    model.Network
		body, disk int
		want       string
	}{
		{model.Fifo, 7, 1, "no difference in"},
		{model.Bag, 8, 1, "no difference in"},
		{model.Fifo, 8, 1, "differs"},
		{model.Bag, 9, 1, "differs"},
		{model.Bag, 7, 0, "differs"},
	} {
		sys := paying(model.Of(agent), 1)
		sys.Network = c.network
		restarts(&sys)
		node := changed(mirrorOf(sys, reflect.TypeFor[int]()), func(a *adapter) {
			do := a.do
			a.interrupt = func(m model.Move, writes int) ([]message, bool) {
				if c.disk == 1 {
					do(m)
				}
				return []message{{To: 2, Body: c.body}}, writes == 0
			}
		})
		wantIn(t, resultOf(t, sys, node, little), c.want)
	}
}
