package explorer

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/internal/values/diff"
	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// HandlerError reports that user code breaks the rules of package model: it is not a pure function,
// does not return, or returns a value that is not plain.
type HandlerError struct {
	Err  error
	Path []trace.Step // the moves up to the call that failed

	sys *model.System // names the agents
}

func (e *HandlerError) Error() string {
	// The moves are not repeated to show their changes, because a handler may not return.
	rows := walk.Unrepeated(cmp.Or(e.sys, &model.System{}), e.Path).Text(0)
	return strings.Join(append([]string{strings.TrimRight(e.Err.Error(), "\n"), "It happens on this path:"}, rows...), "\n")
}

func (e *HandlerError) Unwrap() error { return e.Err }

// handlerError adds the path to an error of user code.
func (r *reporter) handlerError(err error) error {
	m := new(search.UserError)
	if !errors.As(err, &m) {
		return err
	}
	r.names = global.NewLabels(r.Sys)
	if steps, walked, err := r.retrace(m.Path); err == nil {
		return &HandlerError{m.Err, append(steps, r.step(walked, m.Move)), r.Sys.Model}
	}
	var path []trace.Step
	for _, move := range append(m.Path.Moves, m.Move) {
		path = append(path, r.names.Step(move))
	}
	return &HandlerError{m.Err, path, r.Sys.Model}
}

// checkValues returns an error if a property has modified a state.
func (r *reporter) checkValues() error {
	t := r.Sys
	a, state, found := t.Modified()
	if !found {
		return nil
	}
	site := call.Site{What: "a property that reads the observer"}
	var was, is any
	if a == len(t.Agents) {
		was, is = t.Caller.Memory(t.Observer.States[state]), t.Observer.Value(state)
	} else {
		site.What, site.Agent = "a property that reads the state", model.ID(a+1)
		was, is = t.Caller.Local(site.Agent, t.Agents[a].States[state].Bytes).State, t.Value(a, state)
	}
	site.State = canonical.Format(was)
	return &call.ImpureError{Site: site, Why: "it modifies the state that it reads", Changes: diff.Fields(was, is)}
}

// checkStartsAgain returns an error if a property that held at the start fails there now. It then remembers what it has seen, as in a variable of
// its closure, and the search has asked it in another order than any run would.
func (r *reporter) checkStartsAgain() error {
	for n := range r.Starts {
		for i := range r.Checker.Properties {
			p := &r.Checker.Properties[i]
			if p.Kind != model.KindAlways {
				continue
			}
			if answer, _ := r.Checker.Evaluate(i, &r.Starts[n]); p.Forbids(answer) {
				site := call.Site{What: fmt.Sprintf("the property %q", p.Name), State: r.names.State(r.Starts[n].Agents)}
				return &call.ImpureError{Site: site, Why: "it holds before the search, and fails after it; to compare two states, use EveryStep or an observer"}
			}
		}
	}
	return nil
}

// CheckpointError reports that the last checkpoint could not be written. The report of the search is
// valid, and the previous checkpoint is unchanged.
type CheckpointError struct {
	File string
	Err  error
}

func (e *CheckpointError) Error() string {
	return fmt.Sprintf("cannot write the checkpoint %s: %s: the search cannot be resumed from this point", e.File, wholefile.Bare(e.Err))
}

func (e *CheckpointError) Unwrap() error { return e.Err }

func checkpointError(file string, err error) error {
	if err == nil {
		return nil
	}
	return &CheckpointError{file, err}
}
