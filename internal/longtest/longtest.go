// Package longtest separates quick and long tests.
//
// By default, go test ./... runs the quick tests, which cover everything with small settings. With
// the environment variable CAULK_LONG=1, which make check sets, it runs all tests in full. A larger
// number multiplies the number of random inputs.
package longtest

import (
	"fmt"
	"os"
	"strconv"
	"testing"
)

// Variable is the name of the environment variable. Tests read it when they run, not during
// initialization, so that go test caches the results of quick and long runs separately.
const Variable = "CAULK_LONG"

// Enabled reports whether this is a long run.
func Enabled() bool { return factor() > 0 }

// Require skips the test unless this is a long run.
func Require(t testing.TB) {
	t.Helper()
	if !Enabled() {
		t.Skipf("a long test: run it with %s=1", Variable)
	}
}

// RequireOrRace is Require for a test of concurrent code: it also runs under the race detector.
func RequireOrRace(t testing.TB) {
	t.Helper()
	if !raceDetector {
		Require(t)
	}
}

// Scale returns the number of random inputs, or the duration, of a test: quick in a quick run, and
// long times the value of the variable in a long run.
func Scale[N ~int | ~int64 | ~uint64](quick, long N) N {
	if f := factor(); f > 0 {
		return long * N(f)
	}
	return quick
}

func factor() int {
	text := os.Getenv(Variable)
	if text == "" {
		return 0
	}
	f, err := strconv.Atoi(text)
	if err != nil || f < 0 {
		panic(fmt.Sprintf("%s=%s: set it to a number, 1 to run the long tests", Variable, text))
	}
	return f
}
