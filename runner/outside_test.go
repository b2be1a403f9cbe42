package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

// Package conformance has random runs with players.

// mailer passes each word of a client to agent 2, and lists the answers.
type mailer struct{ durableCourier }

func (mailer) Receive(got string, m words) (string, []words) {
	if m.From == 2 {
		return got + m.Body, nil
	}
	return got, []words{{To: 2, Body: m.Body}, {To: m.From, Body: "queued"}}
}

// echo stands in for a server.
type echo struct{}

func (echo) Fresh(model.ID, []model.ID, int) (bool, []words) { return false, nil }
func (echo) Receive(_ bool, m words) (bool, []words) {
	return true, []words{{To: m.From, Body: m.Body}}
}

func playEcho(_ context.Context, m words) ([]string, error) {
	if m.Body == "fail" {
		return []string{"ignored"}, errors.New("status 500")
	}
	return []string{m.Body}, nil
}

func mailConfig(p Player) Config {
	agents := []model.Node{model.Of(mailer{}), model.Named("server", model.Of(echo{})), model.Named("client", model.Of(echo{}))}
	return Config{
		System: model.System{Agents: agents, Lossy: true, Restart: model.IDs(1)}, Self: 1, Storage: new(memory),
		Outside: map[string]Player{"server": p, "client": {}},
	}
}

// mail is a running node with its types.
type mail struct {
	Typed[string, string]
	*testing.T
	node *Node
}

func startMail(t *testing.T, c Config) mail {
	t.Helper()
	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	m := mail{As[string, string](n), t, n}
	t.Cleanup(m.stop)
	return m
}

func (m mail) stop() {
	m.node.Stop()
	if err := m.node.Wait(); err != nil {
		m.Error(err)
	}
}

func (m mail) send(words ...string) {
	m.Helper()
	for _, word := range words {
		if answer, err := m.Call(m.Context(), word); answer != "queued" || err != nil {
			m.Fatalf("the call gives %q, %v", answer, err)
		}
	}
	synctest.Wait()
}

func (m mail) expectMetrics(lines ...string) {
	m.Helper()
	page := httptest.NewRecorder()
	m.node.Monitor().ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
	for _, line := range lines {
		if !strings.Contains(page.Body.String(), "\ncaulk_"+line+"\n") {
			m.Errorf("the metrics lack %s:\n%s", line, page.Body)
		}
	}
}

const ofServer = `{role="server",stand_in="2"} `

func TestAFailedCallIsALoss(t *testing.T) {
	for _, c := range []struct {
		network   model.Network
		isLossy   bool
		unchecked int
	}{{model.Bag, true, 0}, {model.Fifo, true, 0}, {model.Set, false, 1}, {model.TCP, false, 1}} {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			config := mailConfig(Play(1, playEcho))
			config.System.Network, config.System.Lossy, config.Logger = c.network, c.isLossy, slog.New(slog.NewTextHandler(&log, nil))
			m := startMail(t, config)
			m.send("a")
			m.expectMetrics(`unchecked{fault="drops"} 0`)
			m.send("fail", "b")
			if s, err := m.State(t.Context()); s != "ab" || err != nil {
				t.Errorf("on %s, the agent has %q, %v", c.network, s, err)
			}
			m.expectMetrics("outside_calls_total"+ofServer+"3", "outside_failures_total"+ofServer+"1",
				`requests_total{path="Call",code="200"} 3`, fmt.Sprint(`unchecked{fault="drops"} `, c.unchecked), "unconfirmed_peers 0")
			m.stop()
			if want := `level=WARN msg="a call for server has failed: status 500" agent=1 role=server`; !strings.Contains(log.String(), want) {
				t.Errorf("the log lacks %s:\n%s", want, &log)
			}
		})
	}
}

// gated is a Storage whose writes wait while it is closed.
type gated struct {
	memory
	gate atomic.Pointer[chan struct{}]
}

func (g *gated) Save(record []byte) error {
	if gate := g.gate.Load(); gate != nil {
		<-*gate
	}
	return g.memory.Save(record)
}

// relayer persists each word before it passes it on.
type relayer struct{ durableCourier }

func (relayer) Receive(got string, m words) (string, []words) {
	return got + m.Body, []words{{To: 2, Body: m.Body}}
}

func TestNothingIsCalledOrAwaitedBeforeTheCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var effects atomic.Int64
		c, disk := mailConfig(Play(1, func(context.Context, words) ([]string, error) {
			effects.Add(1)
			return nil, nil
		})), new(gated)
		c.System.Agents[0], c.Storage = model.Of(relayer{}), disk
		m := startMail(t, c)
		go func() {
			if _, err := m.Await(t.Context(), func(s string) bool { return s == "a" }); err == nil {
				effects.Add(1)
			}
		}()
		synctest.Wait()
		gate := make(chan struct{})
		disk.gate.Store(&gate)
		go m.Send(t.Context(), "a")
		synctest.Wait()
		before := effects.Load()
		close(gate)
		synctest.Wait()
		if before != 0 || effects.Load() != 2 {
			t.Errorf("there are %d effects before the commit, and %d after it", before, effects.Load())
		}
	})
}

func TestAStopCancelsTheCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running atomic.Int64
		c := mailConfig(Play(2, func(ctx context.Context, _ words) ([]string, error) {
			running.Add(1)
			defer running.Add(-1)
			<-ctx.Done()
			return nil, ctx.Err()
		}))
		c.System.Network, c.System.Lossy = model.Set, false
		startMail(t, c).stop()
		m := startMail(t, c)
		m.send("a", "b", "c")
		m.expectMetrics(`unchecked{fault="drops"} 0`, "outside_calls_total"+ofServer+"2", "outside_waiting_messages"+ofServer+"1")
		m.stop()
		if running.Load() != 0 {
			t.Error("Wait returns before the player")
		}
		m.expectMetrics(`unchecked{fault="drops"} 1`, "outside_dropped_messages_total"+ofServer+"3", "outside_failures_total"+ofServer+"0")
		startMail(t, c).expectMetrics(`unchecked{fault="drops"} 1`)
	})
}

func TestMistakesOfOutside(t *testing.T) {
	for want, change := range map[string]func(c *Config){
		"with Lossy":      func(c *Config) { c.System.Lossy = false },
		"2 calls at once": func(c *Config) { c.System.Network = model.Fifo },
		"0 calls at once": func(c *Config) { c.Outside["server"] = Play(0, playEcho) },
		"has this role":   func(c *Config) { c.Outside["sever"] = Play(1, playEcho) },
		"role is empty":   func(c *Config) { c.Outside[""] = Player{} },
		"stand-ins last":  func(c *Config) { delete(c.Outside, "client") },
		"no node runs it": func(c *Config) { c.Self = 2 },
		"the type int": func(c *Config) {
			c.Outside["server"] = Play(1, func(context.Context, model.Message[int]) ([]int, error) { return nil, nil })
		},
	} {
		c := mailConfig(Play(2, playEcho))
		change(&c)
		if err := c.Check(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error is %v, and lacks %q", err, want)
		}
	}
}

func TestAPropertyOfAStandInIsNotJudged(t *testing.T) {
	c := mailConfig(Play(1, playEcho))
	c.Trace = t.TempDir()
	c.System.Properties = []model.Property{
		model.EachAgent("of the agent", func(model.ID, string) error { return nil }),
		model.EachAgent("of the server", func(model.ID, bool) error { return errors.New("it fails") }),
	}
	synctest.Test(t, func(t *testing.T) { startMail(t, c).send("a", "b") })
	_, files, err := validate.Setting([]string{c.Trace})
	if err != nil {
		t.Fatal(err)
	}
	r, err := validate.Check(&c.System, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	got := fmt.Sprint(r.Verdict, r.Outside, r.Missing, r.Properties)
	if want := "valid[2 3] [] [{of the agent always 5 holds } {of the server always 0 not judged it reads server, a stand-in}]"; got != want {
		t.Errorf("the report has %s\nand not %s", got, want)
	}
}

// BenchmarkCall measures a request alone, with a played call, and with waiters that it does not
// wake.
func BenchmarkCall(b *testing.B) {
	for _, c := range []struct {
		name     string
		isPlayed bool
		waiters  int
	}{{"alone", false, 0}, {"played", true, 0}, {"100 waiters", false, 100}} {
		b.Run(c.name, func(b *testing.B) {
			config := mailConfig(Play(1, playEcho))
			config.System.Agents[0] = model.Of(asker{c.isPlayed})
			n, err := Start(config)
			if err != nil {
				b.Fatal(err)
			}
			defer n.Wait()
			defer n.Stop()
			agent := As[model.ID, string](n)
			for range c.waiters {
				go agent.Await(b.Context(), func(model.ID) bool { return false })
			}
			for b.Loop() {
				if _, err := agent.Call(b.Context(), "a"); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// asker answers a client, at once or after it has asked agent 2. Its state is that client.
type asker struct{ asks bool }

func (asker) Fresh(model.ID, []model.ID, int) (model.ID, []words) { return 0, nil }
func (asker) Persist(model.ID) model.ID                           { return 0 }

func (asker) Restart(model.ID, []model.ID, int, model.ID) (model.ID, []words) { return 0, nil }

func (a asker) Receive(client model.ID, m words) (model.ID, []words) {
	switch {
	case m.From == 2 && client > 0:
		return 0, []words{{To: client, Body: m.Body}}
	case a.asks:
		return m.From, []words{{To: 2, Body: m.Body}}
	}
	return 0, []words{{To: m.From, Body: m.Body}}
}
