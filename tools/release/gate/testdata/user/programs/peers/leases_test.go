package peers

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

type office struct {
	Role  string
	Term  int
	Lease model.Countdown
}

// officer leads for three ticks after a client's message.
type officer struct {
	storesRole bool
	expire     func(s *office)
}

func (officer) Fresh(model.ID, []model.ID, int) (office, []message) { return office{}, nil }

func (o officer) Persist(s office) office {
	if o.storesRole {
		return office{Role: s.Role, Term: s.Term}
	}
	return office{Term: s.Term}
}

// Restart never resumes a lease.
func (officer) Restart(_ model.ID, _ []model.ID, _ int, s office) (office, []message) {
	if s.Role == "leader" {
		s.Role = "recovering"
	}
	return s, nil
}

func (officer) Receive(s office, _ message) (office, []message) {
	s.Role = "leader"
	s.Lease.Start()
	return s, nil
}

func (o officer) Actions() []model.Action[office, string] {
	lease := func(s *office) *model.Countdown { return &s.Lease }
	expire := func(s office) (office, []message) {
		o.expire(&s)
		return s, nil
	}
	return []model.Action[office, string]{model.Expiry("step down", 3, lease, expire)}
}

var oneLeader = model.Always("at most one leads", func(v model.View) error {
	if v.State(1).(office).Role == "leader" && v.State(2).(office).Role == "leader" {
		return errors.New("both lead")
	}
	return nil
})

// failOver stops agent 1 while it leads, and lets agent 2 lead long after the end of that lease.
// The two never lead at once, whether agent 1 runs on, stays down or restarts.
func failOver(t *testing.T, o officer) {
	t.Helper()
	sys := model.System{
		Name:       "officers",
		Agents:     []model.Node{model.Of(o), model.Of(o)},
		Lossy:      true,
		Restart:    []model.ID{1, 2},
		Properties: []model.Property{oneLeader},
	}
	folder := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var nodes []*runner.Node
		for _, id := range sys.Population() {
			nodes = append(nodes, start(t, runner.Config{
				System:    sys,
				Self:      id,
				Transport: nowhere{},
				Storage:   &memory{},
				Trace:     folder,
				Timer:     100 * time.Millisecond,
			}))
		}
		for _, n := range nodes {
			time.Sleep(5 * time.Second)
			check(t, n.Send(t.Context(), "lead"))
			stop(t, n)
		}
	})
	_, files, err := validate.Setting([]string{folder})
	check(t, err)
	r, err := validate.Check(&sys, files, nil)
	check(t, err)
	if r.Verdict != validate.Valid || r.Properties[0].Verdict != "holds" {
		t.Errorf("the run is %s, with %+v", r.Verdict, r.Properties[0])
	}
}

// It relies on the end of a stopped node's lease, whose expiry starts its countdown again.
func TestLeaseEndsWithACampaign(t *testing.T) {
	failOver(t, officer{expire: func(s *office) {
		s.Role = ""
		s.Term++
		s.Lease.Start()
	}})
}

// It relies on the end of a stopped node's lease, whose expiry stores a role that is not zero.
func TestLeaseEndsWithAStoredRole(t *testing.T) {
	failOver(t, officer{storesRole: true, expire: func(s *office) { s.Role = "follower" }})
}

// It relies on the end of a stopped node's lease in memory, whose expiry also stores a new term.
func TestLeaseEndsWithANewTerm(t *testing.T) {
	failOver(t, officer{expire: func(s *office) {
		s.Role = ""
		s.Term++
	}})
}
