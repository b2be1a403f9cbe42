package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
)

func TestAwaitSeesALeaseEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(Config{System: tenants(), Self: 1, Timer: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		defer n.Wait()
		defer n.Stop()
		began := time.Now()
		s, err := As[tenancy, coin](n).Await(t.Context(), func(s tenancy) bool { return !s.Lease.Running() })
		if took := time.Since(began); s.Expiries != 1 || err != nil || took != 3*time.Second {
			t.Errorf("after %s, it returns %+v, %v", took, s, err)
		}
	})
}

func TestTheErrorsOfAwait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startMail(t, mailConfig(Play(1, playEcho)))
		never := func(string) bool { return false }
		for range 3 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := m.Await(ctx, never)
			cancel()
			synctest.Wait() // the loop rests, so its waiters can be read
			if !errors.Is(err, context.DeadlineExceeded) || len(m.node.waiters) > 1 {
				t.Errorf("it gives %v, and leaves %d waiters", err, len(m.node.waiters))
			}
		}
		if _, err := m.Await(t.Context(), func(string) bool { panic("oh") }); !strings.Contains(fmt.Sprint(err), "panics: oh") {
			t.Errorf("a panic gives %v", err)
		}
		m.send("a") // the agent goes on
		time.AfterFunc(time.Second, m.node.Stop)
		if _, err := m.Await(t.Context(), never); !errors.Is(err, ErrStopped) {
			t.Errorf("a stop gives %v", err)
		}
	})
}

func TestStateIsACopy(t *testing.T) {
	s := newShop(t, func(c *Config) { c.System = model.System{Agents: []model.Node{model.Of(hoarder{})}} })
	agent := As[[]int, coin](s.Node)
	for range 2 {
		coins, err := agent.State(t.Context())
		if err != nil || coins[0] != 1 {
			t.Fatalf("the state is %v, %v", coins, err)
		}
		coins[0] = 2
	}
}

type hoarder struct{}

func (hoarder) Fresh(model.ID, []model.ID, int) ([]int, []model.Message[coin]) { return []int{1}, nil }

func (hoarder) Receive(s []int, _ model.Message[coin]) ([]int, []model.Message[coin]) { return s, nil }

func TestAWrongTypeOrMethodIsNamed(t *testing.T) {
	n := startMail(t, mailConfig(Play(1, playEcho))).node
	for want, misuse := range map[string]func(){
		"has the types string and string, not int and string":            func() { As[int, string](n) },
		"Call has got a *string, but the agent's messages have the type": func() { n.Call(t.Context(), new("a")) },
		"use Node.Call": func() {
			_, err := n.Ask(t.Context(), 0, model.Request{})
			panic(err)
		},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("%q lacks %q", got, want)
				}
			}()
			misuse()
		}()
	}
}
