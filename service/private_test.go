package service_test

import (
	"context"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/service"
)

// A private command can fail, but does not take effect after that.
func TestPrivateCommandIsNeverInFlight(t *testing.T) {
	for isPrivate, want := range map[bool]bool{false: true, true: false} {
		l := newLedger()
		count := func(ctx context.Context) (int, error) {
			return service.Call(ctx, l.Fake, "count", func(d *ledger) (int, error) { return d.Commits, nil })
		}
		test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
			_, err := service.Command[ledger, bool]{Name: "add", Private: isPrivate, Do: func(d *ledger, _ service.Clock) (bool, error) {
				d.Commits++
				return true, nil
			}}.Send(ctx, l.Fake)
			if err == nil {
				return nil
			}
			first, _ := count(ctx)
			if second, _ := count(ctx); second != first {
				return service.Reject("it is late")
			}
			return nil
		})
		if r, story := service.Explore(t, test); (r.Violation != nil) != want {
			t.Errorf("Private is %t: %s\n%s", isPrivate, r.Verdict, story)
		}
	}
}

func TestStoryNamesConnectionsAndTellsCommandsOnce(t *testing.T) {
	l := newLedger()
	l.Warn("it is only a model")
	twoEffects := func(d *ledger, _ service.Clock) error {
		d.Commits++
		if d.Commits%2 == 1 {
			return service.ErrContinue
		}
		return nil
	}
	_, story := service.Explore(t, l.test(service.Faults{}, func(ctx context.Context) error {
		for _, name := range []string{"first", "second"} {
			s := service.NewSession(ctx, l.Fake, func(*ledger, string, service.Clock) error { return nil })
			defer s.Close()
			l.send(ctx, s, name, twoEffects)
		}
		return service.Reject("the end")
	}))
	for _, want := range []string{"ledger.first", "connection 1: ledger.first: true", "connection 2: ledger.second: true", "warning: ledger: it is only a model"} {
		if strings.Count(story, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, story)
		}
	}
}
