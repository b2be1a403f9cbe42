//go:build caulk

package service

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// command returns the arguments that the caulk command passes to this test, or nil.
func command(t *testing.T) (args []string) {
	if s := os.Getenv(cli.TestCommand); s != "" {
		if err := json.Unmarshal([]byte(s), &args); err != nil {
			t.Fatal(err)
		}
	}
	return args
}

// runCommand runs the caulk command in this process, if the command has started this test, and
// exits. The command builds test binaries with the tag caulk, so that other tests do not link
// package cli.
func (w *world) runCommand(t *testing.T, sys model.System) {
	args := command(t)
	if args == nil {
		return
	}
	name, args := args[0], slices.DeleteFunc(args[1:], func(arg string) bool { return arg == faultsFlag })
	if err := os.WriteFile(os.Getenv(cli.TestReached), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	// A short search finds out whether the service holds mutexes during calls.
	if _, err := explorer.Explore(context.Background(), sys, explorer.Options{MaxStates: 10_000, MaxTime: 5 * time.Second}); err == nil {
		w.replayer.Reset()
	}
	if w.tryWithoutFaults(sys); w.replayer.Err() != nil {
		fmt.Fprintln(w.output.Stderr, w.replayer.Err())
		os.Exit(2)
	}
	algorithm := model.Algorithm{
		Name: name, Summary: "the service that this Go test checks",
		Make: func(model.Config) model.System { return sys },
	}
	status := cli.Run(t.Context(), []model.Algorithm{algorithm}, args, cli.Streams{In: os.Stdin, Out: w.output.Stdout, Err: w.output.Stderr})
	w.output.Release()
	os.Exit(status)
}
