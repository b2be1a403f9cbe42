package sample_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/counter"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/sample"
)

// The job leaves a loop behind that counts each second.
func TestTails(t *testing.T) {
	const executions = 42
	starts := func(_ context.Context, s *counter.Service) error {
		go func() {
			for err := error(nil); err == nil; {
				<-time.After(time.Second)
				_, err = s.Add(context.Background(), 1)
			}
		}()
		return nil
	}
	for name, c := range map[string]struct {
		check       func(model.View) error
		least, most int // of the executions that reach the end
	}{
		"passes": {func(model.View) error { return nil }, 2, executions / 2},
		"fails":  {func(model.View) error { return errors.New("no") }, executions, executions},
	} {
		t.Run(name, func(t *testing.T) {
			r := counter.Rules(t, rules.Faults{}, starts)
			j := judge.New(judge.Test{Host: r.Table.Host, Meter: r.Table.Meter, Jobs: r.Jobs, Properties: []model.Property{model.AtEnd(name, c.check)}})
			s := sample.New(j.Monitor(r, nil), bounds.UsualDelays())
			ends := 0
			for i := range uint64(executions) {
				if s.Next(rand.New(rand.NewPCG(0, i))).Last().Pause.Over {
					ends++
				}
			}
			if ends < c.least || ends > c.most {
				t.Errorf("%d executions reach the end, want %d to %d", ends, c.least, c.most)
			}
		})
	}
}
