package service_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// ledger is the data of a server with one lock, which belongs to a session.
type ledger struct {
	Holder  string
	Commits int
	Expires time.Time // of the commits, if set
}

type ledgerServer struct{ *service.Fake[ledger] }

func newLedger() ledgerServer { return ledgerServer{service.NewFake("ledger", ledger{})} }

func (l ledgerServer) send(ctx context.Context, s *service.Session, name string, do func(*ledger, service.Clock) error) error {
	_, err := service.Command[ledger, bool]{Name: name, Session: s, Do: func(d *ledger, now service.Clock) (bool, error) {
		return true, do(d, now)
	}}.Send(ctx, l.Fake)
	return err
}

// commit takes the lock, and commits. release is whether the end of a session releases its lock.
func (l ledgerServer) commit(ctx context.Context, release bool) error {
	s := service.NewSession(ctx, l.Fake, func(d *ledger, session string, _ service.Clock) error {
		if release && d.Holder == session {
			d.Holder = ""
		}
		return nil
	})
	defer s.Close()
	name := s.Name()
	err := l.send(ctx, s, "lock", func(d *ledger, _ service.Clock) error {
		if d.Holder != "" {
			return service.ErrWait
		}
		d.Holder = name
		return nil
	})
	if err != nil {
		return err
	}
	return l.send(ctx, s, "commit", func(d *ledger, _ service.Clock) error {
		if d.Holder != name {
			return errors.New("a command has arrived after the end of its session")
		}
		d.Holder = ""
		d.Commits++
		return nil
	})
}

func (l ledgerServer) test(faults service.Faults, do func(ctx context.Context) error, properties ...model.Property) service.Test[int] {
	return service.Test[int]{
		New:        func(testing.TB) int { return 0 },
		Fakes:      []service.AnyFake{l},
		Jobs:       []service.Job[int]{{Name: "job", Do: func(ctx context.Context, _ int) error { return do(ctx) }}},
		Faults:     &faults,
		Properties: properties,
	}
}

func (l ledgerServer) commitsAre(want int) func(model.View) error {
	return func(v model.View) error {
		if got := l.In(v).Commits; got != want {
			return fmt.Errorf("%d commits", got)
		}
		return nil
	}
}

func wantViolation(t *testing.T, test service.Test[int], reason string) {
	t.Helper()
	r, story := service.Explore(t, test)
	if r.Violation == nil || !strings.Contains(r.Violation.Reason, reason) {
		t.Errorf("%s: %+v, want %q\n%s", r.Verdict, r.Violation, reason, story)
	}
}

func TestSessionsEnd(t *testing.T) {
	for _, faults := range []service.Faults{{Crashes: 1}, {Timeouts: 1}, {Cancels: 1}} {
		l := newLedger()
		test := l.test(faults, func(ctx context.Context) error { return l.commit(ctx, true) })
		test.Jobs[0].Times = 2
		service.Check(t, test)
		wantViolation(t, l.test(faults, func(ctx context.Context) error { return l.commit(ctx, false) }), "waits for ever")
	}
}

// The job looks for its commit after an error, and the commit can arrive after that.
func TestCommandArrivesBeforeTheEndOfItsSession(t *testing.T) {
	l := newLedger()
	test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
		if l.commit(ctx, true) == nil {
			return nil
		}
		n, err := service.Call(ctx, l.Fake, "count", func(d *ledger) (int, error) { return d.Commits, nil })
		if n > 0 || err != nil {
			return err
		}
		return l.commit(ctx, true)
	}, model.AtEnd("once", l.commitsAre(1)))
	test.Jobs[0].NoRetry = true
	wantViolation(t, test, "2 commits")
}

func TestCommandContinues(t *testing.T) {
	l := newLedger()
	twoSteps := func(ctx context.Context) error {
		return l.send(ctx, nil, "two steps", func(d *ledger, _ service.Clock) error {
			d.Commits++
			if d.Commits%2 == 1 {
				return service.ErrContinue
			}
			return nil
		})
	}
	service.Check(t, l.test(service.Faults{}, twoSteps, model.AtEnd("both", l.commitsAre(2)),
		model.Sometimes("between", func(v model.View) bool { return l.In(v).Commits == 1 })))

	// A stray takes both steps, after its job has ended.
	test := l.test(service.Faults{Timeouts: 1}, twoSteps)
	test.Jobs[0].NoRetry = true
	test.Properties = []model.Property{model.EveryStep("not late", func(before, after model.View) error {
		if service.ResultOf(before, "job").Ended && l.In(before).Commits == 1 && l.In(after).Commits == 2 {
			return errors.New("the second step is late")
		}
		return nil
	})}
	wantViolation(t, test, "late")

	if err := twoSteps(t.Context()); err != nil || l.Data().Commits != 2 {
		t.Errorf("outside of a search: %v, %+v", err, l.Data())
	}
}

