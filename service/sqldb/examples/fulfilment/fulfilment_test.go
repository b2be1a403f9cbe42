package fulfilment

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/sqldb"
)

// others are external services. They serve each idempotency key only once.
type others struct{ service.External[string] }

func (o others) Capture(ctx context.Context, key string, cents int64) error {
	_, err := o.Request(ctx, "Capture", key, fmt.Sprint(cents))
	return err
}

func (o others) Book(ctx context.Context, reference, address string) (string, error) {
	n, err := o.Request(ctx, "Book", reference, address)
	return fmt.Sprint("parcel ", n), err
}

func (o others) Send(ctx context.Context, key, to, text string) error {
	_, err := o.Request(ctx, "Send", key, to+": "+text)
	return err
}

func (o others) Publish(ctx context.Context, key, event string) error {
	_, err := o.Request(ctx, "Publish", key, event)
	return err
}

type flags []string

func (f flags) Enabled(flag string) bool { return slices.Contains(f, flag) }

func test(enabled ...string) service.Test[*Service] {
	db := sqldb.New("db", `
		CREATE TABLE orders (id TEXT PRIMARY KEY, article TEXT, address TEXT, amount INTEGER, parcel TEXT);
		CREATE TABLE stock (article TEXT PRIMARY KEY, count INTEGER);
		INSERT INTO orders VALUES ('o1', 'book', 'ann', 1000, NULL);
		INSERT INTO stock VALUES ('book', 5)`)
	bank, carrier := others{service.NewExternal[string]("bank")}, others{service.NewExternal[string]("carrier")}
	mail, events := others{service.NewExternal[string]("mail")}, others{service.NewExternal[string]("events")}
	cache := service.NewCache[string, string]("cache")
	return service.Test[*Service]{
		New: func(t testing.TB) *Service {
			return New(t.Context(), Config{
				DB: db.Open(t), Bank: bank, Carrier: carrier, Mail: mail, Events: events, Cache: cache, Flags: flags(enabled),
				Log: slog.New(slog.NewTextHandler(t.Output(), nil)), Gauge: func(string, int64) {}, Now: time.Now,
			})
		},
		Fakes: []service.AnyFake{db, bank, carrier, mail, events, cache},
		Jobs: []service.Job[*Service]{{Name: "order o1", Do: func(ctx context.Context, s *Service) error {
			return s.Handle(ctx, Message{Topic: "orders", Offset: 7, Value: []byte(`{"order_id": "o1"}`)})
		}}},
		Properties: []model.Property{
			model.Always("one parcel", func(v model.View) error {
				if n := len(carrier.In(v).Done); n > 1 {
					return fmt.Errorf("%d parcels are sent for o1", n)
				}
				return nil
			}),
			model.AtEnd("announced", func(v model.View) error {
				if len(events.In(v).Done) != 1 || len(mail.In(v).Done) != 1 {
					return fmt.Errorf("there are %d events and %d mails", len(events.In(v).Done), len(mail.In(v).Done))
				}
				return nil
			}),
			model.AtEnd("stock", func(v model.View) error {
				var n int
				if err := db.QueryRow(v, "SELECT count FROM stock").Scan(&n); err != nil || n != 4 {
					return fmt.Errorf("%d of 5 books are left: %v", n, err)
				}
				return nil
			}),
		},
	}
}

// If each attempt uses a new reference, the carrier books twice.
func TestParcelSentTwice(t *testing.T) {
	r, story := service.Explore(t, test("announce-again"))
	want, err := os.ReadFile("testdata/twice.txt")
	if err != nil {
		t.Fatal(err)
	}
	if r.Violation == nil || r.Violation.Reason+"\n"+story != string(want) {
		t.Errorf("%s, %+v\n%s", r.Verdict, r.Violation, story)
	}
}

// After a crash that follows the COMMIT, the next attempt finds the order shipped, and does nothing.
func TestEventLost(t *testing.T) {
	r, story := service.Explore(t, test("order-as-reference"))
	if r.Violation == nil || r.Violation.Property != "announced" {
		t.Errorf("%s, %+v\n%s", r.Verdict, r.Violation, story)
	}
}

func TestFixed(t *testing.T) {
	service.Check(t, test("order-as-reference", "announce-again"))
}
