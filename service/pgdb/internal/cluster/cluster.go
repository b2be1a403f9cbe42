// Package cluster runs a private PostgreSQL server, and talks to it.
//
// The server has a new temporary folder, and listens only on a Unix socket in it. Both are removed when
// this program ends, however it ends.
package cluster

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// User is the name of the superuser.
const User = "postgres"

// Cluster is a running server.
type Cluster struct {
	folder   string
	lifeline io.WriteCloser // the supervisor's standard input
	created  signal         // its standard output
	ended    chan struct{}
	output   bytes.Buffer // of the supervisor; can be read after it has ended
}

// signal is a writer that tells a receiver of its first write. It needs a buffer.
type signal chan struct{}

func (s signal) Write(b []byte) (int, error) {
	select {
	case s <- struct{}{}:
	default:
	}
	return len(b), nil
}

// startLimit is the longest wait for initdb, and for the server.
const startLimit = 2 * time.Minute

// initdbFlags ask for segments of the log with 1 MB instead of 16, because the first is a part of the cache.
const initdbFlags = "-U " + User + " -A trust -N -E UTF8 --locale=C --wal-segsize=1"

// ctypes are the locales for classes of characters, in the order in which initdb tries them. In the last, which every system has,
// only ASCII has letters. Text is always sorted as in C, because other orders differ between systems.
const ctypes = "C.UTF-8 en_US.UTF-8 C"

// supervisor is a shell script with the arguments: folder of programs, folder of the cluster, settings. It removes the cluster
// when its input ends, which the kernel sees to even if this program is killed. The lines of the input are:
//
//   - "initdb", unless the data come from the cache. The script prints a line when they are complete.
//   - "start", which runs the server.
//   - The backends, because one that is stopped would delay the shutdown.
//
// PostgreSQL interprets commas, quotes and more in a path, so it gets relative ones; that of the socket starts in data. But if the
// folder has a plain name, the socket's path is absolute, because tests find the server with SHOW unix_socket_directories.
const supervisor = `
trap '' PIPE
bin=$1 folder=$2 order=
shift 2
cd "$folder" && read -r order
create() {
	for ctype in ` + ctypes + `; do
		said=$("$bin/initdb" -D data ` + initdbFlags + ` --lc-ctype=$ctype 2>&1 >/dev/null) && return
	done
	echo "$said" >&2
	return 1
}
if [ "$order" = initdb ] && create; then
	echo
	read -r order
fi
if [ "$order" = start ]; then
	case $folder in
	[!/]* | *[!A-Za-z0-9/._-]*) socket=.. ;;
	*) socket=$folder ;;
	esac
	("$bin/postgres" -D data -k "$socket" "$@" & echo $! >pid; wait; : >ended) </dev/null >log 2>&1 &
	backends=
	while read -r pid; do backends="$backends $pid"; done
	until [ -s pid ]; do sleep 1; done
	[ -e ended ] || kill -QUIT $(cat pid)
	kill -CONT $backends 2>/dev/null
	wait
	cat log >&2
fi
cd /
rm -rf "$folder"
`

// Start creates a cluster, and starts its server with settings of the form name=value.
func Start(settings ...string) (*Cluster, error) {
	if errPlatform != nil {
		return nil, errPlatform
	}
	bin, err := find(installations)
	if err != nil {
		return nil, err
	}
	// The cache only saves time. Whatever goes wrong with it, initdb runs.
	cache, err := openCache(bin)
	if err != nil {
		return start(bin, settings, (*Cluster).initdb)
	}
	if isFresh(cache.file) {
		c, err := start(bin, settings, func(c *Cluster) bool { return cache.unpack(c.folder) == nil })
		if err == nil {
			return c, nil
		}
	}
	return start(bin, settings, func(c *Cluster) bool {
		created := c.initdb()
		if created {
			cache.store(c.folder)
		}
		return created
	})
}

// start starts a cluster, if createData succeeds.
func start(bin string, settings []string, createData func(*Cluster) bool) (*Cluster, error) {
	c := &Cluster{created: make(signal, 1), ended: make(chan struct{})}
	if err := c.supervise(bin, settings); err != nil {
		return nil, fmt.Errorf("cannot start PostgreSQL: %w", err)
	}
	if !createData(c) || !c.runServer() {
		c.Stop()
		return nil, fmt.Errorf("PostgreSQL in %s does not start%s: %s", bin, asWhom(), strings.Join(strings.Fields(c.output.String()), " "))
	}
	return c, nil
}

// initdb creates the data, and reports whether that has succeeded.
func (c *Cluster) initdb() bool {
	fmt.Fprintln(c.lifeline, "initdb")
	select {
	case <-c.created:
		return true
	case <-c.ended:
		return false
	case <-time.After(startLimit):
		return false
	}
}

func (c *Cluster) supervise(bin string, settings []string) (err error) {
	c.folder, err = os.MkdirTemp(tempDir(), "caulk-pg")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			os.Remove(c.folder)
		}
	}()
	args := []string{"-c", supervisor, "caulk-pg", bin, c.folder, "-c", "listen_addresses=", "-p", "5432"}
	for _, s := range settings {
		args = append(args, "-c", s)
	}
	cmd := exec.Command("/bin/sh", args...)
	cmd.Dir = "/"
	cmd.Stdout = c.created
	cmd.Stderr = &c.output
	cmd.Env = []string{"LC_ALL=C", "TZ=UTC"}
	for _, v := range os.Environ() {
		if strings.HasPrefix(v, "PATH=") || strings.Contains(v, "LD_LIBRARY_PATH=") { // PGDATA and the like must have no effect
			cmd.Env = append(cmd.Env, v)
		}
	}
	if err := detach(cmd, c.folder); err != nil {
		return err
	}
	c.lifeline, err = cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() {
		cmd.Wait()
		close(c.ended)
	}()
	return nil
}

// runServer reports whether the server comes to accept connections.
func (c *Cluster) runServer() bool {
	fmt.Fprintln(c.lifeline, "start")
	timeout := time.After(startLimit)
	for {
		if conn, err := c.Connect("postgres"); err == nil {
			conn.Close()
			return true
		}
		if _, err := os.Stat(filepath.Join(c.folder, "ended")); err == nil {
			return false
		}
		select {
		case <-c.ended:
			return false
		case <-timeout:
			return false
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// Stop ends the server, and waits until its folder is removed.
func (c *Cluster) Stop() {
	c.lifeline.Close()
	<-c.ended
}
