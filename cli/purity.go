package cli

import (
	"context"
	"errors"
	"flag"
	"testing"

	"github.com/caulk-go/caulk/cli/internal/command"
	"github.com/caulk-go/caulk/internal/harness/purity"
	"github.com/caulk-go/caulk/internal/sys/children"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// checkInChildren returns command.Program.CheckPurity for a program that can run again.
func checkInChildren() func(context.Context, *model.System) error {
	pair := purity.New(children.OfProgram())
	return func(ctx context.Context, sys *model.System) error {
		defer pair.Close()
		return pair.Check(ctx, purity.Subject{Setting: new(trace.SettingOf(sys))}, sys)
	}
}

// serveParent is all that a child of checkInChildren does. It ends the process.
func serveParent(p command.Program) {
	find := func(s purity.Subject) *model.System {
		algorithm, err := (&command.Call{Program: p}).Algorithm(s.Setting.Algo)
		if err != nil {
			return nil
		}
		s.Setting.From = "" // the runs begin at the start
		sys, err := s.Setting.System(algorithm)
		if err != nil {
			return nil
		}
		return &sys
	}
	// Only a test can have a clock of its own.
	testing.Init()
	_ = flag.CommandLine.Parse(nil) // the arguments are not for package testing
	serve := testing.InternalTest{Name: "child", F: func(t *testing.T) { purity.Serve(t, find) }}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{serve}, nil, nil)
}

// checkPurity returns an error if the code of a system reads the clock, or keeps something outside its state.
func checkPurity(c *command.Call, sys *model.System) error {
	if c.CheckPurity == nil || c.Context.Err() != nil {
		return nil
	}
	defer c.Watchdog.Pause()()                                  // it would leave the children behind
	err := c.CheckPurity(context.WithoutCancel(c.Context), sys) // the search is over, so its status would not show an interrupt
	if unknown, isUnknown := errors.AsType[*purity.UnknownError](err); isUnknown {
		c.Logf("note: %s", unknown)
		return nil
	}
	return err
}
