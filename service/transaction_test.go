package service_test

import (
	"context"
	"errors"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

type hospital struct {
	OnCall map[string]bool
	Visits map[string]int
}

// Two doctors go off call, each after checking that the other one is on call; and two visits are
// counted. The isolation levels permit the anomalies listed in textbooks.
func TestIsolation(t *testing.T) {
	off := func(doctor string) func(tx *service.Tx[hospital]) {
		return func(tx *service.Tx[hospital]) {
			if tx.Data.OnCall["ann"] && tx.Data.OnCall["bob"] {
				tx.Data.OnCall[doctor] = false
			}
		}
	}
	visit := func(tx *service.Tx[hospital]) { tx.Data.Visits["today"]++ }
	for _, c := range []struct {
		level                 service.Isolation
		lostUpdate, writeSkew explorer.Verdict
	}{
		{service.ReadCommitted, explorer.Violated, explorer.Violated},
		{service.Snapshot, explorer.Holds, explorer.Violated},
		{service.Serializable, explorer.Holds, explorer.Holds},
	} {
		check := func(first, second func(*service.Tx[hospital]), good func(hospital) bool) explorer.Verdict {
			db := service.NewFake("db", hospital{OnCall: map[string]bool{"ann": true, "bob": true}})
			job := func(name string, work func(*service.Tx[hospital])) service.Job[*service.Fake[hospital]] {
				return service.Job[*service.Fake[hospital]]{Name: name, Do: func(ctx context.Context, db *service.Fake[hospital]) error {
					tx, err := service.Begin(ctx, db, c.level)
					if err != nil {
						return err
					}
					if err := tx.Read(ctx); err != nil {
						return err
					}
					work(tx)
					return tx.Commit(ctx)
				}}
			}
			r, _ := service.Explore(t, service.Test[*service.Fake[hospital]]{
				New:    func(testing.TB) *service.Fake[hospital] { return db },
				Fakes:  []service.AnyFake{db},
				Jobs:   []service.Job[*service.Fake[hospital]]{job("first", first), job("second", second)},
				Faults: &service.Faults{},
				Properties: []model.Property{model.AtEnd("good", func(v model.View) error {
					if !good(db.In(v)) {
						return errors.New("it is not")
					}
					return nil
				})},
			})
			return r.Verdict
		}
		if got := check(visit, visit, func(h hospital) bool { return h.Visits["today"] == 2 }); got != c.lostUpdate {
			t.Errorf("level %d: a lost update: %s, want %s", c.level, got, c.lostUpdate)
		}
		if got := check(off("ann"), off("bob"), func(h hospital) bool { return h.OnCall["ann"] || h.OnCall["bob"] }); got != c.writeSkew {
			t.Errorf("level %d: write skew: %s, want %s", c.level, got, c.writeSkew)
		}
	}
}

// A transaction begins, another client writes, and the transaction commits.
func TestConflicts(t *testing.T) {
	type transaction = *service.Tx[map[string]int]
	ctx := t.Context()
	touch := func(tx transaction) { tx.Touch(tx.Data, "a") }
	change := func(tx transaction) { tx.Data["a"] = 5 }
	for _, c := range []struct {
		name     string
		level    service.Isolation
		puts     []int // into row a, which starts at 0
		work     func(transaction)
		conflict bool
		want     int
	}{
		{"an equal value overwrites", service.ReadCommitted, []int{1}, touch, false, 0},
		{"an equal value conflicts", service.Snapshot, []int{1}, touch, true, 1},
		{"the other writes an equal value", service.Snapshot, []int{0}, change, true, 0},
		{"the other restores the value", service.Serializable, []int{1, 0}, change, true, 0},
		{"another row", service.Snapshot, []int{1}, func(tx transaction) { tx.Data["b"] = 1 }, false, 1},
		{"no writes", service.Serializable, []int{1}, func(transaction) {}, false, 1},
		{"no other", service.Serializable, nil, change, false, 5},
	} {
		db := service.NewTable("db", map[string]int{"a": 0})
		tx, _ := service.Begin(ctx, db.Fake, c.level)
		for _, n := range c.puts {
			db.Put(ctx, "a", n)
		}
		c.work(tx)
		err := tx.Commit(ctx)
		if errors.Is(err, service.ErrConflict) != c.conflict || db.Data()["a"] != c.want {
			t.Errorf("%s: %v, with the rows %v", c.name, err, db.Data())
		}
	}
}

// A write stays one if a Read finds that another client has written the same value.
func TestReadKeepsWrites(t *testing.T) {
	ctx := t.Context()
	db := service.NewTable("db", map[string]int{"a": 0})
	tx, _ := service.Begin(ctx, db.Fake, service.ReadCommitted)
	tx.Data["a"] = 1
	err := errors.Join(db.Put(ctx, "a", 1), tx.Read(ctx), db.Put(ctx, "a", 2), tx.Commit(ctx))
	if err != nil || db.Data()["a"] != 1 {
		t.Errorf("%v, with the rows %v", err, db.Data())
	}
}
