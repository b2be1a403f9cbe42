package service

import (
	"context"
	"fmt"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service/internal/judge"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/value"
)

// Result is what a job has returned to its caller.
type Result struct {
	Ended    bool  // Do has returned, and the job is not repeated; false if the job was lost in a crash
	Err      error // the error of Do; the search treats errors with the same types and text as equal
	Response any   // the argument of Respond, or nil
}

// OK reports whether the job has ended without an error.
func (r Result) OK() bool { return r.Ended && r.Err == nil }

// ResultOf returns the result of a job in a state of a search, for properties such as "what was
// acknowledged is stored". Jobs with Times are called "name #1", "name #2" and so on. A worker has the
// result of its last turn while it waits for the next message. ResultOf panics if the test has no such job.
func ResultOf(v model.View, job string) Result {
	r := viewOf(v).Result(job)
	if r == nil {
		return Result{}
	}
	return Result{Ended: true, Err: r.Err, Response: value.Clone(r.Value)}
}

func viewOf(v model.View) *judge.View {
	view, ok := v.(*judge.View)
	if !ok {
		panic("service: In and ResultOf need the View that a property of a service.Test receives")
	}
	return view
}

// Respond records a plain value as the Response in the Result of a job. Call it in Job.Do, with its
// context. Outside of a search, it does nothing.
func Respond(ctx context.Context, response any) { process.Respond(ctx, response) }

// Reject returns an error, formatted as by fmt.Errorf, with which Job.Do says that the service has
// responded wrongly. If Do returns it, also wrapped, the property "no response is rejected" is violated.
func Reject(format string, args ...any) error {
	return &process.Rejection{Err: fmt.Errorf(format, args...)}
}