func TestDataAges(t *testing.T) {
	l := newLedger()
	l.OnTime(func(d *ledger, now service.Clock) {
		if !d.Expires.IsZero() && !now(time.Millisecond).Before(d.Expires) {
			*d = ledger{}
		}
	})
	setAndGet := func(ctx context.Context) error {
		err := l.send(ctx, nil, "set", func(d *ledger, now service.Clock) error {
			*d = ledger{Commits: 1, Expires: now(time.Millisecond).Add(10 * time.Second)}
			return nil
		})
		if err != nil {
			return err
		}
		n, err := service.Call(ctx, l.Fake, "get", func(d *ledger) (int, error) { return d.Commits, nil })
		if n == 0 && err == nil {
			return service.Reject("it has expired")
		}
		return err
	}
	service.Check(t, l.test(service.Faults{}, setAndGet, model.AtEnd("expired", l.commitsAre(0))))
	wantViolation(t, l.test(service.Faults{Timeouts: 1}, setAndGet), "it has expired")
}

// Only a fine clock shows that two attempts without a delay between them read different times.
func TestResolutionOfTheClock(t *testing.T) {
	for resolution, want := range map[time.Duration]explorer.Verdict{time.Microsecond: explorer.Violated, time.Millisecond: explorer.Holds} {
		l := newLedger()
		test := l.test(service.Faults{}, func(ctx context.Context) error {
			return l.send(ctx, nil, "stamp", func(d *ledger, now service.Clock) error {
				if !d.Expires.Equal(now(resolution)) {
					d.Expires = now(resolution)
					d.Commits++
				}
				return nil
			})
		}, model.AtEnd("once", l.commitsAre(1)))
		test.Jobs[0].Times = 2
		if r, story := service.Explore(t, test); r.Verdict != want {
			t.Errorf("%v: %s\n%s", resolution, r.Verdict, story)
		}
	}
}

func TestErrorsOfAFake(t *testing.T) {
	errGateway := errors.New("bad gateway")
	l := newLedger()
	l.Errors(errGateway)
	add := func(ctx context.Context) error {
		return service.Do(ctx, l.Fake, "add", func(d *ledger) error {
			d.Commits++
			return nil
		})
	}
	test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
		err := add(ctx)
		if errors.Is(err, errGateway) {
			return add(ctx)
		}
		return err
	}, model.Always("at most once", func(v model.View) error { return l.commitsAre(min(l.In(v).Commits, 1))(v) }))
	test.Jobs[0].NoRetry = true
	wantViolation(t, test, "2 commits")
}

func TestCommandRefuses(t *testing.T) {
	l := newLedger()
	err := service.Refusal(t, l.test(service.Faults{}, func(ctx context.Context) error {
		l.send(ctx, nil, "listen", func(*ledger, service.Clock) error { return errors.New("LISTEN is not supported") })
		return nil
	}))
	if err == nil || err.Error() != "ledger: LISTEN is not supported" {
		t.Errorf("the error is %v", err)
	}
}

// locker is the engine of a fake whose commands can notice a lock, or not.
type locker bool

func (l locker) NoticesLocks() bool { return bool(l) }

// After a crash, the repeat can find the lock of the dead session. A commit in flight can always arrive.
func TestADeadSessionEndsAtOnce(t *testing.T) {
	var states []int64
	for _, c := range []struct{ notices, isLifted bool }{{false, false}, {true, false}, {false, true}} {
		l := newLedger()
		l.Engine(service.Engine{Locker: locker(c.notices)})
		test := l.test(service.Faults{Crashes: 1}, func(ctx context.Context) error {
			holder, _ := service.Call(ctx, l.Fake, "peek", func(d *ledger) (string, error) { return d.Holder, nil })
			service.Respond(ctx, holder != "")
			return l.commit(ctx, true)
		})
		test.Bounds.DeadSessions = c.isLifted
		test.Options.Depth = new(1000) // no samples
		var commits []int              // at the ends at which the repeat has found the lock
		test.Properties = []model.Property{model.AtEnd("record", func(v model.View) error {
			if service.ResultOf(v, "job").Response == true {
				commits = append(commits, l.In(v).Commits)
			}
			return nil
		})}
		r, notes := service.Explore(t, test)
		states = append(states, r.States)
		isBounded := !c.notices && !c.isLifted
		if strings.Contains(notes, "Bounds.DeadSessions") != isBounded || !slices.Contains(commits, 2) {
			t.Errorf("%+v: the commits are %v\n%s", c, commits, notes)
		}
	}
	if states[0] >= states[1] || states[1] != states[2] {
		t.Errorf("the searches have %v states: only the first should have fewer", states)
	}
}
