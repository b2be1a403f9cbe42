//go:build unix

package cli

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/cluster"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/trace"
)

// process is a node that runs as its own process.
type process struct {
	command *exec.Cmd
	err     error // from the start
	killed  bool
	output  *logWriter
}

// nodeProcesses returns a function that starts a node by running this program with the
// node command. The flags for timers and links are those of the run command.
func nodeProcesses(c *command.Call) func(runner.Config) cluster.Process {
	same := c.Words(append(flags.Links(), flags.Timer(), flags.DisconnectAfter()))
	return func(config runner.Config) cluster.Process { return nodeProcess(c.Name, config, same) }
}

func nodeProcess(program string, c runner.Config, more []string) cluster.Process {
	q := &process{}
	self, err := os.Executable()
	if err != nil {
		return &process{err: err}
	}
	setting := trace.SettingOf(&c.System)
	maps.Copy(setting.Params, c.System.LocalParams()) // a node would take a missing one from Deployed
	args := append([]string{"node"}, setting.Flags()...)
	args = append(args, "--id", fmt.Sprint(c.Self), "--listen", "fd:3", "--clients", "fd:4", "--lifeline", "--data", c.Data, "--trace", c.Trace,
		"--incarnation", fmt.Sprint(c.Incarnation), "--epoch", fmt.Sprint(c.Faults.Epoch.UnixMicro()))
	for _, peer := range printable.Assignments(c.Peers) {
		args = append(args, "--peer", peer)
	}
	if t := c.TLS; t != (runner.TLS{}) {
		args = append(args, "--tls-cert", t.Cert, "--tls-key", t.Key, "--tls-ca", t.CA, "--tls-client-ca", t.ClientCA)
	}
	q.command = exec.Command(self, append(args, more...)...)
	q.command.Args[0] = program
	q.output = &logWriter{log: c.Log, prefix: program + ": "}
	q.command.Stderr = q.output
	q.command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // an interrupt reaches this process only, which stops the nodes
	for _, l := range []any{c.Listener, c.Clients} {
		f, err := l.(interface{ File() (*os.File, error) }).File()
		if err != nil {
			return &process{err: err}
		}
		defer f.Close()
		q.command.ExtraFiles = append(q.command.ExtraFiles, f)
	}
	c.Listener.Close()
	c.Clients.Close()
	if _, err := q.command.StdinPipe(); err != nil { // the lifeline: the death of this process closes it
		return &process{err: err}
	}
	q.err = q.command.Start()
	return q
}

// Stop terminates the node, even if it is suspended.
func (q *process) Stop() {
	q.signal(syscall.SIGTERM)
	q.Resume()
}

// Pause suspends the node.
func (q *process) Pause() { q.signal(syscall.SIGSTOP) }

// Resume continues a suspended node.
func (q *process) Resume() { q.signal(syscall.SIGCONT) }

// Kill kills the node.
func (q *process) Kill() {
	q.killed = true
	q.signal(syscall.SIGKILL)
}

func (q *process) signal(s syscall.Signal) {
	if q.err == nil {
		_ = q.command.Process.Signal(s) // an error means that the process has ended, which Wait reports
	}
}

// Wait waits until the node has ended.
func (q *process) Wait() error {
	if q.err != nil {
		return q.err
	}
	err := q.command.Wait()
	if agent := q.agentError(); agent != nil {
		return agent
	}
	if err != nil && !q.killed {
		return fmt.Errorf("its process ended: %w", err)
	}
	return nil
}

// agentError returns the error of the agent, from the exit status and the last line of the
// node command, or nil.
func (q *process) agentError() error {
	code := q.command.ProcessState.ExitCode()
	if code != command.StatusViolated && code != command.StatusEnded {
		return nil
	}
	e := &runner.AgentError{Halted: code == command.StatusEnded, Reason: q.output.last}
	n, err := fmt.Sscanf(e.Reason, "agent %d, incarnation %d, step %d: ", &e.Agent, &e.Incarnation, &e.Seq)
	if err != nil || n < 3 {
		return nil
	}
	_, e.Reason, _ = strings.Cut(e.Reason, ": ")
	return e
}

// logWriter logs the lines that a node writes, except for its addresses.
type logWriter struct {
	log    func(string)
	prefix string // of each line, which is removed
	rest   string // the beginning of the next line
	last   string // line
}

func (l *logWriter) Write(b []byte) (int, error) {
	all := strings.Split(l.rest+string(b), "\n")
	l.rest = all[len(all)-1]
	for _, line := range all[:len(all)-1] {
		line = strings.TrimPrefix(line, l.prefix)
		if !strings.HasPrefix(line, "listen at ") && !strings.HasPrefix(line, "clients at ") {
			l.last = printable.Line(line)
			l.log(l.last)
		}
	}
	return len(b), nil
}
