package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/runner"
)

// nodeCommand runs one agent.
func nodeCommand() *command.Command {
	return &command.Command{
		Name:  "node",
		Usage: "run one agent of an algorithm on a real network",
		Description: `Runs the same agent code that explore checks, until it is interrupted or terminated; it then finishes and commits its step. Persistent state is on disk before any message that depends on it leaves the node.

By default a node listens on this machine only. Without TLS, whoever reaches a port can speak as any peer or client: --tls-cert, --tls-key and --tls-ca protect the first port, and --tls-client-ca the second.

Exit status:

  0  the node was stopped
  1  the agent's code misbehaves: the output shows its state and message, and the
     trace has the steps before
  2  bad usage, an unusable folder or certificate, data that cannot be migrated,
     a disk error, or lost data that a peer has noticed
  3  the agent has halted`,
		Details: `Peers connect to --listen, clients send HTTP requests to --clients: GET /status, POST /propose {"value": V}, POST /input {"action": NAME}, POST /put {"key": K, "value": V}, GET /get?key=K, GET /healthz, GET /readyz, GET /metrics.

The flags under "The links" disturb the node's own messages, for experiments.

--config names a file of JSON with flags by their names, such as {"algo": "mark7", "id": 1, "peer": ["2=10.0.0.2:7000"]}. The command line takes precedence.`,
		Flags:  slices.Concat(flags.System(), command.Without(flags.Faults(), "faults", "timers-last"), flags.Node(), flags.Links()),
		Common: []string{"algo", "agents", "id", "listen", "clients", "peer", "data", "trace", "config"},
		Action: node,
	}
}

func node(c *command.Call) error {
	config, lifeline := flags.ReadNode(c)
	if c.Err() != nil {
		return c.Err()
	}
	// If the reader of the log has died, the next line would kill the node before it has completed its trace.
	signal.Ignore(syscall.SIGPIPE)
	config.Log = func(line string) { c.Logf("%s", line) }
	ctx, cancel := context.WithCancel(c.Context)
	defer cancel()
	if lifeline != nil {
		go func() {
			defer cancel()
			_, _ = io.Copy(io.Discard, lifeline) // returns when it is closed
		}()
	}
	defer runtime.KeepAlive(ballast())
	n, err := runner.Start(config)
	if err != nil {
		return agentEnded(c, err)
	}
	config.Log(fmt.Sprintf("listen at %s", config.Listener.Addr()))
	if config.Clients != nil {
		config.Log(fmt.Sprintf("clients at %s", config.Clients.Addr()))
	}
	select {
	case <-ctx.Done():
		n.Stop()
	case <-n.Ended():
	}
	return agentEnded(c, n.Wait())
}

// ballast returns memory that is never touched, but makes the garbage collector wait longer. With a small heap, it
// would otherwise run after every few requests. There is none if the user has tuned the collector.
func ballast() []byte {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return nil
	}
	return make([]byte, 32<<20)
}

// agentEnded sets the exit status if the agent ended the node.
func agentEnded(c *command.Call, err error) error {
	if agent, ok := errors.AsType[*runner.AgentError](err); ok {
		c.Status = command.StatusViolated
		if agent.Halted {
			c.Status = command.StatusEnded
		}
	}
	return err
}
