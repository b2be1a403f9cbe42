package service_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// consumer handles the messages of a queue.
type consumer struct {
	queue  service.Queue[string]
	orders service.Table[string, string]
	mail   service.External[string]
}

// next is one turn of the consumer's loop.
func (c consumer) next(ctx context.Context, handle func(message string) error) error {
	m, err := c.queue.Receive(ctx)
	if errors.Is(err, service.ErrEmpty) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := handle(m.Body); err != nil {
		return err
	}
	return c.queue.Delete(ctx, m.Number)
}

// After all jobs have ended, the worker continues, and properties hold then, too.
//
//tidy:long a table, message by message
func TestWorker(t *testing.T) {
	longtest.Require(t)
	errRefused := errors.New("409 conflict")
	for _, c := range []struct {
		name       string
		faults     service.Faults
		handle     func(ctx context.Context, c consumer, message string) error
		tick       func(rows *map[string]string) bool // a step of the table
		want       string                             // the reason of the violation; empty: it holds
		wantsStory string
	}{{
		name:   "the last message wins, and they come in order",
		handle: func(ctx context.Context, c consumer, message string) error { return c.orders.Put(ctx, "o1", message) },
	}, {
		name:   "a message that was lost comes later than the next one",
		faults: service.Faults{Timeouts: 1},
		handle: func(ctx context.Context, c consumer, message string) error { return c.orders.Put(ctx, "o1", message) },
		want:   "the order is placed",
	}, {
		name:   "each delivery sends a mail",
		faults: service.Faults{Crashes: 1},
		handle: func(ctx context.Context, c consumer, message string) error {
			_, err := c.mail.Request(ctx, "Send", "", message)
			return errors.Join(err, c.orders.Put(ctx, "o1", "paid"))
		},
		want: "3 mails", wantsStory: "queue   makes a message visible again\n",
	}, {
		name:   "a message that is always refused",
		handle: func(context.Context, consumer, string) error { return errRefused },
		want:   "a message stays in queue, however often it is delivered: worker ends: error: 409 conflict",
	}, {
		name:   "a message that is refused after a crash",
		faults: service.Faults{Crashes: 1},
		handle: func(ctx context.Context, c consumer, message string) error {
			if err := c.orders.Insert(ctx, message, ""); err != nil {
				return errRefused
			}
			return c.orders.Put(ctx, "o1", "paid")
		},
		want: "a message stays in queue, however often it is delivered: worker ends: error: 409 conflict", wantsStory: "worker  ends: error: 409 conflict\n",
	}, {
		name:   "a message whose second delivery leads to a panic",
		faults: service.Faults{Crashes: 1},
		handle: func(ctx context.Context, c consumer, message string) error {
			if err := c.orders.Insert(ctx, message, ""); err != nil {
				panic("broken")
			}
			return c.orders.Put(ctx, "o1", "paid")
		},
		want: "worker panics: broken",
	}, {
		name: "a message that is dropped after five tries",
		handle: func(ctx context.Context, c consumer, message string) error {
			if message == "placed" {
				return nil
			}
			tries, err := c.orders.Update(ctx, "tries", func(tries *string) error { *tries += "."; return nil })
			if err != nil || len(tries) < 5 {
				return errors.Join(err, errRefused)
			}
			return c.orders.Put(ctx, "o1", "paid")
		},
	}, {
		name:   "a table that is down for a while",
		faults: service.Faults{Timeouts: 1},
		handle: func(ctx context.Context, c consumer, message string) error {
			if down, err := c.orders.Get(ctx, "down"); err != nil || down != "" {
				return errRefused
			}
			return c.orders.Put(ctx, "o1", "paid")
		},
		tick: func(rows *map[string]string) bool {
			down := map[string]string{"": "down", "down": ""}
			(*rows)["down"] = down[(*rows)["down"]]
			return true
		},
	}, {
		name:   "a message that is published again and again",
		handle: func(ctx context.Context, c consumer, message string) error { return c.queue.Publish(ctx, message) },
		want:   "a message stays in queue, however often it is delivered: worker ends: ok",
	}} {
		t.Run(c.name, func(t *testing.T) {
			f := consumer{
				service.NewQueue("queue", "placed", "paid"), service.NewTable("orders", map[string]string{"tries": "", "down": ""}),
				service.NewExternal[string]("mail"),
			}
			if c.tick != nil {
				f.orders.Tick("goes down, or comes back", c.tick)
			}
			r, story := service.Explore(t, service.Test[consumer]{
				New:    func(testing.TB) consumer { return f },
				Fakes:  []service.AnyFake{f.queue, f.orders, f.mail},
				Faults: &c.faults,
				Jobs: []service.Job[consumer]{{Name: "worker", Do: func(ctx context.Context, f consumer) error {
					return f.next(ctx, func(message string) error { return c.handle(ctx, f, message) })
				}}},
				Properties: []model.Property{model.Always("mails", func(v model.View) error {
					if n := len(f.mail.In(v).Done); n > 2 {
						return fmt.Errorf("%d mails", n)
					}
					return nil
				}), model.AtEnd("paid", func(v model.View) error {
					if o := f.orders.In(v)["o1"]; o != "paid" {
						return errors.New("the order is " + o)
					}
					return nil
				})},
			})
			got := ""
			if r.Violation != nil {
				got = r.Violation.Reason
			}
			if c.want == "" && got != "" || !strings.HasPrefix(got, c.want) || got == "" && r.Verdict != explorer.Holds || !strings.Contains(story, c.wantsStory) {
				t.Errorf("%s: %q, want %q\n%s", r.Verdict, got, c.want, story)
			}
		})
	}
}
