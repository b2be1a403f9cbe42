package services

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

var update = flag.Bool("update", false, "rewrite the stories in testdata, which the manual shows")

// compare wants the first of two tests to be violated for this reason, as testdata tells, and the
// second, of the mended handler, to hold in every state. Unless they say otherwise, both may have one crash and one timeout.
func compare[S any](t *testing.T, reason string, test func(mended bool) service.Test[S]) {
	t.Helper()
	r, story := service.Explore(t, test(false))
	if r.Violation == nil || r.Violation.Reason != reason {
		t.Fatalf("broken: %s in %d states, %+v; want it violated: %s", r.Verdict, r.States, r.Violation, reason)
	}
	t.Logf("broken: found after %d states in %.2f s", r.States, r.Seconds)
	name, got := "testdata/"+strings.TrimPrefix(t.Name(), "Test")+".txt", reason+"\n"+story
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if want, err := os.ReadFile(name); err != nil || string(want) != got {
		t.Errorf("it is told as\n%s\nand not as in %s: %v", got, name, err)
	}
	r, story = service.Explore(t, test(true))
	if r.Verdict != explorer.Holds || !r.Complete {
		t.Errorf("mended: %s in %d states, %+v\n%s", r.Verdict, r.States, r.Violation, story)
	}
	t.Logf("mended: holds in all %d states, %.2f s", r.States, r.Seconds)
}

// job is a job whose handler has a broken and a mended version.
func job[S any](name string, times int, mended bool, broken, right func(ctx context.Context, s S) error) service.Job[S] {
	if mended {
		broken = right
	}
	return service.Job[S]{Name: name, Times: times, Do: broken}
}

// once is the property that a request had its effect once.
func once[R any](name string, e service.External[R]) model.Property {
	return model.Always(name, func(v model.View) error {
		if n := len(e.In(v).Done); n > 1 {
			return fmt.Errorf("%s did it %d times", name, n)
		}
		return nil
	})
}

// provider does what it is asked to: a bank, a broker, a mail server.
type provider struct{ service.External[string] }

func (p provider) Charge(ctx context.Context, key string, amount int) error {
	_, err := p.Request(ctx, "Charge", key, fmt.Sprint(amount))
	return err
}

func (p provider) Refund(ctx context.Context, key, trip string) error {
	_, err := p.Request(ctx, "Refund", key, trip)
	return err
}

func (p provider) Publish(ctx context.Context, key, event string) error {
	_, err := p.Request(ctx, "Publish", key, event)
	return err
}

func (p provider) Send(ctx context.Context, to string) error {
	_, err := p.Request(ctx, "Send", "", to)
	return err
}

func TestDoubleCharge(t *testing.T) {
	compare(t, "the bank did it 2 times", func(mended bool) service.Test[Payments] {
		orders := service.NewTable("orders", map[string]Order{"o1": {Amount: 10}})
		bank := provider{service.NewExternal[string]("bank")}
		return service.Test[Payments]{
			New:   func(testing.TB) Payments { return Payments{orders, bank} },
			Fakes: []service.AnyFake{orders, bank},
			Jobs: []service.Job[Payments]{job("pay o1", 1, mended,
				func(ctx context.Context, p Payments) error { return p.PayTwice(ctx, "o1") },
				func(ctx context.Context, p Payments) error { return p.Pay(ctx, "o1") })},
			Properties: []model.Property{once("the bank", bank.External)},
		}
	})
}

func TestLostUpdate(t *testing.T) {
	compare(t, "only [bob] like it", func(mended bool) service.Test[Likes] {
		posts := service.NewTable("posts", map[string]Post{"p1": {}})
		like := func(user string) service.Job[Likes] {
			return job(user+" likes p1", 1, mended,
				func(ctx context.Context, l Likes) error { return l.LikeOver(ctx, "p1", user) },
				func(ctx context.Context, l Likes) error { return l.Like(ctx, "p1", user) })
		}
		return service.Test[Likes]{
			New:   func(testing.TB) Likes { return Likes{posts} },
			Fakes: []service.AnyFake{posts},
			Jobs:  []service.Job[Likes]{like("ann"), like("bob")},
			Properties: []model.Property{model.AtEnd("both like it", func(v model.View) error {
				if by := posts.In(v)["p1"].LikedBy; len(by) < 2 {
					return fmt.Errorf("only %v like it", by)
				}
				return nil
			})},
		}
	})
}

// database runs transactions on the rows of a service's own type.
type database[D any] struct{ *service.Fake[D] }

func (db database[D]) Tx(ctx context.Context, work func(*D) error) error {
	return db.run(ctx, service.Serializable, work)
}

