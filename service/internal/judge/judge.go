// Package judge evaluates the properties of a test of a service: those of the rules, and the user's. All strategies use it,
// so a property means the same in each.
//
// Every run of a service comes to an end, or violates "every job ends". So a property of infinite runs needs no search for
// cycles: it is violated if it is still due at the end. A Point carries that along a path.
//
// The package does not know how moves are chosen.
package judge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/history"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// Test is what a judge needs to know of a test.
type Test struct {
	Host       *process.Host
	Meter      *history.Meter
	Jobs       []rules.JobSpec
	Properties []model.Property
	Limit      time.Duration // for one evaluation; 0: the default
}

// Judge evaluates properties. If one panics, hangs or is not pure, the host refuses the test.
type Judge struct {
	test Test

	// All contains the properties of the rules, and then those of the test.
	All []Property

	// ReadsResults is set when a property has read what a job has returned. Its caller must then judge the state again.
	// It can be set in advance.
	ReadsResults bool

	checks int // calls of CheckPurity
}

// Property is a property of the test, or one of the rules, which has no functions.
type Property struct {
	model.Property
	Job        int  // that it requires to succeed in some execution, or -1
	IsImplicit bool // it is always checked, and reports do not list it
	IsOfTest   bool
	HasRead    bool // a fake or a result

	last [2]*snapshot // on which each of its functions was evaluated
}

// New returns the judge of a test.
func New(t Test) *Judge {
	t.Limit = cmp.Or(max(t.Limit, 0), call.DefaultLimit)
	j := &Judge{test: t}
	for _, name := range []string{process.Refused, process.NoPanic, process.Accepted, process.Ends} {
		j.All = append(j.All, Property{Property: model.Property{Name: name}, Job: -1, IsImplicit: name != process.Ends})
	}
	for i, job := range t.Jobs {
		j.All = append(j.All, Property{Property: model.Property{Name: job.Name + " succeeds", Kind: model.KindSometimes}, Job: i})
	}
	if slices.ContainsFunc(t.Host.Fakes, (*fake.Fake).IsQueue) {
		j.All = append(j.All, Property{Property: model.Property{Name: process.Handled}, Job: -1})
	}
	for _, p := range t.Properties {
		j.All = append(j.All, Property{Property: p, Job: -1, IsOfTest: true})
		j.ReadsResults = j.ReadsResults || p.Kind == model.KindStep // it can read them in just those steps that a search hides
	}
	return j
}

// Has reports whether there is a property with a name.
func (j *Judge) Has(name string) bool {
	return slices.ContainsFunc(j.All, func(p Property) bool { return p.Name == name })
}

// Select returns the indexes of the properties with some names, and of the implicit ones. nil selects all.
func (j *Judge) Select(names []string) (selected []int) {
	for i, p := range j.All {
		if names == nil || p.IsImplicit || slices.Contains(names, p.Name) {
			selected = append(selected, i)
		}
	}
	return selected
}

// function is one of the two functions of a property.
type function uint8

const (
	check function = iota
	applies
)

var errDoesNotApply = errors.New("it does not apply")

// call calls a function of property i.
func (j *Judge) call(i int, f function, s *snapshot) error {
	p, v := &j.All[i], &View{j, i, s}
	switch {
	case f == check:
		return p.Check(v)
	case p.Applies(v):
		return nil
	}
	return errDoesNotApply
}

// evaluate is call, once for each snapshot. A function that is nil is true.
func (j *Judge) evaluate(i int, f function, s *snapshot) error {
	if f == applies && j.All[i].Applies == nil {
		return nil
	}
	r := &s.results[i][f]
	if r.isKnown {
		return r.err
	}
	hadResults := j.ReadsResults
	err := j.guard(i, func() error { return j.call(i, f, s) })
	if j.ReadsResults == hadResults {
		*r = result{err, true}
		j.All[i].last[f] = s
	}
	return err
}

// guard returns the result of user code. If there is none, that is nil, and the test is refused. But the first
// property that reads results can get those of another state with the same data. What it does then is void.
func (j *Judge) guard(i int, f func() error) error {
	if j.test.Host.Err() != nil {
		return nil
	}
	j.test.Meter.ChargeProperty()
	site := call.Site{What: fmt.Sprintf("the property %q", j.All[i].Name)}
	hadResults := j.ReadsResults
	result, err := call.Guard(site, j.test.Limit, func() (error, error) { return f(), nil })
	if j.ReadsResults != hadResults {
		return nil
	}
	j.test.Host.Refuse(err)
	return result
}

// CheckPurity refuses a property whose result changes when the service runs: it reads the memory of
// whichever process ran last. Call it after each input.
func (j *Judge) CheckPurity() {
	const first, every = 100, 64 // a property that reads a fake can be slow
	j.checks++
	for i, p := range j.All {
		for f, s := range p.last {
			if s == nil || p.HasRead && j.checks > first && j.checks%every != 0 {
				continue
			}
			var err error
			failure := process.Guard("", func() { err = j.call(i, function(f), s) })
			if failure != nil || (err == nil) != (s.results[i][f].err == nil) {
				j.refuse(p)
			}
		}
	}
}

// Suspect makes the next calls of CheckPurity as thorough as the first.
func (j *Judge) Suspect() { j.checks = 0 }

func (j *Judge) refuse(p Property) {
	reads := "reads no fake, but"
	if p.HasRead {
		reads = "also reads"
	}
	j.test.Host.Refuse(fmt.Errorf("the property %q %s memory that the service changes, which belongs to no state of the search: "+
		"read only fakes with In(v), and what jobs return with service.ResultOf", p.Name, reads))
}
