package asagent

import (
	"sync"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/servicetest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/setup"
	"github.com/caulk-go/caulk/service/internal/testonly/counter"
	"github.com/caulk-go/caulk/trace"
)

// The explorer of agents finds a path in the system, and the service repeats it.
func TestTheSystemHasTheExecutionsOfTheService(t *testing.T) {
	test := counter.Test(t, 2, rules.Faults{}, counter.Increment)
	test.Host.Fakes[0].Engines = []string{"process.Host"} // the service refers to it, but it is not its memory
	test.Host.RecordMemory()
	a := Algorithm(Test{Setup: *test, Mutex: new(sync.Mutex)})
	for crashes, want := range []explorer.Verdict{explorer.Holds, explorer.Violated} {
		sys := a.Make(model.Config{Params: setup.Params(rules.Faults{Crashes: crashes})})
		r, err := explorer.Explore(t.Context(), sys, explorer.Options{Workers: 1})
		if err != nil || r.Verdict != want {
			t.Fatalf("with %d crashes, the report is %+v, and the error %v", crashes, r, err)
		}
		if r.Violation == nil {
			continue
		}
		replay, err := servicetest.Of(&sys).Replay(trace.Path{Steps: r.Violation.Path})
		if err != nil || replay.Violation == nil || replay.Violation.Property != "small" {
			t.Errorf("the replay is %+v, and the error %v", replay, err)
		}
	}
}
