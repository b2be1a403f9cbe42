package runner

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// reader sends itself a wrapped io.EOF, and keeps it on disk. It records where it has recognized the error.
type reader struct{}

type reading struct {
	Err   error
	Where string
}

func (reader) Fresh(self model.ID, _ []model.ID, _ int) (reading, []model.Message[error]) {
	return reading{}, []model.Message[error]{{To: self, Body: fmt.Errorf("read: %w", io.EOF)}}
}

func (reader) Receive(_ reading, m model.Message[error]) (reading, []model.Message[error]) {
	return reading{Err: m.Body}.recognize("in a message"), nil
}

func (reader) Persist(r reading) reading { return reading{Err: r.Err} }

func (reader) Restart(_ model.ID, _ []model.ID, _ int, kept reading) (reading, []model.Message[error]) {
	return kept.recognize("on disk"), nil
}

func (r reading) recognize(where string) reading {
	if errors.Is(r.Err, io.EOF) {
		r.Where = where
	}
	return r
}

func TestSentinelSurvivesARestart(t *testing.T) {
	longtest.Require(t)
	errSeen := errors.New("seen")
	sys := model.System{Name: "reader", Agents: []model.Node{model.Of(reader{})}, Restart: []model.ID{1}}
	sys.Observer = model.Observe(error(nil), func(error, model.Event) error { return errSeen })
	sys.Properties = []model.Property{model.Always("the errors are themselves", func(v model.View) error {
		err := model.StateOf[reading](v, 1).Err
		if err != nil && !errors.Is(err, io.EOF) || model.ObserverOf[error](v) != errSeen {
			return errors.New("one is a copy")
		}
		return nil
	})}
	var first Config
	for i, where := range []string{"in a message", "on disk"} {
		s := newShop(t, func(c *Config) {
			if i == 0 {
				first = *c
			}
			c.System, c.Data, c.Trace = sys, first.Data, first.Trace
		})
		s.shows(where)
		s.Stop()
		if err := s.Wait(); err != nil {
			t.Fatal(err)
		}
		s.sys = sys
		if r := s.judged(); r.Properties[0].Verdict != "holds" {
			t.Errorf("the property of the trace is %s", r.Properties[0].Verdict)
		}
	}
}
