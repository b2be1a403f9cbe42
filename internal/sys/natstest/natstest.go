// Package natstest runs the program nats-server on loopback, for long tests.
package natstest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/longtest"
)

// Server is a running server.
type Server struct {
	Address string // for clients, as 127.0.0.1:PORT

	// These URLs are there if the configuration asks for them.
	Cluster, WebSocket []string

	// Stop kills the server, and waits for its end. The end of the test does so, too.
	Stop func()
}

// Start starts a server on a free port, with the text of a configuration file, which can be empty, and further flags.
// It skips a quick test, unless that has the race detector and the program. A long test fails without the program.
func Start(t testing.TB, config string, flags ...string) Server {
	t.Helper()
	program := find(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "nats.conf")
	if err := os.WriteFile(file, []byte("host: 127.0.0.1\nport: -1\n"+config+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, kill := context.WithCancel(context.Background())
	c := exec.CommandContext(ctx, program, append([]string{"--config", file, "--ports_file_dir", dir}, flags...)...)
	var log strings.Builder
	c.Stderr = &log
	if err := c.Start(); err != nil {
		kill()
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		_ = c.Wait() // it is killed
		close(ended)
	}()
	stop := func() {
		kill()
		<-ended
	}
	t.Cleanup(stop)
	defer time.AfterFunc(time.Minute, kill).Stop()

	// The server writes this file when it listens on all its ports.
	portsFile := filepath.Join(dir, fmt.Sprintf("%s_%d.ports", filepath.Base(program), c.Process.Pid))
	for {
		var ports struct{ NATS, Cluster, WebSocket []string }
		text, err := os.ReadFile(portsFile)
		if err == nil && json.Unmarshal(text, &ports) == nil {
			_, address, _ := strings.Cut(ports.NATS[0], "://")
			return Server{address, ports.Cluster, ports.WebSocket, stop}
		}
		select {
		case <-ended:
			t.Fatalf("nats-server does not start:\n%s", &log)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

func find(t testing.TB) string {
	t.Helper()
	longtest.RequireOrRace(t)
	for _, name := range []string{"nats-server", "/usr/sbin/nats-server"} { // on Debian, only root has that folder in PATH
		if program, err := exec.LookPath(name); err == nil {
			return program
		}
	}
	longtest.Require(t)
	t.Fatal("this test needs the program nats-server, which .ci/install installs")
	return ""
}
