package cases

import (
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func TestFaultsAndActionsWaitForTheCondition(t *testing.T) {
	formsSlowly := func(waits bool) func(*sim.World) {
		return func(w *sim.World) {
			starts, hasFormed := 0, false
			restarted := w.Sometimes("a restart")
			disturb := func() {
				if !hasFormed {
					w.Fail("undisturbed", "it has not formed")
				}
			}
			w.Node(func(*sim.Node) {
				starts++
				if starts > 1 {
					restarted()
					disturb()
				}
				time.AfterFunc(3*time.Second, func() { hasFormed = true })
			})
			w.Action("use", 2, func(*sim.Node, int) { disturb() })
			w.BeginWhen("it has formed", func() error {
				if waits && !hasFormed {
					return errors.New("it has not")
				}
				return nil
			})
		}
	}
	passes(t, only(sim.AllFaults, 300), formsSlowly(true))
	violates(t, only(sim.AllFaults, 300), "undisturbed", formsSlowly(false))
	violates(t, only(0, 1), "it has formed", func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.BeginWhen("it has formed", func() error { return errors.New("never") })
	}, "30s after the start: never")
}

func awaitUp(n *sim.Node) {
	for !n.IsUp() {
		time.Sleep(10 * time.Millisecond)
	}
}

func TestARollingUpgradeAndANewNode(t *testing.T) {
	passes(t, only(sim.AllFaults, 300), func(w *sim.World) {
		var nodes []*sim.Node
		installed, running := [4]int{1: 1, 2: 1}, [4]int{}
		for range 3 {
			nodes = append(nodes, w.Node(func(n *sim.Node) {
				running[n.ID] = installed[n.ID]
				if running[n.ID] == 0 {
					w.Fail("it stays down", "it runs without a program")
				}
			}))
		}
		nodes[2].Stop()
		w.Operation("upgrade", 1, func(*sim.Node, int) {
			for _, n := range nodes {
				n.Stop()
				installed[n.ID] = 0
				time.Sleep(time.Second)
				installed[n.ID] = 2
				n.Start()
				awaitUp(n)
			}
		})
		w.Finally("all or none are upgraded", func() error {
			if running != [4]int{0, 1, 1, 0} && running != [4]int{0, 2, 2, 2} {
				return errors.New("some are")
			}
			return nil
		})
	})
}

func TestAnActionRestartsItsOwnNode(t *testing.T) {
	violates(t, only(0, 20), "starts once", func(w *sim.World) {
		w.Node(func(*sim.Node) {
			if os.Mkdir("started", 0o700) != nil {
				w.Fail("starts once", "it has a second process")
			}
		})
		w.Action("restart", 1, func(n *sim.Node, _ int) {
			n.Restart()
			w.Fail("it ends", "the action goes on")
		})
	}, "is restarted")
}

func TestAnOperationFollowsAReport(t *testing.T) {
	violates(t, only(0, 50), "durable", func(w *sim.World) {
		received := 0
		server := w.Node(func(*sim.Node) {
			if _, err := os.Stat("received"); err != nil && received > 0 {
				w.Fail("durable", "the file is lost")
			}
			serve(func(net.Conn) {
				check(os.WriteFile("received", nil, 0o600))
				received++
			})
		})
		client := w.Node(func(*sim.Node) { go dial() })
		server.Cut(client)
		w.Operation("report", 1, func(*sim.Node, int) {
			time.Sleep(5 * time.Second)
			if received > 0 {
				w.Fail("cut", "the client has got through")
			}
			client.Heal(server)
			time.Sleep(2 * time.Second)
			server.PowerOff()
			server.Start()
		})
	}, "is cut off from node 2", "is connected again with node 1", "is powered off", "is started")
}

func TestAnOperationMustReturn(t *testing.T) {
	violates(t, only(0, 5), "operations return", func(w *sim.World) {
		w.Node(func(*sim.Node) {}).Stop()
		w.Operation("wait", 1, func(n *sim.Node, _ int) { awaitUp(n) })
	}, `"wait" has not returned`)
}

func TestRecoveryBeginsAfterTheLastOperation(t *testing.T) {
	o := only(0, 10)
	recoversAfter := func(span time.Duration) func(*sim.World) {
		return func(w *sim.World) {
			isReady := true
			w.Node(func(*sim.Node) {})
			w.Operation("upgrade", 1, func(*sim.Node, int) {
				isReady = false
				time.Sleep(o.Recovery * 9 / 10)
				time.AfterFunc(span, func() { isReady = true })
			})
			w.Eventually("ready", func() error {
				if !isReady {
					return errors.New("it is not")
				}
				return nil
			})
		}
	}
	passes(t, o, recoversAfter(o.Recovery*9/10))
	violates(t, o, "ready", recoversAfter(o.Recovery*11/10), "after the last operation")
}

func TestPowerOffCanLeaveZeros(t *testing.T) {
	o := only(0, 200)
	o.With = sim.Zeros
	violates(t, o, "no zeros", func(w *sim.World) {
		w.Node(func(*sim.Node) {
			if data, _ := os.ReadFile("f"); string(data) == "\x00" {
				w.Fail("no zeros", "the file has one")
			}
			check(os.WriteFile("f", []byte("x"), 0o600))
		})
		w.Operation("power cycle", 1, func(n *sim.Node, _ int) {
			n.PowerOff()
			n.Start()
		})
	}, "ends in zeros")
}
