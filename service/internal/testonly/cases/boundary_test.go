package cases

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// A key is wiped from memory after it was stored.
func TestArgumentIsCopiedAtCall(t *testing.T) {
	vault := service.NewObjects[[]byte]("vault")
	store := func(ctx context.Context) error {
		key := []byte("material")
		defer clear(key)
		return vault.Put(ctx, "k1", key)
	}
	holds(t, plain{
		Fakes:      fakes{vault},
		Jobs:       jobs{job("store", store)},
		Faults:     &service.Faults{},
		Properties: atEnd("stored", func(v model.View) bool { return string(vault.In(v)["k1"].Content) == "material" }),
	})
}

// takenError has a field that its text does not show.
type takenError struct{ By string }

func (*takenError) Error() string { return "the name is taken" }

// The loser of a race learns the winner from the error.
func TestErrorKeepsItsFields(t *testing.T) {
	names := service.NewFake("names", "")
	claim := func(user string) service.Job[none] {
		return job(user, func(ctx context.Context) error {
			err := service.Do(ctx, names, "Claim", func(owner *string) error {
				if *owner != "" {
					return &takenError{*owner}
				}
				*owner = user
				return nil
			}, user)
			if taken, ok := errors.AsType[*takenError](err); ok && taken.By == user {
				panic(user + " has lost against " + taken.By)
			}
			return err
		})
	}
	holds(t, plain{Fakes: fakes{names}, Jobs: jobs{claim("ann"), claim("bob")}, Faults: &service.Faults{}})
}

// A nil map means "not computed yet".
func TestNilMapStaysNil(t *testing.T) {
	type report struct{ Totals map[string]int }
	reports := service.NewTable("reports", map[string]report{"r1": {}})
	compute := func(ctx context.Context) error {
		r, err := reports.Get(ctx, "r1")
		if err != nil || r.Totals != nil {
			return err
		}
		return reports.Put(ctx, "r1", report{map[string]int{"ann": 1}})
	}
	holds(t, plain{
		Fakes:      fakes{reports},
		Jobs:       jobs{job("compute", compute)},
		Properties: atEnd("computed", func(v model.View) bool { return len(reports.In(v)["r1"].Totals) == 1 }),
	})
}

// A row without labels has a nil map, as after json.Unmarshal or from protobuf. Writing to it panics.
func TestWriteToNilMap(t *testing.T) {
	type pod struct{ Labels map[string]string }
	twins(t, "no panic", func(fixed bool) plain {
		pods := service.NewTable("pods", map[string]pod{"p1": {}})
		label := func(ctx context.Context) error {
			p, err := pods.Get(ctx, "p1")
			if err != nil {
				return err
			}
			if fixed && p.Labels == nil {
				p.Labels = map[string]string{}
			}
			p.Labels["team"] = "a"
			return pods.Put(ctx, "p1", p)
		}
		return plain{Fakes: fakes{pods}, Jobs: jobs{job("label", label)}}
	})
}

// A nil pointer is stored as NULL. Its type has a String method.
func TestNilStringer(t *testing.T) {
	prices := service.NewTable("prices", map[string]*decimal.Decimal{})
	ensure := func(ctx context.Context) error {
		_, err := prices.Get(ctx, "book")
		if errors.Is(err, service.ErrNotFound) {
			return prices.Put(ctx, "book", nil) // NULL: no price yet
		}
		return err
	}
	holds(t, plain{Fakes: fakes{prices}, Jobs: jobs{job("ensure", ensure)}})
}

// A message has a time with an offset, which JSON keeps. The worker books it on its local day.
func TestTimeKeepsItsZone(t *testing.T) {
	queue := service.NewQueue("sales", time.Date(2026, 3, 1, 8, 0, 0, 0, time.FixedZone("JST", 9*3600)))
	days := service.NewTable("days", map[string]bool{})
	turn := func(ctx context.Context) error {
		m, err := queue.Receive(ctx)
		if err != nil {
			return err
		}
		if err := days.Put(ctx, m.Body.Format(time.DateOnly), true); err != nil {
			return err
		}
		return queue.Delete(ctx, m.Number)
	}
	holds(t, plain{
		Fakes:      fakes{queue, days},
		Jobs:       jobs{job("worker", turn)},
		Faults:     &service.Faults{},
		Properties: atEnd("in March", func(v model.View) bool { return days.In(v)["2026-03-01"] }),
	})
}

// The function of Update tells its caller through a variable that the stock is low. Both requests
// order more.
func TestClosureAssignsToCaller(t *testing.T) {
	twins(t, "ordered once", func(fixed bool) plain {
		stock := service.NewTable("stock", map[string]int{"book": 5})
		supplier := service.NewExternal[string]("supplier")
		sell := func(ctx context.Context) error {
			var low bool
			_, err := stock.Update(ctx, "book", func(n *int) error {
				*n--
				low = *n == 4 || !fixed && *n < 4
				return nil
			})
			if err == nil && low {
				_, err = supplier.Request(ctx, "Order", "", "book")
			}
			return err
		}
		return plain{
			Fakes:      fakes{stock, supplier},
			Jobs:       jobs{job("a", sell), job("b", sell)},
			Properties: always("ordered once", func(v model.View) bool { return len(supplier.In(v).Done) <= 1 }),
		}
	})
}

// Rows with time.Time, decimal, UUID, pointers, json.RawMessage, any and protobuf messages.
func TestCommonDataTypes(t *testing.T) {
	type invoice struct {
		ID        uuid.UUID
		Total     decimal.Decimal
		Paid      *time.Time
		Raw, Null json.RawMessage
		Extra     map[string]any
		At        *timestamppb.Timestamp
		Meta      *structpb.Struct
	}
	twins(t, "sum", func(fixed bool) plain {
		meta, _ := structpb.NewStruct(map[string]any{"a": 1, "b": []any{"x"}})
		rows := service.NewTable("invoices", map[string]*invoice{"i1": {Raw: []byte(`{"a":1}`), Extra: map[string]any{"n": 1.5}, Meta: meta}})
		add := func(ctx context.Context) error {
			id := uuid.New()
			now := time.Now()
			change := func(p **invoice) error {
				i := *p
				i.ID = id
				i.Total = i.Total.Add(decimal.RequireFromString("0.10"))
				i.Paid = &now
				i.At = timestamppb.New(now)
				_, err := json.Marshal(i)
				_, other := proto.Marshal(i.Meta)
				return errors.Join(err, other)
			}
			if fixed {
				_, err := rows.Update(ctx, "i1", change)
				return err
			}
			i, err := rows.Get(ctx, "i1")
			if err != nil {
				return err
			}
			return errors.Join(change(&i), rows.Put(ctx, "i1", i))
		}
		return plain{
			Fakes:      fakes{rows},
			Jobs:       jobs{job("a", add), job("b", add)},
			Faults:     &service.Faults{},
			Properties: atEnd("sum", func(v model.View) bool { return rows.In(v)["i1"].Total.String() == "0.2" }),
		}
	})
}

// A late effect sees the variables of its caller as they were during the call.
func TestLateClosure(t *testing.T) {
	rows := service.NewTable("rows", map[int]int{0: 1})
	holds(t, plain{
		Fakes:  fakes{rows},
		Faults: &service.Faults{Timeouts: 1},
		Jobs: jobs{request("set", func(ctx context.Context) error {
			n := 5
			_, err := rows.Update(ctx, 0, func(row *int) error {
				*row = n
				return nil
			})
			n = -1
			return err
		})},
		Properties: always("positive", func(v model.View) bool { return rows.In(v)[0] > 0 }),
	})
}