func (db database[D]) Serializable(ctx context.Context, work func(*D) error) error {
	return db.run(ctx, service.Serializable, work)
}

func (db database[D]) Snapshot(ctx context.Context, work func(*D) error) error {
	return db.run(ctx, service.Snapshot, work)
}

func (db database[D]) run(ctx context.Context, level service.Isolation, work func(*D) error) error {
	tx, err := service.Begin(ctx, db.Fake, level)
	if err != nil {
		return err
	}
	if err := work(&tx.Data); err != nil {
		return err
	}
	return tx.Commit(ctx)
}

// shipping has an order that is to be shipped, or that is shipped with its event in the outbox.
func shipping(start Shop, jobs ...service.Job[Shipping]) service.Test[Shipping] {
	db, events := database[Shop]{service.NewFake("db", start)}, provider{service.NewExternal[string]("events")}
	return service.Test[Shipping]{
		New:   func(testing.TB) Shipping { return Shipping{db, events} },
		Fakes: []service.AnyFake{db, events},
		Jobs:  jobs,
		Properties: []model.Property{model.AtEnd("who ships says so", func(v model.View) error {
			if shop := db.In(v); shop.Shipped["o1"] && shop.Outbox["o1"] == "" && len(events.In(v).Done) != 1 {
				return fmt.Errorf("o1 was shipped, and there are %d events", len(events.In(v).Done))
			}
			return nil
		})},
	}
}

func TestDualWrite(t *testing.T) {
	longtest.Require(t)
	compare(t, "o1 was shipped, and there are 0 events", func(mended bool) service.Test[Shipping] {
		return shipping(Shop{}, job("ship o1", 1, mended,
			func(ctx context.Context, s Shipping) error { return s.ShipSilently(ctx, "o1") },
			func(ctx context.Context, s Shipping) error { return s.Ship(ctx, "o1") }))
	})
}

func TestOutbox(t *testing.T) {
	longtest.Require(t)
	compare(t, "o1 was shipped, and there are 0 events", func(mended bool) service.Test[Shipping] {
		start := Shop{Shipped: map[string]bool{"o1": true}, Outbox: map[string]string{"o1": "shipped"}}
		return shipping(start, job("relay", 2, mended,
			func(ctx context.Context, s Shipping) error { return s.RelayAtMostOnce(ctx) },
			func(ctx context.Context, s Shipping) error { return s.Relay(ctx) }))
	})
}

func TestRacingDeduplication(t *testing.T) {
	longtest.Require(t)
	compare(t, "10 were deposited, and the balance is 20", func(mended bool) service.Test[Deposits] {
		db := database[Ledger]{service.NewFake("db", Ledger{})}
		m := Deposit{"m1", "ann", 10}
		return service.Test[Deposits]{
			New:   func(testing.TB) Deposits { return Deposits{db} },
			Fakes: []service.AnyFake{db},
			Jobs: []service.Job[Deposits]{job("deposit m1", 2, mended,
				func(ctx context.Context, d Deposits) error { return d.HandleRacing(ctx, m) },
				func(ctx context.Context, d Deposits) error { return d.Handle(ctx, m) })},
			Properties: []model.Property{model.Always("deposited once", func(v model.View) error {
				if b := db.In(v).Balance["ann"]; b > 10 {
					return fmt.Errorf("10 were deposited, and the balance is %d", b)
				}
				return nil
			})},
		}
	})
}

// store remembers the tokens of all writes.
type store struct{ *service.Fake[[]int] }

var errLate = errors.New("the lease has run out")

func (s store) Write(ctx context.Context, token int) error {
	return service.Do(ctx, s.Fake, "Write", func(writes *[]int) error {
		*writes = append(*writes, token)
		return nil
	}, token)
}

func (s store) WriteFenced(ctx context.Context, token int) error {
	return service.Do(ctx, s.Fake, "WriteFenced", func(writes *[]int) error {
		if n := len(*writes); n > 0 && (*writes)[n-1] > token {
			return errLate
		}
		*writes = append(*writes, token)
		return nil
	}, token)
}

func TestLeaseThatRanOut(t *testing.T) {
	longtest.Require(t)
	compare(t, "the write with token 1 came after that with token 2", func(mended bool) service.Test[Reports] {
		locks, store := service.NewLock("locks"), store{service.NewFake("store", []int(nil))}
		return service.Test[Reports]{
			New:   func(testing.TB) Reports { return Reports{locks, store} },
			Fakes: []service.AnyFake{locks, store},
			Jobs:  []service.Job[Reports]{job("report", 2, mended, func(ctx context.Context, r Reports) error { return r.RunUnfenced(ctx) }, func(ctx context.Context, r Reports) error { return r.Run(ctx) })},
			Properties: []model.Property{model.Always("no stale write", func(v model.View) error {
				w := store.In(v)
				for i := 1; i < len(w); i++ {
					if w[i] < w[i-1] {
						return fmt.Errorf("the write with token %d came after that with token %d", w[i], w[i-1])
					}
				}
				return nil
			})},
		}
	})
}

