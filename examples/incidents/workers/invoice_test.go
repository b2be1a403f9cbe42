// Source: flexprice/flexprice 2488. The idempotency key of a payment contains the current second, so a later repeat pays again.

package workers

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
	"github.com/caulk-go/caulk/service/pgdb"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const invoiceSchema = `
CREATE TABLE invoices (id text PRIMARY KEY, cents int NOT NULL, paid boolean NOT NULL DEFAULT false, updated_at timestamptz);
CREATE TABLE payments (
	id uuid PRIMARY KEY, invoice text NOT NULL REFERENCES invoices, key text NOT NULL UNIQUE,
	state text NOT NULL DEFAULT 'open', charge text, created_at timestamptz NOT NULL DEFAULT now());
INSERT INTO invoices (id, cents) VALUES ('inv-1', 4200);`

type billing struct {
	db    *pgxpool.Pool
	http  *http.Client
	fixed bool
}

func (b *billing) Pay(ctx context.Context, invoice string) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	var cents int
	var paid bool
	if err := b.db.QueryRow(ctx, `SELECT cents, paid FROM invoices WHERE id = $1`, invoice).Scan(&cents, &paid); err != nil || paid {
		return err
	}
	parts := fmt.Sprint(invoice, "/", cents)
	if !b.fixed {
		parts += time.Now().UTC().Format(time.RFC3339)
	}
	key := fmt.Sprintf("%.6x", sha256.Sum256([]byte(parts)))
	var id string
	err := b.db.QueryRow(ctx, `INSERT INTO payments (id, invoice, key) VALUES ($1, $2, $3)
		ON CONFLICT (key) DO UPDATE SET key = excluded.key RETURNING id`, uuid.NewString(), invoice, key).Scan(&id)
	if err != nil {
		return fmt.Errorf("create payment: %w", err)
	}
	charge, err := post(ctx, b.http, "https://gateway.test/charges", id, fmt.Sprint("cents=", cents))
	if err != nil {
		return fmt.Errorf("charge: %w", err)
	}
	return pgx.BeginFunc(ctx, b.db, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `UPDATE payments SET state = 'succeeded', charge = $2 WHERE id = $1`, id, charge); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `UPDATE invoices SET paid = true, updated_at = now() WHERE id = $1`, invoice)
		return err
	})
}

func invoiceTest(fixed bool) service.Test[*billing] {
	db := pgdb.New("db", invoiceSchema)
	gateway := httpfake.New("gateway", map[string]string{}, func(charges *map[string]string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			key := r.Header.Get("Idempotency-Key")
			if (*charges)[key] == "" {
				(*charges)[key] = fmt.Sprint("ch-", len(*charges)+1)
			}
			fmt.Fprint(w, (*charges)[key])
		})
	})
	return service.Test[*billing]{
		New:    func(t testing.TB) *billing { return &billing{db.Pool(t), &http.Client{Transport: gateway}, fixed} },
		Fakes:  []service.AnyFake{db, gateway},
		Jobs:   []service.Job[*billing]{{Name: "pay", Times: 2, Do: func(ctx context.Context, b *billing) error { return b.Pay(ctx, "inv-1") }}},
		Effort: 1,
		Properties: []model.Property{
			model.Always("charged once", func(v model.View) error {
				if n := len(gateway.In(v)); n > 1 {
					return fmt.Errorf("%d charges", n)
				}
				return nil
			}),
			model.AtEnd("paid", db.Returns(`SELECT paid FROM invoices`, true)),
		},
	}
}

func TestInvoiceBroken(t *testing.T) { wantViolation(t, "charged once", invoiceTest(false)) }
func TestInvoiceFixed(t *testing.T)  { service.Check(t, invoiceTest(true)) }
