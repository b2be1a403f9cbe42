// Package warning lets a running search tell the user something that cannot wait for its report.
package warning

import (
	"context"
	"fmt"
	"os"
)

type outputKey struct{}

// WithOutput returns a context in which Say calls a function, and does not write to standard error.
func WithOutput(ctx context.Context, say func(clause string)) context.Context {
	return context.WithValue(ctx, outputKey{}, say)
}

// Say writes a warning to the output of a context.
func Say(ctx context.Context, clause string) {
	say, isRedirected := ctx.Value(outputKey{}).(func(string))
	if isRedirected {
		say(clause)
		return
	}
	fmt.Fprintf(os.Stderr, "caulk: %s.\n", clause)
}
