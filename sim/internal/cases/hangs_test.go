package cases

import (
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

func readTwice(m *sync.RWMutex) {
	m.RLock()
	defer m.RUnlock()
	m.RLock()
	defer m.RUnlock()
}

// rereads adds a node that often read-locks a mutex twice. Only once does that mutex have writers.
func rereads(w *sim.World) {
	servers := sim.Start(w, 1, func(*sim.Node) (*sync.RWMutex, error) {
		var written, constant sync.RWMutex
		go func() {
			for turn := range 30 {
				time.Sleep(20 * time.Millisecond)
				readTwice(&constant)
				if turn == 17 {
					readTwice(&written)
				}
			}
		}()
		return &written, nil
	})
	write := func(_ *sim.Node, m *sync.RWMutex) error {
		m.Lock()
		defer m.Unlock()
		return nil
	}
	servers.Action("write", 6, func(n *sim.Node, m *sync.RWMutex, _ int) { write(n, m) })
	w.Eventually("writes return", func() error { return servers.Each(write) })
}

func TestANestedReadLockIsStalledUntilAWriterWaits(t *testing.T) {
	violates(t, only(sim.Stalls, 10), "writes return", rereads, "shrunk to 2",
		"between two read locks of a mutex until a writer waits", "a reader, the waiting goroutine itself")
	contains(t, passes(t, only(0, 10), rereads).Text, "warning: a goroutine read-locks a mutex at hangs_test.go:16 and again at hangs_test.go:18")
}

// Another mutex keeps the writer out, so the stall must end without one.
func TestTheStallOfAReadLockOnlyDelays(t *testing.T) {
	r := passes(t, only(sim.Stalls, 30), alone(func(*sim.World) {
		var outer sync.Mutex
		var m sync.RWMutex
		go func() {
			time.Sleep(100 * time.Millisecond)
			outer.Lock()
			defer outer.Unlock()
			m.Lock()
			defer m.Unlock()
		}()
		outer.Lock()
		defer outer.Unlock()
		m.RLock()
		defer m.RUnlock()
		m.RLock()
		defer m.RUnlock()
	}))
	contains(t, r.Text, "warning: a goroutine read-locks")
	if r.Executions != 30 {
		t.Errorf("the report has %d executions, want those of the options", r.Executions)
	}
}

// echoesLate returns a client that writes so many bytes to an echo server before it reads any.
func echoesLate(size int) func(*sim.World) {
	return func(w *sim.World) {
		isDone := false
		w.Node(func(*sim.Node) {
			serve(func(c net.Conn) { io.Copy(struct{ io.Writer }{c}, struct{ io.Reader }{c}) })
		})
		w.Node(func(*sim.Node) {
			go func() {
				c := dial()
				c.Write(make([]byte, size))
				io.ReadFull(c, make([]byte, size))
				isDone = true
			}()
		})
		w.Eventually("it is answered", func() error {
			if !isDone {
				return errors.New("not yet")
			}
			return nil
		})
	}
}

func TestSmallBuffers(t *testing.T) {
	const gap = "not checked: full socket buffers, because no write has ever blocked ("
	o := only(0, 20)
	contains(t, passes(t, o, echoesLate(100<<10)).Text, gap+"add sim.SmallBuffers")
	if text := passes(t, o, echoesLate(300<<10)).Text; strings.Contains(text, gap) {
		t.Errorf("a write has blocked:\n%s", text)
	}
	o.With = sim.SmallBuffers
	contains(t, passes(t, o, echoesLate(100)).Text, gap+"send more")
	r := violates(t, o, "it is answered", echoesLate(100<<10), "gives all sockets small buffers")
	if n := strings.Count(r.Text, "at a write to a full buffer"); n != 2 {
		t.Errorf("the story has %d blocked writes, want one for each node", n)
	}
}

func TestAHangShowsWhereGoroutinesWait(t *testing.T) {
	setup := func(w *sim.World) {
		w.Node(func(*sim.Node) {
			serve(nil)
			go time.Sleep(time.Second)
			for range 2 {
				go func() { <-make(chan int) }()
			}
			go func() { make(chan int) <- 1 }()
			go func() {
				for range time.Tick(time.Second) {
				}
			}()
		})
		w.Eventually("it answers", func() error { return errors.New("timeout") })
	}
	r := violates(t, only(0, 1), "it answers", setup, "at a send, within", "2 goroutines have waited up to",
		"has goroutines that wait at hangs_test.go:")
	if strings.Contains(r.Text, "Accept") || strings.Index(r.Text, "a send") > strings.Index(r.Text, "a receive") {
		t.Error("the story has an accept, or the receives before the send")
	}
}
