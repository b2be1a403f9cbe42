package sim_test

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// greet is the code under test: an ordinary server.
func greet() {
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		panic(err)
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			panic(err)
		}
		_, _ = io.WriteString(conn, "hello") // the client can be gone
		conn.Close()
	}
}

func testGreeting(t *testing.T) {
	sim.Check(t, sim.Options{Executions: 100}, func(w *sim.World) {
		w.Node(func(*sim.Node) { go greet() })
		w.Eventually("the server answers after all faults", func() error {
			conn, err := net.DialTimeout("tcp", "node1:7000", time.Second)
			if err != nil {
				return err
			}
			defer conn.Close()
			_, err = io.ReadFull(conn, make([]byte, len("hello")))
			return err
		})
	})
}

// In your own package, call the function TestGreeting, and run it with caulk check.
func Example() { _ = testGreeting }
