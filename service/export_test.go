package service

import (
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/service/internal/setup"
)

// ExploreWithout searches a test without some shortcuts.
func ExploreWithout[S any](t *testing.T, test Test[S], off setup.Shortcuts) *explorer.Report {
	untyped, release, err := test.open(t)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	untyped.Off = off
	result, err := run(t.Context(), "", untyped, test.Options)
	if err != nil {
		t.Fatal(err)
	}
	return result.Report
}

// Refusal returns why a test cannot be checked, or nil.
func Refusal[S any](t *testing.T, test Test[S]) error {
	_, _, err := explore(t, test)
	return err
}

// WithLittleWork is withLittleWork for the tests outside of the package.
var WithLittleWork = withLittleWork
