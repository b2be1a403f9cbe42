package cases

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

// A handler answers 202, and works on with the context of the request, which net/http cancels when
// the handler returns. Retold from mark3labs/mcp-go#248.
func TestContextEndsWithJob(t *testing.T) {
	twins(t, "sent", func(fixed bool) plain {
		users := service.NewTable("users", map[string]string{"u1": "ann@example.org"})
		mail := service.NewExternal[string]("mail")
		invite := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx := r.Context()
			if fixed {
				ctx = context.WithoutCancel(ctx)
			}
			go func() {
				if address, err := users.Get(ctx, "u1"); err == nil {
					mail.Request(ctx, "Send", "u1", address)
				}
			}()
			w.WriteHeader(http.StatusAccepted)
		})
		post := func(ctx context.Context) error { // as docs/services/jobs.md says
			invite.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, "POST", "/invite", nil))
			return nil
		}
		return plain{
			Fakes:      fakes{users, mail},
			Jobs:       jobs{job("invite", post)},
			Faults:     &service.Faults{},
			Properties: atEnd("sent", func(v model.View) bool { return len(mail.In(v).Done) == 1 }),
		}
	})
}

// The deferred release uses the context of the request. If the caller gives up during the work, the
// lock stays. Retold from authgear/authgear-server#5721 and googleforgames/open-match#1578.
func TestCallerCancels(t *testing.T) {
	twins(t, "released", func(fixed bool) plain {
		locks := service.NewTable("locks", map[string]bool{})
		pdf := service.NewExternal[string]("pdf")
		export := func(ctx context.Context) error {
			if err := locks.Insert(ctx, "export", true); err != nil {
				return err
			}
			defer func() {
				if fixed {
					ctx = context.WithoutCancel(ctx)
				}
				if err := locks.Delete(ctx, "export"); err != nil {
					locks.Delete(ctx, "export")
				}
			}()
			_, err := pdf.Request(ctx, "Render", "", "report")
			return err
		}
		return plain{
			Fakes:      fakes{locks, pdf},
			Jobs:       jobs{request("export", export)},
			Faults:     &service.Faults{Cancels: 1},
			Properties: atEnd("released", func(v model.View) bool { return len(pdf.In(v).Done) == 0 || len(locks.In(v)) == 0 }),
		}
	})
}

// A job cancels the server's context, as SIGTERM does. The transfer must not stop halfway.
func TestShutdownCancels(t *testing.T) {
	type server struct {
		ctx  context.Context
		stop context.CancelFunc
	}
	twins(t, "balanced", func(fixed bool) service.Test[*server] {
		entries := service.NewTable("entries", map[string]int{})
		transfer := func(_ context.Context, s *server) error {
			ctx := s.ctx
			if ctx.Err() != nil {
				return nil
			}
			if fixed {
				ctx = context.WithoutCancel(ctx)
			}
			if err := entries.Put(ctx, "debit", -10); err != nil {
				return err
			}
			return entries.Put(ctx, "credit", 10)
		}
		return service.Test[*server]{
			OneProcess: true,
			Faults:     &service.Faults{},
			Fakes:      fakes{entries},
			New: func(t testing.TB) *server {
				ctx, stop := context.WithCancel(t.Context())
				return &server{ctx, stop}
			},
			Jobs: []service.Job[*server]{
				{Name: "transfer", Do: transfer},
				{Name: "SIGTERM", Do: func(_ context.Context, s *server) error {
					s.stop()
					return nil
				}},
			},
			Properties: atEnd("balanced", func(v model.View) bool { return len(entries.In(v)) != 1 }),
		}
	})
}

// Methods without a context, in the goroutine of the job.
func TestCallWithoutContext(t *testing.T) {
	twins(t, "once", func(fixed bool) plain {
		bank := service.NewExternal[int]("bank")
		charge := func(key string) error {
			_, err := bank.Request(context.Background(), "Charge", key, 10)
			return err
		}
		pay := func(context.Context) error {
			if fixed {
				return charge("o1")
			}
			return charge(uuid.NewString())
		}
		return plain{
			Fakes:      fakes{bank},
			Jobs:       jobs{job("pay", pay)},
			Properties: atEnd("once", func(v model.View) bool { return len(bank.In(v).Done) == 1 }),
		}
	})
}

// A watcher cancels the context when it sees the effect of a write, whose answer is still on its way.
func TestEffectCancelsItsOwnCall(t *testing.T) {
	tasks := service.NewTable("tasks", map[int]string{0: "running"})
	finish := func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		go func() {
			if status, _ := tasks.Get(ctx, 0); status == "done" {
				cancel()
			}
		}()
		err := tasks.Put(ctx, 0, "done")
		if errors.Is(err, context.Canceled) {
			return service.Reject("a finished task is reported as cancelled")
		}
		return err
	}
	expect(t, "no response is rejected", plain{Fakes: fakes{tasks}, Jobs: jobs{request("finish", finish)}, Faults: &service.Faults{}})
}

// After the deadline, every further try fails at once.
func TestRetriesWithEndedContext(t *testing.T) {
	for _, pause := range []time.Duration{time.Second, time.Hour} {
		t.Run(pause.String(), func(t *testing.T) {
			rows := service.NewTable[int, int]("rows", nil)
			write := func(ctx context.Context) error {
				ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
				defer cancel()
				for rows.Put(ctx, 0, 1) != nil {
					time.Sleep(pause)
				}
				return nil
			}
			expect(t, "every job ends", plain{Fakes: fakes{rows}, Jobs: jobs{job("write", write)}, Faults: &service.Faults{Timeouts: 1}})
		})
	}
}

// A heartbeat that outlives its job calls in vain, which is harmless.
func TestHeartbeatWithEndedContext(t *testing.T) {
	rows := service.NewTable[int, int]("rows", nil)
	write := func(ctx context.Context) error {
		go func() {
			for range 2000 {
				time.Sleep(time.Minute)
				rows.Put(ctx, 1, 1)
			}
		}()
		return rows.Put(ctx, 0, 1)
	}
	holds(t, plain{
		Fakes: fakes{rows}, Jobs: jobs{job("write", write)}, Faults: &service.Faults{},
		Properties: atEnd("one row", func(v model.View) bool { return len(rows.In(v)) == 1 }),
	})
}

// The same loop in New keeps every job from beginning.
func TestNewRetriesWithEndedContext(t *testing.T) {
	rows := service.NewTable[int, int]("rows", nil)
	migrate := func(t testing.TB) none {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		for rows.Put(ctx, 0, 1) != nil {
			time.Sleep(time.Second)
		}
		return none{}
	}
	idle := func(context.Context) error { return nil }
	expect(t, "every job ends", plain{New: migrate, Fakes: fakes{rows}, Jobs: jobs{job("idle", idle)}, Faults: &service.Faults{Timeouts: 1}})
}
