package group_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/group"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/natstest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

const (
	serverVariable = "CAULK_TEST_SERVER"
	fateVariable   = "CAULK_TEST_FATE" // how the process fails, and how long after the start of its search
	secret         = "secret"
)

// TestMain joins a search if a test has started this process for that.
func TestMain(m *testing.M) {
	server := os.Getenv(serverVariable)
	if server == "" {
		os.Exit(m.Run())
	}
	err := group.Join(context.Background(), group.Options{Server: server, Secret: secret}, func(s trace.Setting) (model.System, error) {
		scheduleFailure(os.Getenv(fateVariable))
		return system(s)
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func scheduleFailure(fate string) {
	kind, delay, ok := strings.Cut(fate, " ")
	if !ok {
		return
	}
	after, err := time.ParseDuration(delay)
	if err != nil {
		panic(err)
	}
	time.AfterFunc(after, func() {
		if kind == "exit" {
			os.Exit(9)
		}
		self, err := os.FindProcess(os.Getpid())
		if err != nil {
			panic(err)
		}
		_ = self.Signal(sigstop)
	})
}

// sigstop suspends a process on Linux.
const sigstop = syscall.Signal(19)

func system(s trace.Setting) (model.System, error) {
	i := slices.IndexFunc(algos.All(), func(a model.Algorithm) bool { return a.Name == s.Algo })
	return s.System(&algos.All()[i])
}

// explore explores a system with several processes, of which the first that is started has a fate. It
// replaces each process that is lost.
func explore(t *testing.T, members int, fate string, sys model.System, o explorer.Options) (*explorer.Report, error) {
	t.Helper()
	server := natstest.Start(t, "").Address
	var running sync.WaitGroup
	defer running.Wait()
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	var h *group.Host
	start := func() {
		c := exec.CommandContext(ctx, os.Args[0])
		c.Env = append(os.Environ(), serverVariable+"="+server, fateVariable+"="+fate)
		c.Stderr = os.Stderr
		fate = ""
		running.Go(func() {
			if c.Run() != nil {
				h.Hurry() // only TestProcessHangs takes the full time to notice a loss
			}
		})
	}
	h, err := group.Listen(members, group.Options{Server: server, Secret: secret, Log: func(text string) {
		t.Log(text)
		if strings.Contains(text, "the search continues") {
			start()
		}
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	for range members - 1 {
		start()
	}
	return h.Explore(t.Context(), sys, o)
}

// example returns a system with 8,832 states, and in a long test one with 301,099.
func example(t *testing.T) model.System {
	t.Helper()
	setting := trace.Setting{Algo: "twophase", Params: map[string]int{"managers": 5}}
	if longtest.Enabled() {
		setting = trace.Setting{Algo: "paxosregister", Params: map[string]int{"clients": 2}}
	}
	sys, err := system(setting)
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

// compare compares two reports, except for the costs.
func compare(t *testing.T, want, got *explorer.Report) {
	t.Helper()
	text := func(r explorer.Report) string {
		r.Seconds, r.StatesPerSecond, r.Workers, r.PeakMemoryBytes, r.BytesPerState = 0, 0, 0, 0, 0
		b, err := json.MarshalIndent(r, "", " ")
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	if diff := cmp.Diff(text(*want), text(*got)); diff != "" {
		t.Errorf("(-one process +several):\n%s", diff)
	}
}

// Several processes give the same report as one, also if one of them ends at any time.
func TestProcessEnds(t *testing.T) {
	longtest.Require(t)
	sys := example(t)
	for i := range longtest.Scale(1, 8) {
		o := explorer.Options{NoReduction: i%2 == 0, CheckpointEvery: time.Millisecond}
		want, err := explorer.Explore(t.Context(), sys, o)
		if err != nil {
			t.Fatal(err)
		}
		fate := fmt.Sprintf("exit %dms", rand.IntN(min(longtest.Scale(400, 2500), 2500)))
		got, err := explore(t, 3, fate, sys, o)
		if err != nil {
			t.Fatalf("%s: %s", fate, err)
		}
		compare(t, want, got)
	}
}

// Searches with different secrets on one server do not affect each other, and all processes end with
// the search, also one that was not needed.
func TestSearchesWithTwoSecrets(t *testing.T) {
	url := natstest.Start(t, "").Address
	sys := example(t)
	want, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, secret := range []string{secret, "another search"} {
		t.Run(secret, func(t *testing.T) {
			t.Parallel()
			exploreOver(t, sys, want, group.Options{Server: url, Secret: secret, Log: func(text string) { t.Log(text) }})
		})
	}
}

// exploreOver explores a system with three processes over a server, to which a fourth one is connected.
func exploreOver(t *testing.T, sys model.System, want *explorer.Report, o group.Options) {
	h, err := group.Listen(3, o)
	if err != nil {
		t.Fatal(err)
	}
	joined := make(chan error, 3)
	for range cap(joined) {
		go func() { joined <- group.Join(t.Context(), o, system) }()
	}
	got, err := h.Explore(t.Context(), sys, explorer.Options{})
	h.Close()
	if err != nil {
		t.Fatal(err)
	}
	compare(t, want, got)
	for range cap(joined) {
		if err := <-joined; err != nil {
			t.Error(err)
		}
	}
}

// If a connection breaks in the middle of an exchange, the search continues.
func TestLostConnection(t *testing.T) {
	longtest.Require(t)
	server := natstest.Start(t, "").Address
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	go func() {
		for limit := int64(100_000); ; limit = math.MaxInt64 { // only the first connection breaks
			client, err := proxy.Accept()
			if err != nil {
				return
			}
			go forward(client, server, limit)
		}
	}()
	sys := example(t)
	want, err := explorer.Explore(t.Context(), sys, explorer.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var continued atomic.Bool
	exploreOver(t, sys, want, group.Options{Server: proxy.Addr().String(), Secret: secret, Log: func(text string) {
		t.Log(text)
		continued.CompareAndSwap(false, strings.Contains(text, "the search continues"))
	}})
	if !continued.Load() {
		t.Error("the search has not noticed the loss")
	}
}

// forward connects a client to a server. After a number of bytes, it swallows the next message with
// data of an exchange, and ends the connection. A break at any byte would not do: if it loses only
// an acknowledgement, a later one makes up for that, and there is nothing to notice.
func forward(client net.Conn, address string, limit int64) {
	const largestControlMessage = 500
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go io.Copy(client, server)
	commands := bufio.NewReader(client)
	for {
		command, err := readCommand(commands)
		isLost := limit <= 0 && len(command) > largestControlMessage
		if err != nil || isLost {
			return
		}
		if _, err := server.Write(command); err != nil {
			return
		}
		limit -= int64(len(command))
	}
}

// readCommand returns the next command of a NATS client, with its payload.
func readCommand(r *bufio.Reader) ([]byte, error) {
	line, err := r.ReadString('\n')
	if err != nil || !strings.HasPrefix(line, "PUB ") {
		return []byte(line), err
	}
	words := strings.Fields(line)
	size, err := strconv.Atoi(words[len(words)-1])
	if err != nil {
		return nil, err
	}
	payload := make([]byte, size+len("\r\n"))
	_, err = io.ReadFull(r, payload)
	return append([]byte(line), payload...), err
}

// An error of user code in one process ends the search, and is not retried.
func TestFailure(t *testing.T) {
	longtest.RequireOrRace(t)
	_, err := explore(t, 2, "", example(t), explorer.Options{Properties: []string{"nothing"}})
	if err == nil || !strings.Contains(err.Error(), `there is no property "nothing"`) {
		t.Errorf("the error is %v", err)
	}
}

// A search that waits for other processes can be interrupted.
func TestInterruptedWait(t *testing.T) {
	h, err := group.Listen(2, group.Options{Server: natstest.Start(t, "").Address, Secret: secret})
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := h.Explore(ctx, example(t), explorer.Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}

// The report shows the limit on the memory of each process.
func TestMemoryLimit(t *testing.T) {
	longtest.RequireOrRace(t)
	const limit = 1_000_000
	r, err := explore(t, 2, "", example(t), explorer.Options{MaxMemory: limit})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Bounds) != 1 || r.Bounds[0].Name != "memory" || r.Bounds[0].Limit != int64(limit) {
		t.Errorf("the bounds are %v", r.Bounds)
	}
}

// One process can resume a search of several.
func TestResume(t *testing.T) {
	longtest.RequireOrRace(t)
	sys := example(t)
	want, err := explorer.Explore(t.Context(), sys, explorer.Options{NoReduction: true})
	if err != nil {
		t.Fatal(err)
	}
	o := explorer.Options{NoReduction: true, Checkpoint: filepath.Join(t.TempDir(), "search"), MaxStates: want.States / 3}
	first, err := explore(t, 2, "", sys, o)
	if err != nil {
		t.Fatal(err)
	}
	if len(first.Bounds) != 1 || first.Bounds[0].Name != "states" || first.States < o.MaxStates || first.States >= want.States {
		t.Errorf("the search ended after %d states: %v", first.States, first.Bounds)
	}
	got, err := explorer.Explore(t.Context(), sys, explorer.Options{NoReduction: true, Resume: o.Checkpoint})
	if err != nil {
		t.Fatal(err)
	}
	compare(t, want, got)
}

// A process that does not answer is replaced.
func TestProcessHangs(t *testing.T) {
	longtest.Require(t)
	if runtime.GOOS != "linux" {
		t.Skip("it needs SIGSTOP")
	}
	sys := example(t)
	o := explorer.Options{CheckpointEvery: time.Millisecond}
	want, err := explorer.Explore(t.Context(), sys, o)
	if err != nil {
		t.Fatal(err)
	}
	got, err := explore(t, 2, "stop 500ms", sys, o)
	if err != nil {
		t.Fatal(err)
	}
	compare(t, want, got)
}
