package runner

import (
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/timers"
)

// logOf returns the log of a node that starts and stops.
func logOf(t *testing.T, c Config) string {
	t.Helper()
	var log lines
	c.Self, c.Cluster, c.Log = 1, "c", log.add
	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	n.Stop()
	if err := n.Wait(); err != nil {
		t.Fatal(err)
	}
	return log.String()
}

func TestUnusableValuesAreNamed(t *testing.T) {
	one := model.Of(sleeper{})
	alone, three := model.System{Agents: []model.Node{one}}, model.System{Agents: []model.Node{one, one, one}}
	closed := listener(t)
	closed.Close()
	peers := map[model.ID]string{2: closed.Addr().String()}
	for want, c := range map[string]Config{
		"the timers last only 500ns":           {System: alone, Timer: 500},
		`the timer "backoff" lasts only 500ns`: {System: alone, Timers: map[string]time.Duration{"backoff": 500}},
		"must be HOST:PORT":                    {System: three, Peers: map[model.ID]string{2: peers[2] + "/packets"}},
		"no Listener":                          {System: three, Peers: peers},
		"the agents [3] have no address":       {System: three, Peers: peers},
	} {
		if log := logOf(t, c); !strings.Contains(log, want) {
			t.Errorf("the log lacks %q:\n%s", want, log)
		}
	}
	if log := logOf(t, Config{System: alone, Timer: time.Millisecond}); log != "" {
		t.Errorf("a sound config has the log\n%s", log)
	}
}

func TestTheBoundsOfASearchAreNamed(t *testing.T) {
	a := model.Algorithm{
		Name:     "a",
		Params:   []model.Param{{Name: "terms", Default: 2, Max: math.MaxInt}, {Name: "size", Default: 1, Max: 9}},
		Deployed: map[string]int{"terms": math.MaxInt},
		Make:     func(model.Config) model.System { return model.System{Agents: []model.Node{model.Of(durableCourier{})}} },
	}
	logs := func(make func(model.Config) (model.System, error), params map[string]int) string {
		sys, err := make(model.Config{Params: params})
		if err != nil {
			t.Fatal(err)
		}
		c := Config{System: sys, Storage: new(memory)}
		logOf(t, c)
		return logOf(t, c) // the system allows no restart
	}
	if log := logs(a.System, nil); !strings.Contains(log, "has terms=2, as in a search") {
		t.Errorf("the default is not named:\n%s", log)
	}
	for _, log := range []string{logs(a.Deploy, nil), logs(a.System, map[string]int{"terms": 2})} {
		if strings.Contains(log, "Deploy") || !strings.Contains(log, "check it with explore --algo a --param size=1 --network bag --restart 1") {
			t.Errorf("the log has a false warning, or no bounded search:\n%s", log)
		}
	}
}

// sleeper has a timer, and ignores all messages.
type sleeper struct{ timer model.Action[bool, string] }

func (sleeper) Fresh(model.ID, []model.ID, int) (bool, []words) { return false, nil }
func (sleeper) Receive(s bool, _ words) (bool, []words)         { return s, nil }

func (a sleeper) Actions() []model.Action[bool, string] {
	a.timer.Name, a.timer.Kind = "backoff", model.Timer
	a.timer.Do = func(s bool) (bool, []words, bool) { return true, nil, !s }
	return []model.Action[bool, string]{a.timer}
}

func TestAStarvedFairTimerIsNamed(t *testing.T) {
	type timer = model.Action[bool, string]
	for name, c := range map[string]struct {
		timer    timer
		warnings int
	}{
		"fair":               {timer{Fair: true}, 1},
		"not fair":           {timer{}, 0},
		"it awaits silence":  {timer{Fair: true, AwaitsSilence: true}, 0},
		"it awaits progress": {timer{Fair: true, Awaits: func(bool) string { return "" }}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := &pair{t: t, sys: model.System{Agents: []model.Node{model.Of(courier{}), model.Of(sleeper{c.timer})}}}
			p.start(1)
			defer p.end(1, (*Node).Kill)
			n, err := Start(Config{System: p.sys, Self: 2, Cluster: "pair", Transport: p, Log: p.log.add})
			if err != nil {
				t.Fatal(err)
			}
			p.nodes[2].Store(n)
			defer p.end(2, (*Node).Kill)
			for range 60 {
				if err := p.nodes[1].Load().Send(t.Context(), "beat"); err != nil {
					t.Fatal(err)
				}
				timers.Sleep(t.Context(), DefaultTimer/2, nil)
			}
			if strings.Count(p.log.String(), `the timer "backoff" is Fair`) != c.warnings {
				t.Errorf("%s: the log is\n%s", name, &p.log)
			}
		})
	}
}

func TestWhatAPlayerCannotProvideIsNamed(t *testing.T) {
	sys := model.System{
		Agents:  []model.Node{model.Of(mailer{}), model.Named("server", model.Of(sleeper{}))},
		Network: model.Set, TimersLast: true,
		Properties: []model.Property{model.Eventually("done", func(model.View) bool { return true })},
	}
	played := logOf(t, Config{System: sys, Storage: new(memory), Outside: map[string]Player{"server": Play(1, playEcho)}})
	unplayed := logOf(t, Config{System: sys, Storage: new(memory), Outside: map[string]Player{"server": {}}})
	for _, want := range []string{"TimersLast", "a set repeats", `the actions ["backoff"]`} {
		if !strings.Contains(played, want) || strings.Contains(unplayed, want) {
			t.Errorf("want %q only with a player:\n%s\nwithout one:\n%s", want, played, unplayed)
		}
	}
}
