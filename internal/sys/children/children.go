// Package children lets a search run its own program again, so that user code can use several cores
// although it is not safe for concurrent calls. A child reads requests from its standard input, and
// writes each answer as a marked line among whatever else it prints.
//
// Only the owner of a process can know that it may run again, and with which arguments. That is no option
// of a search, so a context carries it.
package children

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"time"
)

const (
	// variable has the name of the search for which a child was started.
	variable = "CAULK_CHILD_OF"

	// mark begins the line of an answer.
	mark = "caulk-child-answer "

	// grace is the time for a child's last answer and for its cleanups.
	grace = 3 * time.Second
)

// How the program has started. A test can change the working directory, and a program its arguments.
var (
	startFolder, _ = os.Getwd()
	startArgs      = slices.Clone(os.Args)
)

// OfProgram returns the arguments with which this program has started.
func OfProgram() []string { return slices.Clone(startArgs[min(1, len(startArgs)):]) }

type command struct {
	search string
	args   []string
}

type commandKey struct{}

// With returns the context of a search with a name. The program must get to the same search if it runs
// again with these arguments.
func With(ctx context.Context, search string, args []string) context.Context {
	return context.WithValue(ctx, commandKey{}, command{search, args})
}

// CanStart reports whether a search may start children. A child starts none, and nor does a program that has turned them off.
func CanStart(ctx context.Context) bool {
	_, has := ctx.Value(commandKey{}).(command)
	return has && !IsChild() && os.Getenv("CAULK_CHILDREN") != "off"
}

// Child is a running process. It ends when its parent does, because its input then ends.
type Child struct {
	cmd      *exec.Cmd
	requests io.WriteCloser
	output   io.ReadCloser
	lines    *bufio.Reader
}

// Start starts a child for a search that CanStart. Its Close must be called.
func Start(ctx context.Context) (*Child, error) {
	asked := ctx.Value(commandKey{}).(command)
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	c := &Child{cmd: exec.Command(program, asked.args...)}
	c.cmd.Dir = startFolder
	copy(c.cmd.Args[:1], startArgs)
	// With more threads, the collector of each child would take the cores of the others.
	c.cmd.Env = append(os.Environ(), variable+"="+asked.search, "GOMAXPROCS=1")
	c.cmd.Env = append(c.cmd.Env, "GORACE="+os.Getenv("GORACE")+" atexit_sleep_ms=0") // by default, that takes a second
	if c.requests, err = c.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if c.output, err = c.cmd.StdoutPipe(); err != nil {
		c.requests.Close()
		return nil, err
	}
	c.lines = bufio.NewReader(c.output)
	if err := c.cmd.Start(); err != nil {
		return nil, err
	}
	return c, nil
}

// Ask sends a request, and waits for the answer; both are JSON. If the context ends, the child gives its
// last answer early. After that, and after an error, only Close can be called.
func (c *Child) Ask(ctx context.Context, request, answer any) error {
	if err := json.NewEncoder(c.requests).Encode(request); err != nil {
		return fmt.Errorf("it has ended: %w", err)
	}
	defer context.AfterFunc(ctx, func() {
		c.requests.Close()
		time.AfterFunc(grace, func() { c.output.Close() })
	})()
	for {
		line, err := c.lines.ReadBytes('\n')
		if err != nil {
			return fmt.Errorf("it has ended without an answer: %w", err)
		}
		if text, isAnswer := bytes.CutPrefix(line, []byte(mark)); isAnswer {
			return json.Unmarshal(text, answer)
		}
	}
}

// Close ends the child, and waits for that.
func (c *Child) Close() {
	c.requests.Close()
	timer := time.AfterFunc(grace, func() {
		_ = c.cmd.Process.Kill() // an error means that it has ended
		c.output.Close()
	})
	defer timer.Stop()
	_, _ = io.Copy(io.Discard, c.lines) // a full pipe would block its cleanups
	_ = c.cmd.Wait()                    // its answers are all that counts
}
