package cases

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// process is a server that writes the name of its node to a file.
type process struct {
	host  string
	users int
}

func startProcess(n *sim.Node) (*process, error) {
	return &process{host: n.Host}, errors.Join(os.MkdirAll("db", 0o700), os.WriteFile("db/host", []byte(n.Host), 0o600))
}

func (p *process) checkDisk() error {
	host, err := os.ReadFile("db/host")
	if err == nil && string(host) != p.host {
		return errors.New("this is the disk of " + string(host))
	}
	return err
}

func TestServersRunOnTheirNodes(t *testing.T) {
	o := only(sim.AllFaults, 200)
	o.Lost = 1
	passes(t, o, func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		latest := map[*sim.Node]*process{}
		servers := sim.Start(w, 2, func(n *sim.Node) (p *process, err error) {
			latest[n], err = startProcess(n)
			return latest[n], err
		})
		use := func(n *sim.Node, p *process) error {
			if p != latest[n] {
				panic("the server is from an earlier process")
			}
			check(p.checkDisk())
			time.Sleep(50 * time.Millisecond)
			return nil
		}
		goals := map[bool]func(){false: w.Sometimes("a node is down"), true: w.Sometimes("a crash ends a call")}
		visit := func(_ *sim.Node, arg int) {
			n := servers.Nodes()[arg%2]
			var hasBegun, hasEnded bool
			err := servers.On(n, func(p *process) error {
				hasBegun = true
				check(use(n, p))
				hasEnded = true
				return os.ErrExist
			})
			switch {
			case hasEnded && err == os.ErrExist:
			case !hasEnded && errors.Is(err, sim.ErrDown):
				goals[hasBegun]()
			default:
				w.Fail("On returns the result", "%v", err)
			}
		}
		servers.Action("use", 3, func(n *sim.Node, p *process, _ int) { check(use(n, p)) })
		w.Action("visit", 3, visit)
		w.Operation("operate", 3, visit)
		w.Eventually("all answer", func() error { return servers.Each(use) })
	})
}

func TestExclusiveActions(t *testing.T) {
	type adder = func(*sim.Servers[*process], string, int, func(*sim.Node, *process, int))
	setup := func(add adder) func(*sim.World) {
		return func(w *sim.World) {
			const all = 100
			servers := sim.Start(w, 2, startProcess)
			use := func(p *process, users int) error {
				p.users += users
				if p.users > all {
					w.Fail("it is alone", "it has company")
				}
				time.Sleep(100 * time.Millisecond)
				p.users -= users
				return nil
			}
			useEach := func() error { return servers.Each(func(_ *sim.Node, p *process) error { return use(p, 1) }) }
			servers.Action("use", 4, func(_ *sim.Node, p *process, _ int) { check(use(p, 1)) })
			w.Operation("visit", 2, func(*sim.Node, int) { _ = useEach() })
			add(servers, "maintain", 4, func(n *sim.Node, _ *process, arg int) {
				check(servers.On(n, func(p *process) error { return use(p, all) }))
				_ = useEach() // the other node can do the same
				if arg%2 == 0 {
					n.Restart()
				}
			})
			w.Eventually("all answer", useEach)
		}
	}
	passes(t, only(sim.AllFaults, 200), setup((*sim.Servers[*process]).Exclusive))
	violates(t, only(0, 200), "it is alone", setup((*sim.Servers[*process]).Action))
}

func TestWaitingActionsGetTheirTurn(t *testing.T) {
	passes(t, only(0, 20), func(w *sim.World) {
		late := w.Sometimes("an action begins after the plan's last step")
		start := time.Now()
		servers := sim.Start(w, 1, startProcess)
		servers.Exclusive("maintain", 3, func(*sim.Node, *process, int) {
			if time.Since(start) > 2*time.Second {
				late()
			}
			time.Sleep(3 * time.Second)
		})
		w.Eventually("it answers", func() error { return servers.On(servers.Nodes()[0], (*process).checkDisk) })
	})
}

func TestShutdownCountsAsReturned(t *testing.T) {
	r := passes(t, only(0, 5), func(w *sim.World) {
		sim.Start(w, 1, startProcess).Exclusive("restart", 1, func(n *sim.Node, _ *process, _ int) { n.Restart() })
	})
	if strings.Contains(r.Text, "no call of the action") {
		t.Error(r.Text)
	}
}

func TestErrorOfStart(t *testing.T) {
	violates(t, only(0, 1), "nodes start", func(w *sim.World) {
		sim.Start(w, 1, func(*sim.Node) (*os.File, error) { return os.Open("config") })
	}, "node 1 cannot start: open config: no such file")

	o := only(0, 50)
	o.With = sim.DiskErrors
	r := passes(t, o, func(w *sim.World) { sim.Start(w, 1, startProcess) })
	if strings.Contains(r.Text, " 0 exits") {
		t.Errorf("no start has failed:\n%s", r.Text)
	}
}

func (*process) block() error { select {} }

func TestBlockedServerIsShown(t *testing.T) {
	violates(t, only(0, 1), "it answers", func(w *sim.World) {
		servers := sim.Start(w, 1, startProcess)
		w.Eventually("it answers", func() error {
			return servers.Each(func(_ *sim.Node, p *process) error { return p.block() })
		})
	}, "the check does not return", ".block")
}

func TestMisusedServers(t *testing.T) {
	each := func(w *sim.World) func() error {
		servers := sim.Start(w, 1, startProcess)
		servers.Nodes()[0].Stop()
		return func() error { return servers.Each(nil) }
	}
	violates(t, only(0, 1), "all answer", func(w *sim.World) { w.Eventually("all answer", each(w)) }, "all nodes are lost or stopped")
	refused(t, only(0, 1), func(w *sim.World) { sim.Start(w, 0, startProcess) }, "at least one")
	refused(t, only(0, 1), func(w *sim.World) {
		servers := sim.Start(w, 1, startProcess)
		w.Finally("it answers", func() error { return servers.On(servers.Nodes()[0], (*process).checkDisk) })
	}, "use Eventually")
}

func TestStoryNamesTheWrongDisk(t *testing.T) {
	setup := func(file string) func(*sim.World) {
		return func(w *sim.World) {
			w.Node(func(n *sim.Node) { must(startProcess(n)) })
			w.Eventually("it is there", func() error {
				_, err := os.Stat(file)
				return err
			})
		}
	}
	violates(t, only(0, 1), "it is there", setup("db/host"), "looks for db/host on its own disk, but node 1 has it")
	violates(t, only(0, 1), "it is there", setup("db/new"), "looks for db on its own disk",
		"if this code is the node's server") // it is not: the check itself reads the file
	r := violates(t, only(0, 1), "it is there", setup("other"))
	if strings.Contains(r.Text, "own disk") {
		t.Error("the story blames the test for a file that no node has")
	}
}
