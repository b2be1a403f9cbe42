package runner_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/authority"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

func (c *nodes) kill(id model.ID) {
	c.nodes[id].Kill()
	<-c.nodes[id].Ended()
}

func (c *nodes) expect(id model.ID, key, value string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	if answer, err := c.nodes[id].Ask(ctx, 0, model.Request{Key: key}); err != nil || answer.Value != value {
		c.t.Errorf("node %d has %.20q for %s, %v", id, answer.Value, key, err)
	}
}

// Nodes change their local parameters one at a time. They keep their data, and their traces are valid together.
func TestLocalParametersChange(t *testing.T) {
	longtest.Require(t)
	sys := system(t, "mark7")
	plain, err := sys.WithLocalParams(nil)
	if err != nil || len(plain.Params) != len(sys.Params)-2 {
		t.Fatal(plain.Params, err)
	}
	c := start(t, plain, nil)
	c.sys = sys
	for id := model.ID(1); id <= 3; id++ {
		c.put(id, int(id), "k", fmt.Sprint(id))
		c.kill(id)
		c.begin(id, nil)
		c.expect(1, "k", fmt.Sprint(id))
	}
	c.stop()
	c.valid()
}

// A node that has missed everything gets a store that is larger than a packet.
func TestALargeStoreIsSent(t *testing.T) {
	longtest.Require(t)
	c := start(t, system(t, "mark7"), func(c *runner.Config) { c.Trace, c.Timer = "", 0 })
	c.kill(3)
	value := strings.Repeat("x", 900_000)
	for i := 1; i <= 20; i++ {
		c.put(1, i, fmt.Sprint(i), value)
	}
	c.kill(1)
	c.kill(2) // with the messages that wait for node 3
	c.begin(2, nil)
	c.begin(3, nil)
	c.expect(3, "1", value)
	c.expect(3, "20", value)
}

var crowdKills = flag.Int("kills", 0, "the number of kills in TestACrowdWithKills")

// 48 clients of all nodes write 1 kB, while nodes with TLS and the default timer are killed at random. Each client reads its
// key before it overwrites it. The store answers again within 3 s of a kill.
func TestACrowdWithKills(t *testing.T) {
	if *crowdKills == 0 {
		t.Skip("it needs -kills, as in make nightly")
	}
	p, ca := newProcesses(t), authority.New()
	p.timer = runner.DefaultTimer
	for id := model.ID(1); id <= 3; id++ {
		p.certify(id, ca)
		p.begin(id)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	writing, enough := context.WithCancel(ctx)
	acknowledged := make(chan time.Time) // when a put has begun
	var all sync.WaitGroup
	for client := 1; client <= 48; client++ {
		all.Go(func() {
			at, value := model.ID(client%3+1), ""
			for n := 1; ; n += 2 {
				isLast := writing.Err() != nil
				answer, _ := p.asked(ctx, at, "GET", fmt.Sprintf("/get?key=%d&client=%[1]d&number=%d", client, n), nil)
				if answer["value"] != value {
					t.Errorf("client %d has written %.9q, and reads %.9q", client, value, answer["value"])
				}
				if isLast {
					return
				}
				value = fmt.Sprintf("%-1000d", n)
				began := time.Now()
				p.asked(ctx, at, "POST", "/put", map[string]any{"client": client, "number": n + 1, "key": fmt.Sprint(client), "value": value})
				select {
				case acknowledged <- began:
				case <-writing.Done():
				}
			}
		})
	}
	await := func(puts int) time.Duration {
		since := time.Now()
		for puts > 0 && ctx.Err() == nil {
			select {
			case began := <-acknowledged:
				if began.After(since) {
					puts--
				}
			case <-ctx.Done():
			}
		}
		return time.Since(since)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range *crowdKills {
		await(100)
		id := model.ID(1 + random.IntN(3))
		p.kill(id)
		pause := await(1)
		t.Logf("a new put is answered %.2f s after the kill of node %d", pause.Seconds(), id)
		if pause > 6*runner.DefaultTimer {
			t.Error("that is more than three of the longest timeouts")
		}
		p.begin(id)
	}
	enough()
	all.Wait()
	t.Logf("the traces have %d steps", p.validate().Steps)
}
