package cli

import (
	"errors"
	"os"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/group"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/knob"
	"github.com/caulk-go/caulk/model"
)

const (
	machinesCategory = "Several machines"
	secretVariable   = "CAULK_SECRET"
)

// machineFlags returns the flags of a search on several machines.
func machineFlags() []command.Flag {
	return append([]command.Flag{
		{Name: "machines", Category: machinesCategory, Value: "N", Doc: "search with this number of machines; needs --nats; run join on the others"},
	}, connectionFlags()...)
}

// connectionFlags returns the flags that the host and the processes that join must agree on.
func connectionFlags() []command.Flag {
	return []command.Flag{
		{Name: "nats", Category: machinesCategory, Value: "URL", Doc: "of the NATS server that connects the machines, such as tls://HOST:4222; or several URLs of one cluster, separated by commas"},
		{Name: "nats-ca", Category: machinesCategory, Value: "FILE", Doc: "use TLS, and trust the certificate authorities in this PEM file (default: those of the operating system)"},
		{Name: "nats-creds", Category: machinesCategory, Value: "FILE", Doc: "with NATS credentials"},
		{Name: "private-network", Category: machinesCategory, Doc: "allow connections without TLS outside loopback; whoever can read the network can then read the states, and a password in the URL"},
		{Name: "secret", Category: machinesCategory, EnvVars: []string{secretVariable}, Value: "TEXT", Doc: "that all machines must know; also from $" + secretVariable + ". By default, explore makes a random one and shows it"},
	}
}

// joinCommand takes part in a search of several machines.
func joinCommand() *command.Command {
	return &command.Command{
		Name:  "join",
		Usage: "take part in a search of several machines",
		Description: `Helps with a search that explore --machines has started on another machine: it stores and explores a part of the states. explore shows the flags for join. The order does not matter: join waits until the search starts. All machines must run the same program file.

Each machine connects only to the NATS server of --nats, which must be running. Outside loopback, that connection needs TLS, or --private-network. The secret signs the messages, and is never sent.

Exit status:

  0  the search has ended; explore prints the report
  2  bad usage, no connection to the server, or the first machine has not
     answered for ten minutes
  3  interrupted; the search waits until another machine joins`,
		Flags:  connectionFlags(),
		Action: join,
	}
}

func join(c *command.Call) error {
	options := groupOptions(c)
	switch {
	case options.Server == "":
		return command.Usagef("--nats URL is missing: the first machine shows it")
	case options.Secret == "":
		return command.Usagef("--secret is missing: the first machine shows it")
	}
	err := group.Join(c.Context, options, c.System)
	if c.Context.Err() != nil {
		c.Status = command.StatusEnded
		return nil
	}
	return withFlagNames(err)
}

func groupOptions(c *command.Call) group.Options {
	return group.Options{
		Server:         c.String("nats"),
		CA:             c.String("nats-ca"),
		Credentials:    c.String("nats-creds"),
		PrivateNetwork: c.Bool("private-network"),
		Secret:         c.String("secret"),
		Log:            func(text string) { c.Logf("%s", printable.Line(text)) },
	}
}

// withFlagNames returns an error that names flags, and not the fields of group.Options. err can be nil.
func withFlagNames(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(knob.Command.Own(err.Error()))
}

// exploreTogether explores a system with several machines.
func exploreTogether(c *command.Call, sys *model.System, o explorer.Options, machines int) (*explorer.Report, error) {
	options := groupOptions(c)
	if options.Server == "" {
		return nil, command.Hintf("start nats-server, and add --nats URL", "--machines: the machines need a NATS server")
	}
	if options.Secret == "" {
		options.Secret = group.NewSecret()
	}
	host, err := group.Listen(machines, options)
	if err != nil {
		return nil, withFlagNames(err)
	}
	defer host.Close()
	if machines > 1 {
		c.Logf("waiting for %s; run this on each:\n\n  %s\n", printable.Plural(int64(machines-1), "other machine"), joinLine(c, options))
	}
	return host.Explore(c.Context, *sys, o)
}

// joinLine returns the command line for the other machines.
func joinLine(c *command.Call, o group.Options) string {
	words := []string{"--nats", printable.URLs(o.Server)}
	words = append(words, c.Words(command.Without(connectionFlags(), "nats", "secret"))...)
	if o.Secret != os.Getenv(secretVariable) { // logs must not contain a secret from the environment
		words = append(words, "--secret", o.Secret)
	}
	return c.Shell("join", words...)
}
