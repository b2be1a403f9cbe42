// Package doubts tells an effort which caveats would fail its test, so that it first does all the work
// that could remove them. That is no option of a search, so a context carries it.
package doubts

import "context"

// Rule reports whether a caveat fails a test. name is that of its property or its timer, or "".
// isOfSample is as in explorer.Caveat.
type Rule func(kind, name string, isOfSample bool) bool

type ruleKey struct{}

// With returns a context for the searches of a test.
func With(ctx context.Context, fails Rule) context.Context {
	return context.WithValue(ctx, ruleKey{}, fails)
}

// Fails applies the rule of a context. Without one, it is that of a test which accepts nothing, and is not strict.
func Fails(ctx context.Context, kind, name string, isOfSample bool) bool {
	fails, hasRule := ctx.Value(ruleKey{}).(Rule)
	if !hasRule {
		return !isOfSample
	}
	return fails(kind, name, isOfSample)
}
