package cases

import (
	"context"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// With a clock, these services have so many paths that the search runs a sample of them. Each remembers an
// answer for several calls, and no sample may lose it.

func never(e service.External[string]) properties {
	return always("never", func(v model.View) bool { return len(e.In(v).Done) == 0 })
}

// audit makes calls that show nothing of what their caller remembers.
func audit[R any](ctx context.Context, log service.Table[int, R], rows int, row func() R) error {
	for i := range rows {
		if err := log.Put(ctx, i, row()); err != nil {
			return err
		}
	}
	return nil
}

func yes() bool { return true }

// A monitor fails over if both replicas are down. That never is so, but a slow monitor sees it.
func TestTwoAnswersTogether(t *testing.T) {
	up := service.NewTable("up", map[string]bool{"r1": true, "r2": true})
	log := service.NewTable[int, time.Time]("log", nil)
	pager := service.NewExternal[string]("pager")
	monitor := func(ctx context.Context) error {
		anyUp := false
		for _, replica := range []string{"r1", "r2"} {
			isUp, err := up.Get(ctx, replica)
			if err != nil {
				return err
			}
			anyUp = anyUp || isUp
		}
		err := audit(ctx, log, 2, time.Now)
		if err == nil && !anyUp {
			_, err = pager.Request(ctx, "FailOver", "k", "")
		}
		return err
	}
	restart := func(ctx context.Context) error {
		for _, replica := range []string{"r1", "r2"} {
			for _, isUp := range []bool{false, true} {
				if err := up.Put(ctx, replica, isUp); err != nil {
					return err
				}
			}
			time.Sleep(500 * time.Millisecond)
		}
		return nil
	}
	expect(t, "never", plain{Fakes: fakes{up, log, pager}, Jobs: jobs{job("monitor", monitor), request("restart", restart)}, Properties: never(pager)})
}

// Two reads of one table after a sleep are no turns of a loop.
func TestSecondReadAfterSleep(t *testing.T) {
	flags := service.NewTable("flags", map[string]bool{"beta": false, "fallback": false})
	log := service.NewTable[int, time.Time]("log", nil)
	mail := service.NewExternal[string]("mail")
	send := func(ctx context.Context) error {
		time.Sleep(50 * time.Millisecond)
		if _, err := flags.Get(ctx, "beta"); err != nil {
			return err
		}
		fallback, err := flags.Get(ctx, "fallback")
		if err == nil {
			err = audit(ctx, log, 3, time.Now)
		}
		if err == nil && fallback {
			_, err = mail.Request(ctx, "Send", "k", "")
		}
		return err
	}
	probe := func(ctx context.Context) error {
		if log.Put(ctx, 9, time.Now()) != nil {
			return flags.Put(ctx, "fallback", true)
		}
		return nil
	}
	expect(t, "never", plain{
		Fakes: fakes{flags, log, mail}, Jobs: jobs{job("send", send), job("probe", probe)}, Faults: &service.Faults{Timeouts: 1}, Properties: never(mail),
	})
}

// The row has many values, because it has a time. Only its last status matters.
func TestRareStatusBesideTime(t *testing.T) {
	type order struct {
		Status  string
		Updated time.Time
	}
	orders := service.NewTable("orders", map[string]order{"o1": {Status: "new"}})
	log := service.NewTable[int, bool]("log", nil)
	bank := service.NewExternal[string]("bank")
	pay := func(ctx context.Context) error {
		for _, status := range []string{"reserved", "pending", "authorized", "captured"} {
			if err := orders.Put(ctx, "o1", order{status, time.Now()}); err != nil {
				return err
			}
		}
		err := orders.Put(ctx, "o1", order{"paid", time.Now()})
		if err != nil {
			orders.Put(ctx, "o1", order{"failed", time.Now()})
		}
		return err
	}
	refund := func(ctx context.Context) error {
		o, err := orders.Get(ctx, "o1")
		if err == nil {
			err = audit(ctx, log, 3, yes)
		}
		if err == nil && o.Status == "failed" {
			_, err = bank.Request(ctx, "Refund", "k", "")
		}
		return err
	}
	expect(t, "paid or refunded", plain{
		Fakes: fakes{orders, log, bank}, Jobs: jobs{request("pay", pay), job("refund", refund)}, Faults: &service.Faults{Timeouts: 1},
		Properties: atEnd("paid or refunded", func(v model.View) bool { return orders.In(v)["o1"].Status != "paid" || len(bank.In(v).Done) == 0 }),
	})
}

// A poller counts changes. It sees the third only if a deployment is repeated.
func TestLoopCountsChanges(t *testing.T) {
	up := service.NewTable("up", map[string]bool{"r1": true})
	log := service.NewTable[int, bool]("log", nil)
	cluster := service.NewExternal[string]("cluster")
	watch := func(ctx context.Context) error {
		last, changes := true, 0
		for range 5 {
			time.Sleep(time.Second)
			isUp, err := up.Get(ctx, "r1")
			if err != nil {
				return err
			}
			if isUp != last {
				changes++
			}
			last = isUp
		}
		err := audit(ctx, log, 3, yes)
		if err == nil && changes >= 3 {
			_, err = cluster.Request(ctx, "Evict", "k", "")
		}
		return err
	}
	deploy := func(ctx context.Context) error {
		if err := up.Put(ctx, "r1", false); err != nil {
			return err
		}
		time.Sleep(time.Second)
		return up.Put(ctx, "r1", true)
	}
	expect(t, "never", plain{
		Fakes: fakes{up, log, cluster}, Jobs: jobs{job("watch", watch), job("deploy", deploy)}, Faults: &service.Faults{Crashes: 1}, Properties: never(cluster),
	})
}

// The property reads a result only in steps that leave the data as it is, which local moves would hide.
func TestStepPropertyReadsResult(t *testing.T) {
	status := service.NewFake("status", "new")
	begin := func(ctx context.Context) error {
		return service.Do(ctx, status, "Begin", func(s *string) error {
			*s = "pending"
			return nil
		})
	}
	finish := func(ctx context.Context) error {
		return service.Do(ctx, status, "Finish", func(s *string) error {
			if *s != "pending" {
				return service.ErrWait
			}
			*s = "done"
			return nil
		})
	}
	const name = "not acknowledged while pending"
	expect(t, name, plain{
		Fakes: fakes{status}, Jobs: jobs{job("begin", begin), job("finish", finish)}, Faults: &service.Faults{},
		Properties: properties{model.EveryStep(name, func(before, after model.View) error {
			return asCheck(func(v model.View) bool {
				return status.In(before) != "pending" || status.In(v) != "pending" || service.ResultOf(before, "begin").OK() == service.ResultOf(v, "begin").OK()
			})(after)
		})},
	})
}
