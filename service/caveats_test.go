package service

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

// rewordedError wraps an error, and hides its text.
type rewordedError struct{ cause error }

func (e rewordedError) Error() string { return "try later" }
func (e rewordedError) Unwrap() error { return e.cause }

// The output lists the errors that count as correct results. The text of an error does not decide this.
func TestListedErrors(t *testing.T) {
	failWith := func(wrap func(error) error) func(context.Context, *desk) error {
		return func(ctx context.Context, d *desk) error {
			if _, err := d.rows.Get(ctx, "a"); err != nil {
				return wrap(err)
			}
			return nil
		}
	}
	for _, c := range []trap{{
		name:    "a wrapped timeout",
		do:      failWith(func(err error) error { return rewordedError{err} }),
		noRetry: true, unwanted: "job ends",
	}, {
		name:     "an error after which the job starts again",
		do:       failWith(func(err error) error { return fmt.Errorf("not wrapped: %v", err) }),
		unwanted: "job ends",
	}, {
		name:    "an error with the text of an expected one",
		do:      failWith(func(error) error { return errors.New(ErrEmpty.Error()) }),
		noRetry: true, wantsStory: "Reject from Do:\njob ends: error: the queue is empty",
	}} {
		c.faults = Faults{Timeouts: 1}
		t.Run(c.name, c.run)
	}
}
