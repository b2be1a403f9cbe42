package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// desk is a service with everything that makes replays difficult.
type desk struct {
	rows Table[string, int]
	mail External[string]

	mu    sync.Mutex
	begun atomic.Int32
	cache map[string]int
	other Table[string, int]
	ready chan struct{}
	lazy  func() int
}

var (
	global     int
	globalOnce sync.Once
	errMine    = errors.New("mine")
)

// trap is code to replay, with the expected result.
type trap struct {
	name       string
	do         func(ctx context.Context, d *desk) error
	build      func(t testing.TB, d *desk)
	noRetry    bool
	shared     bool // another job in the same process does the same
	faults     Faults
	mails      int    // the maximum number of mails; 0: not checked
	saved      bool   // row a must be 5 at the end
	wants      string // a part of the violation or error; empty: all properties hold
	wantsStory string
	unwanted   string // the story must not contain it
	long       bool   // it is left out of a quick run
}

func (c trap) run(t *testing.T) {
	if c.long {
		longtest.Require(t)
	}
	global, globalOnce = 0, sync.Once{}
	rows, mail := NewTable("rows", map[string]int{"a": 1, "b": 2}), NewExternal[string]("mail")
	test := Test[*desk]{
		New: func(t testing.TB) *desk {
			d := &desk{rows: rows, mail: mail, cache: map[string]int{}, ready: make(chan struct{})}
			if c.build != nil {
				c.build(t, d)
			}
			return d
		},
		Fakes: []AnyFake{rows, mail}, Faults: &c.faults, OneProcess: c.shared,
		Jobs: []Job[*desk]{{Name: "job", Do: c.do, NoRetry: c.noRetry}},
		Properties: []model.Property{model.Always("mails", func(v model.View) error {
			if n := len(mail.In(v).Done); c.mails > 0 && n > c.mails {
				return fmt.Errorf("%d mails: %v", n, mail.In(v).Done)
			}
			return nil
		}), model.AtEnd("saved", func(v model.View) error {
			if c.saved && rows.In(v)["a"] != 5 {
				return errors.New("not saved")
			}
			return nil
		})},
	}
	if c.shared {
		test.Jobs = append(test.Jobs, Job[*desk]{Name: "other", Do: c.do})
	}
	r, story, err := explore(t, test)
	got := ""
	switch {
	case err != nil:
		got = "refused: " + err.Error()
	case r.Violation != nil:
		got = r.Violation.Reason
	case r.Verdict != explorer.Holds:
		got = "not complete"
	}
	if c.wants == "" && got != "" || !strings.Contains(got, c.wants) || !strings.Contains(story, c.wantsStory) || c.unwanted != "" && strings.Contains(story, c.unwanted) {
		t.Errorf("got %q, want %q\n%s", got, c.wants, story)
	}
}
