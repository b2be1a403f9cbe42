// Package fulfilment is a realistic service: it consumes messages, and has twelve dependencies,
// SQL, logs, metrics and a background goroutine. It does not import caulk. Its test finds parcels
// that are sent twice, and events that are lost.
package fulfilment

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"
)

// Message is a message of a topic, as a Kafka client passes it to a consumer.
type Message struct {
	Topic      string
	Partition  int
	Offset     int64
	Key, Value []byte
}

// OrderPlaced is the value of a Message.
type OrderPlaced struct {
	OrderID string `json:"order_id"`
}

// Config contains the dependencies of the service.
type Config struct {
	DB   *sql.DB
	Bank interface {
		Capture(ctx context.Context, key string, cents int64) error
	}
	Carrier interface {
		Book(ctx context.Context, reference, address string) (parcel string, err error)
	}
	Mail interface {
		Send(ctx context.Context, key, to, text string) error
	}
	Events interface {
		Publish(ctx context.Context, key, event string) error
	}
	Cache interface {
		Delete(ctx context.Context, key string) error
	}
	Flags interface{ Enabled(flag string) bool }
	Fraud interface {
		Check(ctx context.Context, order string) error
	} // for returns only
	Refunds interface {
		Refund(ctx context.Context, order string) error
	} // for returns only
	Log   *slog.Logger
	Gauge func(name string, value int64) // sets a metric
	Now   func() time.Time
}

// Service fulfils orders.
type Service struct {
	Config
	queries *Queries
	handled atomic.Int64
}

// New returns a service that reports metrics until the context ends.
func New(ctx context.Context, c Config) *Service {
	s := &Service{Config: c, queries: &Queries{db: c.DB}}
	go func() {
		tick := time.NewTicker(10 * time.Second)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				s.Gauge("orders_handled", s.handled.Load())
			}
		}
	}()
	return s
}

// Handle handles a message. If it returns an error, the message is delivered again.
func (s *Service) Handle(ctx context.Context, m Message) error {
	var placed OrderPlaced
	if err := json.Unmarshal(m.Value, &placed); err != nil {
		return fmt.Errorf("message %d of %s: %w", m.Offset, m.Topic, err)
	}
	log := s.Log.With("order", placed.OrderID, "offset", m.Offset)
	began := s.Now()
	if err := s.fulfil(ctx, log, placed.OrderID); err != nil {
		log.Error("not fulfilled", "err", err)
		return err
	}
	s.handled.Add(1)
	log.Info("fulfilled", "took", s.Now().Sub(began))
	return nil
}

func (s *Service) fulfil(ctx context.Context, log *slog.Logger, id string) error {
	order, err := s.queries.GetOrder(ctx, id)
	if err != nil {
		return err
	}
	if order.Parcel.Valid {
		if !s.Flags.Enabled("announce-again") {
			return nil
		}
		// An earlier attempt can have crashed after its COMMIT.
		return s.announce(ctx, order, order.Parcel.String)
	}
	if err := s.Bank.Capture(ctx, order.ID, order.Amount); err != nil {
		return err
	}
	// The carrier books only once for each reference.
	reference := rand.Text()
	if s.Flags.Enabled("order-as-reference") {
		reference = order.ID
	}
	parcel, err := s.Carrier.Book(ctx, reference, order.Address)
	if err != nil {
		return err
	}
	log.Info("booked", "parcel", parcel)
	if err := s.ship(ctx, order, parcel); err != nil {
		return err
	}
	return s.announce(ctx, order, parcel)
}

// announce tells others about a parcel. It is idempotent.
func (s *Service) announce(ctx context.Context, order Order, parcel string) error {
	if err := s.Events.Publish(ctx, order.ID, "shipped"); err != nil {
		return err
	}
	if err := s.Cache.Delete(ctx, order.ID); err != nil {
		return err
	}
	return s.Mail.Send(ctx, order.ID, order.Address, "Your parcel is "+parcel)
}

// ship stores the order's first parcel, and takes the article from stock.
func (s *Service) ship(ctx context.Context, order Order, parcel string) error {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	q := s.queries.WithTx(tx)
	if n, err := q.SetParcel(ctx, order.ID, parcel); err != nil || n == 0 {
		return err
	}
	if err := q.TakeFromStock(ctx, order.Article); err != nil {
		return err
	}
	return tx.Commit()
}