func TestStaleCache(t *testing.T) {
	compare(t, "the cache says ann for good, and the table anna", func(mended bool) service.Test[Profiles] {
		table, cache := service.NewTable("profiles", map[string]string{"u1": "ann"}), service.NewCache[string, string]("cache")
		return service.Test[Profiles]{
			New:   func(testing.TB) Profiles { return Profiles{table, cache} },
			Fakes: []service.AnyFake{table, cache},
			Jobs: []service.Job[Profiles]{
				job("read u1", 1, mended,
					func(ctx context.Context, p Profiles) error { _, err := p.ReadStale(ctx, "u1"); return err },
					func(ctx context.Context, p Profiles) error { _, err := p.Read(ctx, "u1"); return err }),
				{Name: "rename u1", Do: func(ctx context.Context, p Profiles) error { return p.Rename(ctx, "u1", "anna") }},
			},
			Properties: []model.Property{model.AtEnd("the cache is right", func(v model.View) error {
				name := table.In(v)["u1"]
				if cached, found := cache.In(v).Values["u1"]; found && cached != name {
					return fmt.Errorf("the cache says %s for good, and the table %s", cached, name)
				}
				return nil
			})},
		}
	})
}

func TestCompensationTwice(t *testing.T) {
	compare(t, "the bank did it 2 times", func(mended bool) service.Test[Trips] {
		trips, bank := service.NewTable("trips", map[string]string{"t1": "paid"}), provider{service.NewExternal[string]("bank")}
		return service.Test[Trips]{
			New:   func(testing.TB) Trips { return Trips{trips, bank} },
			Fakes: []service.AnyFake{trips, bank},
			Jobs: []service.Job[Trips]{job("cancel t1", 1, mended,
				func(ctx context.Context, s Trips) error { return s.CancelTwice(ctx, "t1") },
				func(ctx context.Context, s Trips) error { return s.Cancel(ctx, "t1") })},
			Properties: []model.Property{once("the bank", bank.External)},
		}
	})
}

// sent is a table in which there may be one row for each key.
type sent struct{ service.Table[string, bool] }

func (s sent) Insert(ctx context.Context, to string) error {
	err := s.Table.Insert(ctx, to, true)
	if errors.Is(err, service.ErrExists) {
		return ErrSent
	}
	return err
}

func TestLostAcknowledgement(t *testing.T) {
	compare(t, "the provider did it 2 times", func(mended bool) service.Test[Reminders] {
		mail, sent := provider{service.NewExternal[string]("mail")}, sent{service.NewTable("sent", map[string]bool{})}
		faults := &service.Faults{Timeouts: 1} // with a crash, the search would show that first
		if mended {
			faults.Crashes = 1
		}
		return service.Test[Reminders]{
			New:    func(testing.TB) Reminders { return Reminders{mail, sent} },
			Fakes:  []service.AnyFake{mail, sent},
			Faults: faults,
			Jobs: []service.Job[Reminders]{job("remind ann", 1, mended,
				func(ctx context.Context, r Reminders) error { return r.RemindAgain(ctx, "ann") },
				func(ctx context.Context, r Reminders) error { return r.Remind(ctx, "ann") })},
			Properties: []model.Property{once("the provider", mail.External)},
		}
	})
}

func TestWriteSkew(t *testing.T) {
	longtest.Require(t)
	compare(t, "nobody is on call", func(mended bool) service.Test[Doctors] {
		db := database[Rota]{service.NewFake("db", Rota{map[string]bool{"ann": true, "bob": true}})}
		leave := func(doctor string) service.Job[Doctors] {
			return job(doctor+" leaves", 1, mended,
				func(ctx context.Context, db Doctors) error { return LeaveSkewed(ctx, db, doctor) },
				func(ctx context.Context, db Doctors) error { return Leave(ctx, db, doctor) })
		}
		return service.Test[Doctors]{
			New:   func(testing.TB) Doctors { return db },
			Fakes: []service.AnyFake{db},
			Jobs:  []service.Job[Doctors]{leave("ann"), leave("bob")},
			Properties: []model.Property{model.Always("somebody is on call", func(v model.View) error {
				if on := db.In(v).OnCall; !on["ann"] && !on["bob"] {
					return errors.New("nobody is on call")
				}
				return nil
			})},
		}
	})
}
