package runner

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/roster"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// slowStorage is a storage whose Save blocks until the test permits it to return.
type slowStorage struct {
	Storage
	saving chan []byte // receives the record when Save starts
	let    chan error  // returns the result of Save
}

func (d *slowStorage) Save(record []byte) error {
	d.saving <- record
	if err := <-d.let; err != nil {
		return err
	}
	return d.Storage.Save(record)
}

// pipe is a transport to the test.
type pipe chan []byte

func (p pipe) Send(ctx context.Context, _ model.ID, packet []byte) error {
	select {
	case p <- packet:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// onSlowDisk returns a node with a slow disk, and the packets that it sends.
func onSlowDisk(t *testing.T, changes ...func(*Config)) (*shop, *slowStorage, pipe) {
	t.Helper()
	sent := make(pipe)
	s := openShop(t, func(c *Config) {
		c.Listener.Close()
		c.Listener, c.Transport = nil, sent
		for _, change := range changes {
			change(c)
		}
	})
	d := &slowStorage{s.store.Storage, make(chan []byte), make(chan error)}
	s.store.Storage = d
	s.serve()
	return s, d, sent
}

// Messages, answers and the status leave the node only after everything that they depend on is
// durable.
func TestNothingLeavesBeforeItIsDurable(t *testing.T) { synctest.Test(t, checkThatNothingLeaves) }

func checkThatNothingLeaves(t *testing.T) {
	s, d, sent := onSlowDisk(t, func(c *Config) { // a socket would stop the clock of the bubble
		c.Clients.Close()
		c.Clients = nil
	})
	answers := make(chan string, 3)
	var all sync.WaitGroup
	for _, ask := range []struct {
		method, path string
		body         any
	}{
		{"POST", "/input", map[string]any{"action": "drop in"}},
		{"POST", "/put", map[string]any{"client": 1, "number": 2, "key": "k", "value": "v"}},
		{"GET", "/status", nil},
	} {
		first := ask.path == "/input"
		all.Go(func() {
			body, _ := json.Marshal(ask.body)
			answer := httptest.NewRecorder()
			s.api.Routes().ServeHTTP(answer, httptest.NewRequest(ask.method, ask.path, bytes.NewReader(body)))
			answers <- fmt.Sprint(ask.path, " ", answer.Code)
		})
		if first {
			<-d.saving
		}
	}
	select {
	case a := <-answers:
		t.Errorf("%s, before it is durable", a)
	case packet := <-sent:
		t.Errorf("before it is durable, another agent is sent %q", packet)
	case <-time.After(50 * time.Millisecond): // it ends only when all goroutines wait
	}
	released := make(chan struct{})
	go func() {
		d.let <- nil
		for {
			select {
			case <-d.saving:
				d.let <- nil
			case <-released:
				return
			}
		}
	}()
	<-sent
	all.Wait()
	for range 3 {
		if a := <-answers; !strings.HasSuffix(a, " 200") {
			t.Error(a)
		}
	}
	s.Stop()
	if err := s.Wait(); err != nil {
		t.Error(err)
	}
	close(released)
	s.judged()
}

// If the disk fails, the node ends, and sends nothing.
func TestADiskThatFailsOnce(t *testing.T) {
	s, d, sent := onSlowDisk(t)
	answer := make(chan int, 1)
	go func() { answer <- s.dropIn() }()
	<-d.saving
	d.let <- errors.New("the disk is on fire")
	if err := s.Wait(); err == nil || !strings.Contains(err.Error(), "the disk is on fire") {
		t.Errorf("the node ends with %v", err)
	}
	if status := <-answer; status == 200 {
		t.Error("the client was told that it is done")
	}
	select {
	case packet := <-sent:
		t.Errorf("another agent is sent %q", packet)
	case record := <-d.saving:
		t.Errorf("%q is saved after an error", record)
	default:
	}
	if r := s.judged(); r.Undone == 0 {
		t.Error("no step is undone")
	}
}

// The same with the real storage, whose file fails.
func TestAFileThatFails(t *testing.T) {
	err := failing(t, func(f *os.File) { f.Close() })
	if !errors.Is(err, os.ErrClosed) {
		t.Errorf("what failed is %v", err)
	}
}

// failing runs a node with the real storage, breaks its file, and returns the error of the node. It
// checks that this is one line, that the node does not try again, and that durable data remains.
func failing(t *testing.T, spoil func(*os.File)) error {
	t.Helper()
	s := openShop(t, nil)
	file := s.store.File()
	name := file.Name()
	s.serve()
	const sound = 8 // enough for all pages that the file needs
	for range sound {
		if status := s.dropIn(); status != 200 {
			t.Fatalf("on a sound disk a coin is answered by %d", status)
		}
	}
	spoil(file)
	if status := s.dropIn(); status == 200 {
		t.Error("on a broken disk a coin is answered by 200")
	}
	why := s.Wait()
	if why == nil || !strings.HasPrefix(why.Error(), "cannot write "+name+": ") || strings.Contains(why.Error(), "\n") {
		t.Errorf("the node ends with %v", why)
	}
	c := s.c
	c.Listener, c.Clients = nil, nil
	again := &Node{c: c, machine: s.machine, node: s.node}
	again.roster = roster.New(&again.c.System, c.members(), again.c.Self)
	again.openLinks(wire.Dialect{})
	r, found, err := again.openStorage()
	if err != nil {
		t.Fatal(err)
	}
	defer again.store.Close()
	if !found || !strings.Contains(s.machine.FormatState(1, r.Kept), fmt.Sprintf("Total: %d,", sound)) {
		t.Errorf("afterwards the disk has %+v", r)
	}
	return why
}
