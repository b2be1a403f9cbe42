// Package deadline tells a deadline from an interrupt. Both end a context, but a user who has
// pressed no key must not read that the search was interrupted.
package deadline

import (
	"context"
	"errors"
)

// HasEnded reports whether a deadline has ended a context. Whoever cancels one because a deadline
// is near gives context.DeadlineExceeded as the cause.
func HasEnded(ctx context.Context) bool {
	return ctx.Err() == context.DeadlineExceeded || errors.Is(context.Cause(ctx), context.DeadlineExceeded)
}

// Stopped says what has happened to the work of a context that has ended, to begin an error.
func Stopped(ctx context.Context) string {
	if HasEnded(ctx) {
		return "stopped by the deadline"
	}
	return "interrupted"
}
