package cases

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// TestKnownGaps asserts today's verdict of each service for which a real system can give another. The verdict must name the reason.
// The gaps that caulk check closes are in runtime_test.go.
func TestKnownGaps(t *testing.T) {
	gaps := []struct {
		name     string
		test     plain
		violates string // today; empty: it holds
		names    string
		timeout  string // what it violates if one timeout is allowed; empty: the gap remains
	}{
		{"a waiting write outlives its caller", waitingWrite(), "", "has waited at its fake", "refused"},
		{"a job is slow without a fault", crons(time.Second, 2*time.Second, &service.Faults{}), "", "slow calls and late starts", "once"},
		{"a repeat comes after its successor", repeatAfterSuccessor(), "", "name it in After", ""},
		{"a timer beside a loop that cannot be parked", timerBeside(24*time.Hour, callInGoroutine), "", "starts a goroutine for each call", ""},
		{"the clock can stand still during a call", nanosecondKeys(), "both", "calls take no time", ""},
	}
	t.Logf("%d known gaps", len(gaps))
	for _, gap := range gaps {
		t.Run(gap.name, func(t *testing.T) {
			if verdict := expect(t, gap.violates, gap.test); !strings.Contains(verdict, gap.names) {
				t.Errorf("the verdict does not name %q", gap.names)
			}
			if gap.timeout != "" {
				gap.test.Faults = &service.Faults{Timeouts: 1}
				expect(t, gap.timeout, gap.test)
			}
		})
	}
}

func callInGoroutine(ctx context.Context, rows service.Table[string, int]) {
	<-time.After(10 * time.Second)
	go rows.Get(ctx, "a")
}

// A server can still apply a write that has waited for a lock, after its caller has reported a failure.
func waitingWrite() plain {
	type seat struct{ Locked, Booked bool }
	db := service.NewFake("db", seat{Locked: true})
	migrate := func(ctx context.Context) error {
		time.Sleep(10 * time.Second)
		return service.Do(ctx, db, "Unlock", func(s *seat) error {
			s.Locked = false
			return nil
		})
	}
	book := func(ctx context.Context) error {
		limited, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		err := service.Do(limited, db, "Book", func(s *seat) error {
			if s.Locked {
				return service.ErrWait
			}
			s.Booked = true
			return nil
		})
		service.Respond(ctx, err == nil)
		return nil
	}
	return plain{
		Fakes: fakes{db}, Jobs: jobs{request("migrate", migrate), request("book", book)}, Faults: &service.Faults{},
		Properties: atEnd("refused", func(v model.View) bool { return service.ResultOf(v, "book").Response == true || !db.In(v).Booked }),
	}
}

// A queue can deliver "subscribe" again after "unsubscribe".
func repeatAfterSuccessor() plain {
	users := service.NewObjects[bool]("users")
	subscribe := func(wanted bool) func(context.Context) error {
		return func(ctx context.Context) error {
			user, err := users.Get(ctx, "u1")
			if err != nil && !errors.Is(err, service.ErrNotFound) {
				return err
			}
			return users.PutIf(ctx, "u1", wanted, user.Version)
		}
	}
	leave := job("unsubscribe", subscribe(false))
	leave.After = []string{"subscribe"}
	return plain{
		Fakes: fakes{users}, Jobs: jobs{job("subscribe", subscribe(true)), leave}, Faults: &service.Faults{Timeouts: 1},
		Properties: atEnd("unsubscribed", func(v model.View) bool {
			return !service.ResultOf(v, "unsubscribe").OK() || !users.In(v)["u1"].Content
		}),
	}
}

// A real clock advances during a call, so the two keys differ.
func nanosecondKeys() plain {
	rows := service.NewTable("rows", map[string]int{})
	return plain{
		Fakes:  fakes{rows},
		Faults: &service.Faults{},
		Jobs: jobs{job("log", func(ctx context.Context) error {
			rows.Put(ctx, fmt.Sprint(time.Now().UnixNano()), 1)
			return rows.Put(ctx, fmt.Sprint(time.Now().UnixNano()), 2)
		})},
		Properties: atEnd("both", func(v model.View) bool { return len(rows.In(v)) == 2 }),
	}
}
