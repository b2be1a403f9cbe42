package service_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// add dials the ledger, and adds a commit.
func (l ledgerServer) add(ctx context.Context) error {
	err := service.Connect(ctx, l.Fake)
	if err != nil {
		return err
	}
	conn := l.dial()
	defer conn.Close()
	io.WriteString(conn, "add\n")
	_, err = bufio.NewReader(conn).ReadString('\n')
	return err
}

// The client tries four times, and so absorbs any other fault.
func TestOutageOutlastsRetries(t *testing.T) {
	l := newLedger()
	test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) (err error) {
		for try := 0; try < 4 && (try == 0 || err != nil); try++ {
			<-time.After(8 * time.Millisecond << try)
			err = l.add(ctx)
		}
		if errors.Is(err, syscall.ECONNREFUSED) {
			return service.Reject("the last dial has failed")
		}
		return err
	})
	wantViolation(t, test, "the last dial has failed")

	test.Assume.OutageCalls = 3
	r, notes := service.Explore(t, test)
	if r.Verdict != explorer.Holds || !strings.Contains(notes, "outages, EOF and errors of servers (Bounds.RareFaults)") {
		t.Errorf("with a short outage: %s\n%s", r.Verdict, notes)
	}
}

// A client that tries for ever gets through, and a job that gives up is repeated.
func TestOutageEnds(t *testing.T) {
	longtest.Require(t)
	for _, persists := range []bool{false, true} {
		l := newLedger()
		test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
			err := l.add(ctx)
			for err != nil && persists {
				err = l.add(ctx)
			}
			return err
		}, model.AtEnd("it is added", func(v model.View) error { return l.commitsAre(max(l.In(v).Commits, 1))(v) }))
		service.Check(t, test)
	}
}

// The outage ends by its limit of calls, or because a call gets through.
func TestStoryShowsTheEndOfAnOutage(t *testing.T) {
	want := regexp.MustCompile(`(?m)^ 1 .*server is down.*\n 2 .*\n 3 .*  the outage of step 1 is over\n 4 `)
	for _, limit := range []int{2, 3} {
		l := newLedger()
		test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
			first := l.add(ctx)
			second := l.add(ctx)
			third := l.add(ctx)
			if first != nil && second != nil && third == nil {
				return service.Reject("the third try gets through")
			}
			return nil
		})
		test.Bounds.RareFaults = true
		test.Assume.OutageCalls = limit
		_, story := service.Explore(t, test)
		if !want.MatchString(story) || strings.Count(story, "is over") != 1 {
			t.Errorf("with up to %d calls, the outage does not end once, in step 3:\n%s", limit, story)
		}
	}
}

func TestEOFCanFollowTheEffect(t *testing.T) {
	l := newLedger()
	test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
		err := l.add(ctx)
		if err == io.EOF {
			return l.add(ctx)
		}
		return err
	}, model.Always("at most once", func(v model.View) error { return l.commitsAre(min(l.In(v).Commits, 1))(v) }))
	test.Jobs[0].NoRetry = true
	wantViolation(t, test, "2 commits")
}

// A command adds two commits, in a step each. What can its caller and the data show after a failure?
func TestFailures(t *testing.T) {
	errServer := errors.New("the server fails")
	for _, c := range []struct {
		name    string
		failure service.Failure
		want    string // the answer, the commits when the call has failed, and those at the end
	}{
		{"before", service.Failure{Before: true}, "000"},
		{"after", service.Failure{After: true}, "222"},
		{"both", service.Failure{Before: true, After: true}, "000 011 022"},
		{"neither", service.Failure{}, "000 001 002 011 012 022"},
		{"another call", service.Failure{Applies: func(name string, _ []any) bool { return name == "other" }}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLedger()
			c.failure.Err = errServer
			l.Failures(c.failure)
			test := l.test(service.Faults{Timeouts: 1}, func(ctx context.Context) error {
				answer, err := service.Command[ledger, int]{Name: "add", Do: addTwo}.Send(ctx, l.Fake)
				if err != errServer {
					return nil
				}
				seen, err := service.Call(ctx, l.Fake, "read", func(d *ledger) (int, error) { return d.Commits, nil })
				service.Respond(ctx, [2]int{answer, seen})
				return err
			})
			test.Bounds.RareFaults = true
			outcomes := map[string]bool{}
			test.Properties = []model.Property{model.AtEnd("record", func(v model.View) error {
				if r, hasFailed := service.ResultOf(v, "job").Response.([2]int); hasFailed {
					outcomes[fmt.Sprintf("%d%d%d", r[0], r[1], l.In(v).Commits)] = true
				}
				return nil
			})}
			service.Check(t, test)
			if got := strings.Join(slices.Sorted(maps.Keys(outcomes)), " "); got != c.want {
				t.Errorf("the outcomes are %q, want %q", got, c.want)
			}
		})
	}
}

func addTwo(d *ledger, _ service.Clock) (int, error) {
	d.Commits++
	if d.Commits%2 == 1 {
		return 0, service.ErrContinue
	}
	return d.Commits, nil
}
