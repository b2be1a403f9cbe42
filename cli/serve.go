package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/cli/internal/flags"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/harness/gotest"
	"github.com/caulk-go/caulk/internal/show/timeouts"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/web"
)

// serveCommand serves the explorer for the browser.
func serveCommand() *command.Command {
	return &command.Command{
		Name:  "serve",
		Usage: "step through a system in the browser",
		Description: `Serves a page and prints its address. The page shows the agents' states, the network, a button for every possible move, the path so far with undo, its sequence diagram, and the diagram of labels. It can go to the nearest violation, to an end, or at random, and can switch to any algorithm and setting. Its address contains the setting and the path, so that a link restores both, on another machine too.

The page loads nothing from other servers. It accepts requests only for IP addresses, localhost, and the host of --addr. An interrupt stops the server, with exit status 0.`,
		Flags: slices.Concat(flags.System(), flags.Faults(), []command.Flag{
			{Name: "path", Category: "The page", Value: "FILE", Doc: "open a path file, or the violation in a report; it names the system, and flags override that; --path can be omitted", Brief: "open a path file, or a report with a violation"},
			{Name: "addr", Category: "The page", Value: "HOST:PORT", Doc: "to listen on (default: 127.0.0.1:0, any free port, for this machine only)"},
		}),
		Common:   []string{"algo", "agents", "param", "network", "faults", "wipe", "path", "addr"},
		FileFlag: "path",
		Examples: []command.Example{{Doc: "choose the moves of a system yourself"}},
		Action:   serve,
	}
}

func serve(c *command.Call) error {
	config := pageConfig(c, c.Words(flags.System(), flags.Faults()))
	if c.IsSet("path") {
		var err error
		config, err = savedConfig(c, c.String("path"))
		if err != nil {
			return err
		}
	} else if config.Flags == "" && len(c.Algorithms) > 0 {
		config.Flags = trace.CommandLine("--algo", c.Algorithms[0].Name)
	} else if flags.ReadSystem(c, nil); c.Err() != nil {
		return c.Err()
	}
	addr := cmp.Or(c.String("addr"), "127.0.0.1:0")
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return command.Usagef("--addr %s is not HOST:PORT, such as 127.0.0.1:8080", addr)
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("cannot listen on %s: %w", addr, wholefile.Bare(err))
	}
	config.Host = host
	if err := c.Print(fmt.Sprintf("http://%s/\n", listener.Addr())); err != nil {
		listener.Close()
		return err
	}
	server := &http.Server{Handler: web.Handler(config), ReadHeaderTimeout: 10 * time.Second}
	defer context.AfterFunc(c.Context, func() { _ = server.Close() })()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// savedConfig configures a page that begins at the end of the path in a file.
func savedConfig(c *command.Call, name string) (web.Config, error) {
	path, warnings, err := readPath(c, name)
	if err != nil {
		return web.Config{}, err
	}
	c.WarnOfFile(name, warnings)
	sys := flags.ReadSystem(c, path.Setting)
	if c.Err() != nil {
		return web.Config{}, fmt.Errorf("%s: %s", name, c.Explain(c.Err()))
	}
	isFault := func(s trace.Step) bool {
		kind, _ := engine.Named(model.MoveKinds(), s.Move)
		return kind.Fault()
	}
	if limit, _ := sys.Behind(); limit > path.MaxBehind() && slices.ContainsFunc(path.Steps, isFault) {
		sys.MaxBehind = new(path.MaxBehind()) // as in a replay
	}
	setting := timeouts.Flags(sys)
	config := pageConfig(c, setting)
	config.Path, config.Command = &path, commandOfFile(c, name, sys)
	ofFlags := config.System
	config.System = func(ctx context.Context, words []string) (model.System, error) {
		if slices.Equal(words, setting) { // flags cannot say all that a file can, such as that no agent restarts
			return *sys, nil
		}
		return ofFlags(ctx, words)
	}
	return config, nil
}

// commandOfFile returns web.Config.Command for a system whose setting comes from the path in a file.
func commandOfFile(c *command.Call, name string, sys *model.System) string {
	if hasFlags(c, sys) {
		return ""
	}
	return c.Shell("replay", append(c.Words(flags.System(), flags.Faults()), name)...)
}

// pageConfig configures a page that begins with the setting of some flags.
func pageConfig(c *command.Call, setting []string) web.Config {
	return web.Config{
		Algorithms: c.Algorithms, Flags: trace.CommandLine(setting...), Name: c.Invocation,
		System: func(_ context.Context, words []string) (model.System, error) { return systemOfFlags(c.Program, words) },
		Test: func(sys *model.System, path trace.Path, expr string) ([]byte, error) {
			return testOfWalk(c, sys, path, expr)
		},
	}
}

// systemOfFlags makes the system that flags of explore describe. An error is one line, the
// same as on the command line. Besides those of the system and the faults, it accepts other flags.
func systemOfFlags(p command.Program, words []string, other ...command.Flag) (model.System, error) {
	if command.WantsHelp(words) {
		return model.System{}, errors.New("write the flags of explore that select the system and the faults: see " + p.Shell("explore", "--help"))
	}
	c := &command.Call{Program: p}
	if c.Check(c.Parse(&command.Command{Name: "explore", Flags: slices.Concat(flags.System(), flags.Faults(), other)}, words)) {
		if sys := flags.ReadSystem(c, nil); c.Err() == nil {
			return *sys, nil
		}
	}
	return model.System{}, errors.New(c.Explain(c.Err()))
}

// fileOfPage returns a test file without its tests. expr is as in web.Config.Test.
func fileOfPage(c *command.Call, sys *model.System, expr string) (*gotest.File, error) {
	if isOfTest(c) {
		return gotest.OfCase(sys.Name)
	}
	algorithm, err := c.Algorithm(sys.Name)
	if err != nil {
		return nil, err
	}
	switch made := packageOf(algorithm); {
	case isWithin(made, ownAlgorithms):
		return &gotest.File{Package: "caulk_test", Algorithms: "algos.All()", Import: ownAlgorithms}, nil
	case expr == "":
		return nil, web.ErrNoExpr
	case made == "main": // it cannot be imported, so the test is in the same package
		return &gotest.File{Package: made, Algorithms: expr}, nil
	default:
		return &gotest.File{Package: "caulk_test", Algorithms: expr, Import: made}, nil
	}
}

// testOfWalk returns the Go test of a path that the user took on the page.
func testOfWalk(c *command.Call, sys *model.System, path trace.Path, expr string) ([]byte, error) {
	file, err := fileOfPage(c, sys, expr)
	if err != nil {
		return nil, err
	}
	if o, err := testOfPath(c, sys, path, file); err != nil {
		return nil, err
	} else if o.Verdict != trace.StillFails {
		return nil, errors.New("nothing fails on this path: a test of it would pass")
	}
	return formatted(file)
}
