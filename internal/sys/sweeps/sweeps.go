// Package sweeps protects the user from the calls of a sweep, whose pairs of a state and a message
// need not occur in any run. It tells a listener when they begin, and ends the sweeps of a test after
// a call that hangs. One test can make several searches, so a context carries what they share.
//
// A proof in which receivers skip messages makes such calls, too, and counts as a sweep here.
package sweeps

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/caulk-go/caulk/internal/printable"
)

// Prover names a search that makes such calls.
type Prover string

// The provers.
const (
	Sweep    Prover = "the sweep"
	Skipping Prover = "skipping messages"
)

// Warning is for a user whose handler may have reacted to such a call in another way.
const Warning = "a proof also tries impossible pairs of a state and a message; for these, a handler may only panic or return"

type (
	listenerKey struct{}
	hangKey     struct{}
)

// WithListener returns a context in which the first Announce calls a function.
func WithListener(ctx context.Context, listener func()) context.Context {
	return context.WithValue(ctx, listenerKey{}, sync.OnceFunc(listener))
}

// Announce must be called before each sweep. Without a listener, it does nothing.
func Announce(ctx context.Context) {
	listener, exists := ctx.Value(listenerKey{}).(func())
	if exists {
		listener()
	}
}

// Scope returns a context whose sweeps end together. Within a scope, it returns the context itself.
func Scope(ctx context.Context) context.Context {
	if ctx.Value(hangKey{}) != nil {
		return ctx
	}
	return context.WithValue(ctx, hangKey{}, new(atomic.Pointer[string]))
}

// hangOf returns the place for the note on what has ended the sweeps of a scope. Outside a scope,
// that place is always empty.
func hangOf(ctx context.Context) *atomic.Pointer[string] {
	hang, isInScope := ctx.Value(hangKey{}).(*atomic.Pointer[string])
	if !isInScope {
		return new(atomic.Pointer[string])
	}
	return hang
}

// End ends all sweeps of a scope, with the error of a call that has not returned. Each such call
// can keep a core busy for the rest of the process.
func End(ctx context.Context, by Prover, hang error) {
	note := fmt.Sprintf("%s was given up, which changes no verdict: %s; if that call is impossible, let it panic",
		by, printable.FirstLine(hang.Error()))
	hangOf(ctx).CompareAndSwap(nil, &note)
}

// HaveEnded reports whether End was called in a scope.
func HaveEnded(ctx context.Context) bool { return hangOf(ctx).Load() != nil }

// Notes returns the note of a report that says why the sweeps of a scope have ended, or nil.
func Notes(ctx context.Context) []string {
	hang := hangOf(ctx).Load()
	if hang == nil {
		return nil
	}
	return []string{*hang}
}
