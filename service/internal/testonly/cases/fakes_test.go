package cases

import (
	"context"
	"errors"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// The writer stores the new value with Set. In memcached, that changes the CAS value, so the
// reader's fill with its older lease fails.
func TestCacheSetInvalidatesLease(t *testing.T) {
	users := service.NewTable("users", map[string]string{"u1": "old"})
	cache := service.NewCache[string, string]("cache")
	read := func(ctx context.Context) error {
		_, lease, found, err := cache.Get(ctx, "u1")
		if err != nil || found {
			return err
		}
		name, err := users.Get(ctx, "u1")
		if err != nil {
			return err
		}
		return cache.Fill(ctx, "u1", name, lease)
	}
	write := func(ctx context.Context) error {
		if err := users.Put(ctx, "u1", "new"); err != nil {
			return err
		}
		return cache.Set(ctx, "u1", "new")
	}
	holds(t, plain{
		Fakes:      fakes{users, cache},
		Jobs:       jobs{job("read", read), job("write", write)},
		Faults:     &service.Faults{},
		Properties: atEnd("fresh", func(v model.View) bool { return cache.In(v).Values["u1"] != "old" }),
	})
}

// A page is cached as a head and a body, and the reader expects the body if there is a head. The
// verdict must not depend on the names of the keys.
func TestCacheEvictsAnyKey(t *testing.T) {
	for _, body := range []string{"body", "text"} {
		t.Run(body, func(t *testing.T) {
			cache := service.NewCache[string, string]("cache")
			write := func(ctx context.Context) error {
				if err := cache.Set(ctx, "head", "pending"); err != nil {
					return err
				}
				if err := cache.Set(ctx, body, "hello"); err != nil {
					return err
				}
				return cache.Set(ctx, "head", "ready")
			}
			read := func(ctx context.Context) error {
				head, _, _, err := cache.Get(ctx, "head")
				if head != "ready" {
					return err
				}
				text, _, _, err := cache.Get(ctx, body)
				if err == nil && text == "" {
					panic("an empty page is served")
				}
				return err
			}
			expect(t, "no panic", plain{Fakes: fakes{cache}, Jobs: jobs{job("write", write), job("read", read)}})
		})
	}
}

// Authorize and Capture use the same idempotency key. Stripe refuses a key at another endpoint
// (see stripe/stripe-ruby#598), so no order is ever paid.
func TestKeyBelongsToMethod(t *testing.T) {
	twins(t, "paid", func(fixed bool) plain {
		orders := service.NewTable("orders", map[string]string{"o1": "open"})
		bank := service.NewExternal[int]("bank")
		pay := func(ctx context.Context) error {
			for _, method := range []string{"Authorize", "Capture"} {
				key := "o1"
				if fixed {
					key += method
				}
				if _, err := bank.Request(ctx, method, key, 10); err != nil {
					return err
				}
			}
			return orders.Put(ctx, "o1", "paid")
		}
		return plain{
			Fakes:      fakes{orders, bank},
			Jobs:       jobs{job("pay", pay)},
			Properties: atEnd("paid", func(v model.View) bool { return orders.In(v)["o1"] == "paid" }),
		}
	})
}

// "If change returns an error, the row stays unchanged." Here, the row contains a map.
func TestFailedUpdateChangesNothing(t *testing.T) {
	type warehouse struct{ Stock map[string]int }
	errSoldOut := errors.New("sold out")
	rows := service.NewTable("warehouses", map[string]warehouse{"w1": {map[string]int{"book": 1}}})
	buy := func(ctx context.Context) error {
		_, err := rows.Update(ctx, "w1", func(w *warehouse) error {
			w.Stock["book"]--
			if w.Stock["book"] < 0 {
				return errSoldOut
			}
			return nil
		})
		return err
	}
	holds(t, plain{
		Fakes:      fakes{rows},
		Jobs:       jobs{job("a", buy), job("b", buy)},
		Faults:     &service.Faults{},
		Properties: always("not negative", func(v model.View) bool { return rows.In(v)["w1"].Stock["book"] >= 0 }),
	})
}

// Each transaction writes both rows, to make one card the default. In PostgreSQL, one of them wins
// (read committed) or fails (repeatable read). A write of the value that was there is still a write.
func TestEqualWriteKeepsRowsConsistent(t *testing.T) {
	for i, name := range []string{"read committed", "snapshot"} {
		t.Run(name, func(t *testing.T) {
			cards := service.NewFake("cards", map[string]bool{"visa": false, "amex": false})
			choose := func(card string) service.Job[none] {
				return job(card, func(ctx context.Context) error {
					tx, err := service.Begin(ctx, cards, []service.Isolation{service.ReadCommitted, service.Snapshot}[i])
					if err != nil {
						return err
					}
					tx.Data["amex"] = card == "amex"
					tx.Data["visa"] = card == "visa" // UPDATE cards SET is_default = (id = $1)
					tx.Touch(tx.Data, "amex")
					tx.Touch(tx.Data, "visa")
					return tx.Commit(ctx)
				})
			}
			holds(t, plain{
				Fakes:      fakes{cards},
				Jobs:       jobs{choose("visa"), choose("amex")},
				Faults:     &service.Faults{},
				Properties: always("one default", func(v model.View) bool { return !cards.In(v)["visa"] || !cards.In(v)["amex"] }),
			})
		})
	}
}

// An ORM saves a row that it has not changed. At read committed, this overwrites a concurrent ban.
func TestEqualWriteOverwrites(t *testing.T) {
	type user struct {
		Name   string
		Banned bool
	}
	twins(t, "banned", func(fixed bool) plain {
		users := service.NewFake("users", map[string]user{"u1": {Name: "ann"}})
		level := service.ReadCommitted
		if fixed {
			level = service.Snapshot
		}
		edit := func(change func(*user)) func(context.Context) error {
			return func(ctx context.Context) error {
				tx, err := service.Begin(ctx, users, level)
				if err != nil {
					return err
				}
				u := tx.Data["u1"]
				change(&u)
				tx.Data["u1"] = u // UPDATE users SET name = $1, banned = $2
				tx.Touch(tx.Data, "u1")
				return tx.Commit(ctx)
			}
		}
		return plain{
			Fakes:      fakes{users},
			Faults:     &service.Faults{},
			Jobs:       jobs{job("sync", edit(func(u *user) { u.Name = "ann" })), job("ban", edit(func(u *user) { u.Banned = true }))},
			Properties: atEnd("banned", func(v model.View) bool { return users.In(v)["u1"].Banned }),
		}
	})
}
