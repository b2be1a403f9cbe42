package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/group"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

const processesCategory = "Several processes"

// Environment variables for the processes that explore --processes starts.
const (
	secretVariable = "CAULK_SECRET"
	childVariable  = "CAULK_CHILD"
)

// processFlags returns the flags of a search in several processes.
func processFlags() []command.Flag {
	return append([]command.Flag{
		{Name: "processes", Category: processesCategory, Value: "N", Doc: "search with this number of processes on this machine"},
		{Name: "machines", Category: processesCategory, Value: "N", Doc: "search with this number of machines; run join on the others"},
		{Name: "listen", Category: processesCategory, Value: "HOST:PORT", Doc: "where the other machines join (default: port 4222 of every address)"},
	}, connectionFlags()...)
}

// connectionFlags returns the flags that the host and the processes that join must agree on.
func connectionFlags() []command.Flag {
	return []command.Flag{
		{Name: "secret", Category: processesCategory, EnvVars: []string{secretVariable}, Value: "TEXT", Doc: "that all machines must know; also from $" + secretVariable + ". By default, explore makes a random one and shows it"},
		{Name: "nats", Category: processesCategory, Value: "URL", Doc: "of an existing NATS cluster (default: each process has a NATS server of its own)"},
		{Name: "nats-creds", Category: processesCategory, Value: "FILE", Doc: "with NATS credentials"},
	}
}

// joinCommand takes part in a search of several machines.
func joinCommand() *command.Command {
	return &command.Command{
		Name:      "join",
		Usage:     "take part in a search of several machines",
		ArgsUsage: "[HOST:PORT]",
		Description: `Helps with a search that explore --machines has started on another machine: it stores and explores a part of the states. explore shows the address and the secret. The order does not matter: join waits until the search starts. All machines must run the same program file.

Each machine connects to all others, at any port, and only accepts those that know the secret. The connections are not encrypted: use a private network, or --nats with TLS.

Exit status:

  0  the search has ended; explore prints the report
  2  bad usage, or the first machine has not answered for ten minutes
  3  interrupted; the search waits until another machine joins`,
		Flags:  connectionFlags(),
		Action: join,
	}
}

func join(c *command.Call) error {
	address := c.Arg()
	switch {
	case address == "" && !c.IsSet("nats"):
		return command.Usagef("join: the address of the first machine is missing")
	case address != "" && c.IsSet("nats"):
		return command.Usagef("join %s: with --nats, there is no address", printable.URLs(address))
	case c.String("secret") == "":
		return command.Usagef("--secret is missing: the first machine shows it")
	}
	if _, _, err := net.SplitHostPort(address); address != "" && err != nil {
		return command.Usagef("join %s: the port is missing: use HOST:PORT", printable.URLs(address))
	}
	ctx := c.Context
	if os.Getenv(childVariable) != "" {
		ctx = context.WithoutCancel(ctx) // the host handles the interrupt
	}
	err := group.Join(ctx, address, groupOptions(c), c.System)
	if ctx.Err() != nil {
		c.Status = command.StatusEnded
		return nil
	}
	return err
}

func groupOptions(c *command.Call) group.Options {
	return group.Options{
		Server: c.String("nats"), Credentials: c.String("nats-creds"), Secret: c.String("secret"),
		Log: func(text string) { c.Logf("%s", printable.Line(text)) },
	}
}

// exploreTogether explores a system with several processes or machines.
func exploreTogether(c *command.Call, sys *model.System, o explorer.Options, processes, machines int) (*explorer.Report, error) {
	options := groupOptions(c)
	listen := c.String("listen")
	switch {
	case processes > 0 && machines > 0:
		return nil, command.Usagef("--processes and --machines: each machine runs one process, so use one of them")
	case processes > 0 && (listen != "" || options.Server != ""):
		return nil, command.Usagef("--processes runs on this machine only: use --machines with --listen and --nats")
	case processes > 0:
		listen = "127.0.0.1:0"
	case listen == "":
		listen = ":4222"
	}
	if options.Secret == "" {
		options.Secret = group.NewSecret()
	}
	host, err := group.Listen(listen, max(processes, machines), options)
	if err != nil && options.Server == "" {
		err = fmt.Errorf("cannot listen at %s: %w", listen, err)
	}
	if err != nil {
		return nil, err
	}
	defer host.Close()
	if processes > 0 {
		self, err := os.Executable()
		if err != nil {
			return nil, err
		}
		host.Start(func(address string) *exec.Cmd {
			child := exec.Command(self, "join", address)
			child.Env = append(slices.Clip(os.Environ()), secretVariable+"="+options.Secret, childVariable+"=1")
			if f, ok := c.Stderr.(*os.File); ok {
				child.Stderr = f
			}
			return child
		})
	} else if machines > 1 {
		c.Logf("waiting for %s; run this on each:\n\n  %s\n", printable.Plural(int64(machines-1), "other machine"), joinLine(c, listen, host, options))
	}
	return host.Explore(c.Context, *sys, o)
}

// joinLine returns the command line for the other machines.
func joinLine(c *command.Call, listen string, host *group.Host, o group.Options) string {
	flags := []string{"--secret", o.Secret}
	if o.Secret == os.Getenv(secretVariable) { // logs must not contain it
		flags = nil
	}
	if o.Server != "" {
		flags = append(flags, "--nats", printable.URLs(o.Server))
		if o.Credentials != "" {
			flags = append(flags, "--nats-creds", o.Credentials)
		}
		return c.Shell("join", flags...)
	}
	name, _, _ := net.SplitHostPort(listen)
	if ip := net.ParseIP(name); name == "" || ip != nil && ip.IsUnspecified() {
		var err error
		if name, err = os.Hostname(); err != nil {
			name = "HOST"
		}
	}
	return c.Shell("join", append(flags, net.JoinHostPort(name, host.Port()))...)
}
