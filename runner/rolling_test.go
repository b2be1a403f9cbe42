package runner_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos/paxoslog"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// A store is upgraded node by node while a client writes. Each node is killed several times during
// its migration. No acknowledged put is lost, and each state is converted exactly once.
func TestRollingUpgradeLosesNothing(t *testing.T) {
	longtest.Require(t)
	t.Parallel()
	p := startProcesses(t)
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	var acknowledged atomic.Int64
	write := func(puts int) {
		for range puts {
			n := acknowledged.Load() + 1
			put := map[string]any{"client": 1, "number": n, "key": fmt.Sprint("k", n), "value": fmt.Sprint(n)}
			if _, ok := p.asked(ctx, 1, "POST", "/put", put); !ok {
				t.Errorf("put %d is not answered", n)
				return
			}
			acknowledged.Store(n)
		}
	}
	write(120) // more than the log keeps, so some are only in the renamed field
	rng := rand.New(rand.NewPCG(1, 2))
	for id := model.ID(3); id >= 1; id-- {
		var writer sync.WaitGroup
		writer.Go(func() { write(10) })
		p.kill(id)
		for _, at := range []moment{converting, saving, restarted} {
			p.beginAs(id, &upgraded{DiesAt: at, Delay: time.Duration(rng.IntN(2000)) * time.Microsecond})
			err := p.running[id].Wait()
			if p.running[id].ProcessState.Exited() {
				t.Errorf("agent %d was not killed while %s: %v", id, at, err)
			}
		}
		p.beginAs(id, &upgraded{})
		writer.Wait()
		write(10)
	}
	for id := model.ID(1); id <= 3; id++ {
		var status map[string]any
		for ctx.Err() == nil && status["agent"] != float64(id) { // another node answers for a slow one
			status, _ = p.asked(ctx, id, "GET", "/status", nil)
		}
		if state := fmt.Sprint(status["state"]); !strings.Contains(state, "Conversions: 1,") || strings.Contains(state, "Inherited: 0,") {
			t.Errorf("the state of agent %d is %.200s", id, state)
		}
	}
	for n := int64(1); n <= acknowledged.Load(); n++ {
		answer, _ := p.asked(ctx, 1, "GET", fmt.Sprintf("/get?key=k%d&client=2&number=%[1]d", n), nil)
		if answer["value"] != fmt.Sprint(n) {
			t.Fatalf("put %d was acknowledged, and the store answers %v", n, answer)
		}
	}
	t.Logf("%d acknowledged puts are there", acknowledged.Load())
}

// replica is the state of the later version of mark7.
type replica struct {
	Conversions int // added
	Inherited   int // added: the number of keys at the migration
	Promised    int
	Accepted    paxoslog.Proposal
	First       int
	Log         []paxoslog.Batch
	Data        paxoslog.Store  // was Store
	Volatile    paxoslog.Server // has the other fields
}

func (r replica) server() paxoslog.Server {
	s := r.Volatile
	s.Promised, s.Accepted, s.First, s.Log, s.Store = r.Promised, r.Accepted, r.First, r.Log, r.Data
	return s
}

func (r replica) after(result model.Result) (replica, []paxoslog.Message) {
	s := result.State.(paxoslog.Server)
	r = replica{r.Conversions, r.Inherited, s.Promised, s.Accepted, s.First, s.Log, s.Store, s}
	r.Volatile.Log, r.Volatile.Store = nil, paxoslog.Store{}
	var sent []paxoslog.Message
	for _, m := range result.Sent {
		sent = append(sent, paxoslog.Message{To: m.To, Body: m.Body.(paxoslog.Body)})
	}
	return r, sent
}

// moment is a point of a migration.
type moment string

const (
	converting moment = "converting"
	saving     moment = "saving"    // a Delay after the node has begun to save
	restarted  moment = "restarted" // the migrated state is saved
)

// upgraded is the later version. It kills its process at a moment.
type upgraded struct {
	DiesAt moment
	Delay  time.Duration

	mark7 model.Node
}

func (u *upgraded) install(c *runner.Config) {
	u.mark7 = c.System.Agents[0]
	c.System.Agents = slices.Repeat([]model.Node{model.Of(u)}, 3)
	c.Log = func(line string) {
		if strings.HasPrefix(line, "migrating") {
			time.AfterFunc(u.Delay, func() { u.reach(saving) })
		}
	}
}

func (u *upgraded) reach(m moment) {
	if u == nil || m != u.DiesAt {
		return
	}
	self, err := os.FindProcess(os.Getpid())
	if err != nil || self.Kill() != nil {
		os.Exit(1)
	}
}

func (u *upgraded) Upgrade() model.Upgrade {
	upgrade, err := u.mark7.Upgrade()
	if err != nil {
		panic(err)
	}
	upgrade.Migrations = append(upgrade.Migrations, model.Migration{
		Rename: map[string]string{"Store": "Data"},
		Convert: func(r replica) (replica, error) {
			u.reach(converting)
			r.Conversions++
			r.Inherited = len(r.Data.Values)
			return r, nil
		},
	})
	return upgrade
}

func (u *upgraded) Fresh(self model.ID, all []model.ID, n int) (replica, []paxoslog.Message) {
	return replica{}.after(u.mark7.Fresh(self, all, n))
}

func (u *upgraded) Receive(r replica, m paxoslog.Message) (replica, []paxoslog.Message) {
	return r.after(u.mark7.Receive(r.server(), model.Message[any]{From: m.From, To: m.To, Body: m.Body}))
}

func (u *upgraded) Persist(r replica) replica {
	r.Volatile = paxoslog.Server{}
	return r
}

func (u *upgraded) Restart(self model.ID, all []model.ID, n int, r replica) (replica, []paxoslog.Message) {
	return r.after(u.mark7.Resume(self, all, n, r.server()))
}

func (u *upgraded) Actions() []model.Action[replica, paxoslog.Body] {
	timeout := u.mark7.Actions()[0]
	return []model.Action[replica, paxoslog.Body]{{Name: timeout.Name, Kind: timeout.Kind, Do: func(r replica) (replica, []paxoslog.Message, bool) {
		result, enabled := timeout.Do(r.server())
		if !enabled {
			return r, nil, false
		}
		next, sent := r.after(result)
		return next, sent, true
	}}}
}

func (u *upgraded) Ask(r model.Request) paxoslog.Body           { return u.mark7.Ask(r).(paxoslog.Body) }
func (u *upgraded) Answer(b paxoslog.Body) (model.Answer, bool) { return u.mark7.Answer(b) }
