// Package strict tells an effort that a caveat would fail its test, so that it first does all the work
// that could remove the caveat. That is no option of a search, so a context carries it.
package strict

import "context"

// Rule reports whether a caveat fails a test. name is that of its property or its timer, or "".
type Rule func(kind, name string) bool

type ruleKey struct{}

// With returns a context for the searches of a strict test.
func With(ctx context.Context, fails Rule) context.Context {
	return context.WithValue(ctx, ruleKey{}, fails)
}

// Fails applies the rule of a context. Without one, no caveat fails.
func Fails(ctx context.Context, kind, name string) bool {
	fails, isStrict := ctx.Value(ruleKey{}).(Rule)
	return isStrict && fails(kind, name)
}
