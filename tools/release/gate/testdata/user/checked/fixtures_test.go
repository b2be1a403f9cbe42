package checked

// The tests in this file pass with v0.1.8.

import (
	"errors"
	"net"
	"os"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// Code that was written for tests on one machine binds its sending socket to 127.0.0.1. On Linux,
// that reaches 127.0.1.1, which is the address of node 1.
func TestHeartbeatsFromALoopbackSocket(t *testing.T) {
	sim.Check(t, sim.Options{Executions: 10}, func(w *sim.World) {
		isHeard, last := false, errors.New("no heartbeat was sent")
		monitor := w.Node(func(*sim.Node) {
			in, err := net.ListenPacket("udp", ":7000")
			go func() {
				for err == nil {
					_, _, err = in.ReadFrom(make([]byte, 16))
					isHeard = isHeard || err == nil
				}
			}()
		})
		w.Node(func(*sim.Node) {
			out, err := net.ListenPacket("udp", "127.0.0.1:0")
			go func() {
				for ; err == nil; time.Sleep(time.Second) {
					_, last = out.WriteTo([]byte("alive"), &net.UDPAddr{IP: net.ParseIP(monitor.IP), Port: 7000})
				}
			}()
		})
		w.Eventually("the monitor hears the worker", func() error {
			if isHeard {
				return nil
			}
			return errors.Join(errors.New("it has heard nothing"), last)
		})
	})
}

// The usual helper: a folder and a variable first, and then a server whose cleanup needs both. Each
// of two nodes calls it at each start.
func TestHelperSetsUpAndCleansUp(t *testing.T) {
	sim.Check(t, sim.Options{Executions: 10}, func(w *sim.World) {
		tb := w.TB()
		for range 2 {
			w.Node(func(*sim.Node) {
				dir := tb.TempDir()
				tb.Chdir(dir)
				tb.Setenv("SHOP_MODE", "test")
				tb.Cleanup(func() {
					if now, _ := os.Getwd(); now != dir || os.Getenv("SHOP_MODE") != "test" {
						tb.Errorf("the cleanup runs in %s, with the mode %q", now, os.Getenv("SHOP_MODE"))
					}
				})
			})
		}
	})
}
