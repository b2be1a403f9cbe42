package runner

import (
	"errors"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

// tenant holds a lease of 3 ticks from its start. An input renews it, and another gives it up.
type tenant struct{}

type tenancy struct {
	Lease    model.Countdown
	Expiries int
}

func (tenant) Fresh(model.ID, []model.ID, int) (s tenancy, _ []model.Message[coin]) {
	s.Lease.Start()
	return s, nil
}

func (tenant) Receive(s tenancy, _ model.Message[coin]) (tenancy, []model.Message[coin]) {
	return s, nil
}

func (tenant) Actions() []model.Action[tenancy, coin] {
	input := func(name string, change func(c *model.Countdown)) model.Action[tenancy, coin] {
		return model.Action[tenancy, coin]{Name: name, Kind: model.Input, Do: func(s tenancy) (tenancy, []model.Message[coin], bool) {
			change(&s.Lease)
			return s, nil, true
		}}
	}
	count := func(s tenancy) (tenancy, []model.Message[coin]) {
		s.Expiries++
		return s, nil
	}
	return []model.Action[tenancy, coin]{
		input("renew", (*model.Countdown).Start),
		input("give up", (*model.Countdown).Stop),
		input("look", func(*model.Countdown) {}),
		model.Expiry("lease ends", 3, func(s *tenancy) *model.Countdown { return &s.Lease }, count),
	}
}

func tenants() model.System {
	return model.System{Name: "tenant", Agents: []model.Node{model.Of(tenant{})}, Properties: []model.Property{
		model.Always("cut off", func(v model.View) error {
			if model.Reaches(v, 1, 1) {
				return errors.New("it is not")
			}
			return nil
		}),
		model.Always("one expiry", func(v model.View) error {
			if model.StateOf[tenancy](v, 1).Expiries > 1 {
				return errors.New("there are two")
			}
			return nil
		}),
	}}
}

func TestCountdown(t *testing.T) {
	sys, dir := tenants(), t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		n, err := Start(Config{System: sys, Self: 1, Timer: time.Second, Trace: dir})
		if err != nil {
			t.Fatal(err)
		}
		defer n.Wait()
		defer n.Stop()
		for i, step := range []struct {
			after       time.Duration
			input, want string
		}{
			{3*time.Second - 1, "look", "Expiries: 0"},
			{1, "renew", "Expiries: 1"},
			{2 * time.Second, "renew", "Expiries: 1"},
			{3*time.Second - 1, "give up", "Expiries: 1"},
			{time.Minute, "renew", "Expiries: 1"},
			{3 * time.Second, "look", "Expiries: 2"},
		} {
			<-time.After(step.after)
			if err := n.Input(t.Context(), step.input); err != nil {
				t.Fatal(err)
			}
			status, err := n.Status(t.Context())
			if err != nil || !strings.Contains(status.State, step.want) {
				t.Fatalf("step %d: the status is %+v, %v; want %s", i, status, err, step.want)
			}
		}
	})
	files, _ := filepath.Glob(filepath.Join(dir, "*"))
	r, err := validate.Check(&sys, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r.FirstInvalid != nil || r.Properties[0].Verdict != "not judged" {
		t.Errorf("the first invalid step is %+v, and the property about partitions is %+v", r.FirstInvalid, r.Properties[0])
	}
	if v := r.Violation; v == nil || v.Property != "one expiry" || !strings.Contains(v.NoPath, "traces do not show the ticks") {
		t.Errorf("the violation is %+v", v)
	}
}

func TestCountdownHasNoDurationOfItsOwn(t *testing.T) {
	c := Config{System: tenants(), Self: 1, Timers: map[string]time.Duration{"lease ends": time.Second}}
	if err := c.Check(); err == nil || !strings.Contains(err.Error(), `timer "lease ends" is a countdown`) {
		t.Errorf("the error is %v", err)
	}
}

// landlord has a lease of 3 ticks, and then a grace of 3. It tells clients whether either runs, and calls pause in an action that is never possible.
type landlord struct{ pause func() }

type estate struct{ Lease, Grace model.Countdown }

func (landlord) Fresh(model.ID, []model.ID, int) (s estate, _ []model.Message[bool]) {
	s.Lease.Start()
	return s, nil
}

func (landlord) Receive(s estate, m model.Message[bool]) (estate, []model.Message[bool]) {
	return s, []model.Message[bool]{{To: m.From, Body: s.Lease.Running() || s.Grace.Running()}}
}

func (l landlord) Actions() []model.Action[estate, bool] {
	return []model.Action[estate, bool]{
		model.Expiry("lease ends", 3, func(s *estate) *model.Countdown { return &s.Lease }, func(s estate) (estate, []model.Message[bool]) {
			s.Grace.Start()
			return s, nil
		}),
		model.Expiry[estate, bool]("grace ends", 3, func(s *estate) *model.Countdown { return &s.Grace }, nil),
		{Name: "tidy", Kind: model.Step, Do: func(s estate) (estate, []model.Message[bool], bool) {
			l.pause()
			return s, nil, false
		}},
	}
}

// The node pauses after it has looked at its countdowns, and before it looks at its requests.
func TestAPauseProlongsNoLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		agent := landlord{sync.OnceFunc(func() { <-time.After(8 * time.Second) })}
		n, err := Start(Config{System: model.System{Agents: []model.Node{model.Of(agent)}}, Self: 1, Timer: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		defer n.Wait()
		defer n.Stop()
		<-time.After(7 * time.Second)
		if runs, err := n.Call(t.Context(), false); runs != false {
			t.Errorf("after 7 ticks, the answer is %v, %v", runs, err)
		}
	})
}

// greeter is a tenant that sends a message, because a Transport gets no packets without any.
type greeter struct{ tenant }

func (g greeter) Fresh(self model.ID, all []model.ID, _ int) (tenancy, []model.Message[coin]) {
	s, _ := g.tenant.Fresh(self, all, 0)
	return s, model.ToOthers(self, all, coin(1))
}

func TestOtherTicksAndTooManyTimeoutsAreReported(t *testing.T) {
	sys := model.System{Agents: []model.Node{model.Of(greeter{}), model.Of(greeter{})}, Drift: 1, Budgets: map[model.Budget]int{model.Timeouts: 0}}
	synctest.Test(t, func(t *testing.T) {
		var w wires
		for _, id := range sys.Population() {
			n, err := Start(Config{System: sys, Self: id, Transport: &w, Timer: time.Duration(id) * time.Second})
			if err != nil {
				t.Fatal(err)
			}
			defer n.Wait()
			defer n.Stop()
			w[id].Store(n)
		}
		<-time.After(time.Minute)
		s, err := w[1].Load().Status(t.Context())
		if err != nil || len(s.Unchecked) != 2 || !strings.HasSuffix(s.Unchecked[0], "--max-timeouts unlimited") || !strings.Contains(s.Unchecked[1], "a drift of 3 ticks") {
			t.Errorf("the status is %+v, %v", s, err)
		}
	})
}
