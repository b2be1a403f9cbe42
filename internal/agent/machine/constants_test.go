package machine_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace/tracelog"
)

var (
	errRare = errors.New("rare")
	errTwin = errors.New("EOF")
)

// reporter sends an error to itself when it is started, keeps it on disk, and counts where it matches a target.
type reporter struct {
	errors func(value string) []error
	target error
}

type report struct {
	Err     error
	Matches int
}

func (reporter) Fresh(model.ID, []model.ID, int) (report, []model.Message[error]) {
	return report{}, nil
}

func (r reporter) Start(s report, value string) (_ report, sent []model.Message[error]) {
	for _, err := range r.errors(value) {
		sent = append(sent, model.Message[error]{To: 1, Body: err})
	}
	return s, sent
}

func (r reporter) Receive(_ report, m model.Message[error]) (report, []model.Message[error]) {
	return r.count(report{Err: m.Body}), nil
}

func (reporter) Persist(s report) report { return s }

func (r reporter) Restart(_ model.ID, _ []model.ID, _ int, kept report) (report, []model.Message[error]) {
	return r.count(kept), nil
}

func (r reporter) count(s report) report {
	if r.target != nil && errors.Is(s.Err, r.target) {
		s.Matches++
	}
	return s
}

func reporting(r reporter, values ...any) *model.System {
	return &model.System{Agents: []model.Node{model.Of(r)}, Values: values}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Each machine stands for a process: one sends, one receives, and one restarts from the disk.
func TestConstantsInOtherProcesses(t *testing.T) {
	longtest.Require(t)
	wrapped := func(value string) []error {
		if value == "rare" {
			return []error{fmt.Errorf("read: %w", errRare)}
		}
		return []error{fmt.Errorf("read: %w", io.EOF)}
	}
	for value, sys := range map[string]*model.System{
		"common": reporting(reporter{wrapped, io.EOF}, errors.New("EOF")),
		"rare":   reporting(reporter{wrapped, errRare}, errRare),
	} {
		sender, receiver, restarted := must(machine.New(sys)), must(machine.New(sys)), must(machine.New(sys))
		at := tracelog.Point{Agent: 1}
		begun := must(sender.Execute(&tracelog.Step{Point: at, Move: tracelog.Begin, Value: &value}, nil))
		plain := must(canonical.NewTypes().Codec(reflect.TypeFor[error]()))
		if want := must(plain.Append(nil, wrapped(value)[0])); !bytes.Equal(begun.Sent[0].Body, want) {
			t.Errorf("%s: it sends %q, but earlier releases send %q", value, begun.Sent[0].Body, want)
		}
		delivery := &tracelog.Step{Point: at, Move: tracelog.Deliver, Message: &tracelog.Received{From: 1, Body: begun.Sent[0].Body}}
		state, _, err := receiver.Advance(delivery, report{})
		if err != nil {
			t.Fatal(err)
		}
		if s := state.(report); s.Matches != 1 || !errors.Is(s.Err, errors.Unwrap(wrapped(value)[0])) {
			t.Errorf("%s: the receiver has %+v", value, s)
		}
		disk := must(receiver.Kept(1, receiver.AppendState(nil, 1, state)))
		after := must(restarted.Execute(&tracelog.Step{Point: at, Move: tracelog.Restart}, disk))
		if s := must(restarted.State(1, after.After)).(report); s.Matches != 2 {
			t.Errorf("%s: after a restart, it has %+v", value, s)
		}
	}
}

// The bytes do not tell two errors with the same text apart.
func TestLookAlikesOnNodes(t *testing.T) {
	longtest.Require(t)
	for name, errs := range map[string]func(string) []error{
		"two sentinels": func(string) []error { return []error{errTwin, io.EOF} },
		"a new error":   func(string) []error { return []error{errors.New("EOF"), io.EOF} },
	} {
		_, err := machine.New(reporting(reporter{errs, io.EOF}))
		if err == nil || !strings.Contains(err.Error(), `depends on the address of &errorString{s: "EOF"}`) {
			t.Errorf("%s: the error is %v", name, err)
		}
		m, err := machine.New(reporting(reporter{errs, nil}))
		if err != nil {
			t.Fatalf("%s, only carried: %v", name, err)
		}
		state := must(m.State(1, m.AppendState(nil, 1, report{Err: io.EOF})))
		view := stepper.View{Sys: m.Sys, Local: func(model.ID) model.Local { return model.Local{State: state} }}
		_, _, err = m.Prober().Evaluate("is EOF", nil, view, func(_, v model.View) (bool, error, error) {
			return model.StateOf[report](v, 1).Err == io.EOF, nil, nil
		})
		if err == nil || !strings.Contains(err.Error(), "depends on the address") {
			t.Errorf("%s, in a property of a trace: the error is %v", name, err)
		}
	}
}
