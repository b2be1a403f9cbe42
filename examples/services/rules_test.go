package services

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
	"github.com/caulk-go/caulk/service/httpfake"
)

// docs/services/rules.md shows the stories of these tests, one for each rule that is hard to picture.

// stateless is the service of a test whose jobs call the fakes directly.
type stateless struct{}

func newStateless(testing.TB) stateless { return stateless{} }

// shortestPath turns random executions off, as any limit of the depth does. So the stories do not depend on them.
func shortestPath() explorer.Options { return explorer.Options{Depth: new(1000)} }

func TestRuleOfQueues(t *testing.T) {
	compare(t, "the bank did it 2 times", func(mended bool) service.Test[stateless] {
		queue := service.NewQueue("queue", "o1")
		bank := provider{service.NewExternal[string]("bank")}
		handleNext := func(ctx context.Context, _ stateless) error {
			m, err := queue.Receive(ctx)
			if err != nil {
				return err
			}
			key := ""
			if mended {
				key = m.Body
			}
			if err := bank.Charge(ctx, key, 10); err != nil {
				return err
			}
			return queue.Delete(ctx, m.Number)
		}
		return service.Test[stateless]{
			New:        newStateless,
			Fakes:      []service.AnyFake{queue, bank},
			Jobs:       []service.Job[stateless]{{Name: "worker", Do: handleNext}},
			Faults:     &service.Faults{Crashes: 1},
			Options:    shortestPath(),
			Properties: []model.Property{once("the bank", bank.External)},
		}
	})
}

func TestRuleOfLoops(t *testing.T) {
	compare(t, "the mailer did it 2 times", func(mended bool) service.Test[stateless] {
		reminders := service.NewTable("reminders", map[string]time.Duration{"ann": 30 * time.Minute})
		mail := provider{service.NewExternal[string]("mail")}
		remind := func(ctx context.Context, start time.Time) error {
			due, err := reminders.Get(ctx, "ann")
			if err != nil || time.Since(start) < due {
				return err
			}
			if err := mail.Send(ctx, "ann"); err != nil || !mended {
				return err
			}
			return reminders.Delete(ctx, "ann")
		}
		poll := func(ctx context.Context) {
			start := time.Now()
			for ctx.Err() == nil {
				<-time.After(10 * time.Second)
				_ = remind(ctx, start) // the next turn tries again
			}
		}
		return service.Test[stateless]{
			New: func(t testing.TB) stateless {
				go poll(t.Context())
				return stateless{}
			},
			Fakes:      []service.AnyFake{reminders, mail},
			Jobs:       []service.Job[stateless]{{Name: "app", Do: func(context.Context, stateless) error { return nil }}},
			Faults:     &service.Faults{},
			Options:    shortestPath(),
			Properties: []model.Property{once("the mailer", mail.External)},
		}
	})
}

func TestRuleOfHolds(t *testing.T) {
	compare(t, "o1 is paid and cancelled", func(mended bool) service.Test[stateless] {
		outcomes := service.NewTable("outcomes", map[string]string{})
		write := outcomes.Put
		if mended {
			write = outcomes.Insert
		}
		pay := func(ctx context.Context, _ stateless) error { return write(ctx, "o1", "paid") }
		expire := func(ctx context.Context, _ stateless) error {
			for range 2 {
				<-time.After(time.Second)
				if _, err := outcomes.Get(ctx, "o1"); !errors.Is(err, service.ErrNotFound) {
					return err
				}
			}
			return write(ctx, "o1", "cancelled")
		}
		return service.Test[stateless]{
			New:     newStateless,
			Fakes:   []service.AnyFake{outcomes},
			Jobs:    []service.Job[stateless]{{Name: "pay", NoRetry: true, Do: pay}, {Name: "expire", NoRetry: true, Do: expire}},
			Faults:  &service.Faults{Timeouts: 1},
			Bounds:  service.Bounds{Holds: true},
			Options: shortestPath(),
			Properties: []model.Property{model.Always("a paid order stays paid", func(v model.View) error {
				if service.ResultOf(v, "pay").OK() && outcomes.In(v)["o1"] == "cancelled" {
					return errors.New("o1 is paid and cancelled")
				}
				return nil
			})},
		}
	})
}

func TestRuleOfOutages(t *testing.T) {
	compare(t, "a blocked user has logged in", func(mended bool) service.Test[*http.Client] {
		forbid := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }
		auth := httpfake.New("auth", stateless{}, func(*stateless) http.Handler { return http.HandlerFunc(forbid) })
		isAllowed := func(c *http.Client) bool {
			for range 3 {
				response, err := c.Get("https://auth.test/users/eve")
				if err == nil {
					response.Body.Close()
					return response.StatusCode == http.StatusOK
				}
			}
			return !mended
		}
		login := func(ctx context.Context, c *http.Client) error {
			service.Respond(ctx, isAllowed(c))
			return nil
		}
		return service.Test[*http.Client]{
			New:     func(testing.TB) *http.Client { return &http.Client{Transport: auth} },
			Fakes:   []service.AnyFake{auth},
			Jobs:    []service.Job[*http.Client]{{Name: "login", NoRetry: true, Do: login}},
			Faults:  &service.Faults{Timeouts: 1},
			Bounds:  service.Bounds{RareFaults: true},
			Options: shortestPath(),
			Properties: []model.Property{model.Always("blocked", func(v model.View) error {
				if service.ResultOf(v, "login").Response == true {
					return errors.New("a blocked user has logged in")
				}
				return nil
			})},
		}
	})
}
