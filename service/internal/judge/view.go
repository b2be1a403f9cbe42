package judge

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// snapshot is what properties can read of a state. Many states share one.
type snapshot struct {
	data    []*fake.Data
	jobs    []rules.Job
	results [][2]result // of the functions of each property
}

type result struct {
	err     error
	isKnown bool
}

// View is the model.View that the properties of a test receive. It has no agents.
type View struct {
	judge    *Judge
	property int
	*snapshot
}

// Data returns the data of a fake, which must not be modified; nil if the test does not list the fake.
func (v *View) Data(f *fake.Fake) any {
	i := slices.Index(v.judge.test.Host.Fakes, f)
	if i < 0 {
		return nil
	}
	v.judge.All[v.property].HasRead = true
	return v.data[i].Value
}

// Result returns the acknowledged result of a job, or nil. It panics if there is no such job.
func (v *View) Result(job string) *process.Result {
	jobs := v.judge.test.Jobs
	i := slices.IndexFunc(jobs, func(j rules.JobSpec) bool { return j.Name == job })
	if i < 0 {
		panic(fmt.Sprintf("it reads the result of %q, but no job has this name: jobs with Times are called %q and so on", job, job+" #1"))
	}
	v.judge.All[v.property].HasRead = true
	v.judge.ReadsResults = true
	return v.jobs[i].Result
}

const noAgents = "the test of a service has no agents and no observer: read a fake with In(v)"

// Population returns nil.
func (*View) Population() []model.ID { return nil }

// InFlight returns nil.
func (*View) InFlight() []model.Message[any] { return nil }

// Crashed returns false.
func (*View) Crashed(model.ID) bool { return false }

// StateType panics.
func (*View) StateType(model.ID) reflect.Type { panic(noAgents) }

// State panics.
func (*View) State(model.ID) any { panic(noAgents) }

// Observer panics.
func (*View) Observer() any { panic(noAgents) }
