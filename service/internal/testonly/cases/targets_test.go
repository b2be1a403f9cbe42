package cases

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

// meanWalks returns how many random executions find a violation, on average over some seeds.
func meanWalks(t *testing.T, test plain) int64 {
	t.Helper()
	const seeds = 3
	if test.New == nil {
		test.New = func(testing.TB) none { return none{} }
	}
	var walks int64
	for seed := range uint64(seeds) {
		test.Options = explorer.Options{Search: explorer.Random, Seed: seed}
		r, _ := service.Explore(t, test)
		if r.Violation == nil {
			t.Fatalf("seed %d: there is no violation", seed)
		}
		walks += *r.Walks
	}
	t.Logf("%d executions on average", walks/seeds)
	return walks / seeds
}

// The job makes forty calls of different methods, and ignores the error of one call to another fake.
func TestRareCallIsATarget(t *testing.T) {
	db := service.NewExternal[int]("db")
	mail := service.NewExternal[int]("mail")
	work := func(ctx context.Context) error {
		for i := range 40 {
			if _, err := db.Request(ctx, fmt.Sprint("Step", i), "", i); err != nil {
				return err
			}
		}
		mail.Request(ctx, "Send", "", 1)
		return nil
	}
	walks := meanWalks(t, plain{
		Fakes:      fakes{db, mail},
		Jobs:       jobs{job("work", work)},
		Properties: atEnd("sent", func(v model.View) bool { return len(mail.In(v).Done) > 0 }),
	})
	if walks > 12 {
		t.Errorf("the bug takes %d executions", walks)
	}
}

// The slow holder of a lease does harm only in the second in which its successor works, forty seconds later.
func TestHoldEndsInTheWorkOfOthers(t *testing.T) {
	leases := service.NewTable("leases", map[int]time.Time{0: {}})
	owner := service.NewTable("owner", map[int]string{})
	work := func(name string, after time.Duration) service.Job[none] {
		return request(name, func(ctx context.Context) error {
			for range after / time.Second {
				time.Sleep(time.Second)
				owner.Get(ctx, 0)
			}
			if claim(ctx, leases) != nil || owner.Put(ctx, 0, name) != nil {
				return nil
			}
			time.Sleep(time.Second)
			if current, err := owner.Get(ctx, 0); after > 0 && err == nil && current != name {
				return service.Reject("%s has overwritten %s", current, name)
			}
			return nil
		})
	}
	walks := meanWalks(t, plain{
		Fakes:  fakes{leases, owner},
		Faults: &service.Faults{Crashes: 1, Timeouts: 1},
		Jobs:   jobs{work("a", 0), work("b", 40*time.Second)},
	})
	if walks > 150 {
		t.Errorf("the bug takes %d executions", walks)
	}
}

// The job makes forty calls, tries its last one eight times, and then ignores its error.
func TestTargetHasLongOutage(t *testing.T) {
	db := service.NewExternal[int]("db")
	mail := httpfake.New("mail", 0, func(sent *int) http.Handler {
		return http.HandlerFunc(func(http.ResponseWriter, *http.Request) { *sent++ })
	})
	client := &http.Client{Transport: mail}
	send := func(ctx context.Context) (isSent bool) {
		request, _ := http.NewRequestWithContext(ctx, http.MethodPost, "http://mail/", nil)
		response, err := client.Do(request)
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}
	work := func(ctx context.Context) error {
		for i := range 40 {
			if _, err := db.Request(ctx, fmt.Sprint("Step", i), "", i); err != nil {
				return err
			}
		}
		for range 8 {
			if send(ctx) {
				break
			}
		}
		return nil
	}
	walks := meanWalks(t, plain{
		Fakes:      fakes{db, mail},
		Jobs:       jobs{job("work", work)},
		Properties: atEnd("sent", func(v model.View) bool { return mail.In(v) > 0 }),
	})
	if walks > 12 {
		t.Errorf("the bug takes %d executions", walks)
	}
}
