package bubble

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/printable"
)

// This file is for plain bubbles of synctest.Test. They need no Runtime, so their tests can be parallel.

var oneProcessor sync.Mutex

// EmptyPools empties every sync.Pool. The program has one processor for that moment. Call it outside of bubbles.
func EmptyPools() {
	oneProcessor.Lock()
	defer oneProcessor.Unlock()
	before := runtime.GOMAXPROCS(1)
	emptyPools()
	runtime.GOMAXPROCS(before)
}

// Number returns the number of the caller's bubble in stack dumps.
func Number() (number int) {
	var header [100]byte
	_, rest, _ := strings.Cut(string(header[:runtime.Stack(header[:], false)]), "synctest bubble ")
	_, _ = fmt.Sscanf(rest, "%d", &number) // 0 is no bubble
	return number
}

// Stacks returns the stacks of a bubble's goroutines as whole lines, without the frames of package testing and of the
// functions whose names have one of some prefixes, unless these are in a test's file. It shows equal stacks once.
func Stacks(number int, hidden ...string) (text string) {
	all, err := parseDump(stackDump(true))
	if err != nil {
		return err.Error() + "\n"
	}
	hidden = slices.Concat(hidden, []string{"testing.", "testing/synctest.", "internal/synctest.", "runtime/pprof."})
	var stacks []string
	counts := map[string]int64{}
	for _, g := range all {
		if g.bubble != number {
			continue
		}
		lines := g.linesWithout(hidden)
		if lines == "" {
			continue
		}
		stack := fmt.Sprintf("[%s]:\n%s", strings.TrimSuffix(g.state, " (durable)"), lines)
		counts[stack]++
		stacks = append(stacks, stack)
	}
	slices.Sort(stacks)
	for _, stack := range slices.Compact(stacks) {
		text += printable.Plural(counts[stack], "goroutine") + " " + stack
	}
	return text
}

func (g goroutine) linesWithout(prefixes []string) (lines string) {
	for _, f := range g.frames() {
		isHidden := slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(f.Function, p) })
		if !isHidden || strings.HasSuffix(f.File, "_test.go") {
			at := source.Frame(f.Function, f.File, f.Line)
			lines += fmt.Sprintf("    %s (%s:%d)\n", at.Function, at.File, at.Line)
		}
	}
	return lines
}

// CanReadTimers reports whether Timers can be used in this program. Call it outside of bubbles.
func CanReadTimers(t *testing.T) (can bool) {
	synctest.Test(t, func(*testing.T) { can = new(Bubble).readsTimers() })
	return can
}

// Timers returns when each timer of the caller's bubble fires next, as an Offset, in order. It omits a timer for whose channel nobody
// waits. It returns false if another goroutine of the bubble is not durably blocked, and can change them.
func Timers() (due []time.Duration, ok bool) {
	for yields := 0; !IsIdle(); yields++ {
		if yields == 100 {
			return nil, false
		}
		runtime.Gosched()
	}
	for _, e := range ownTimers().entries {
		if e.timer.when != 0 && e.timer.state&isZombie == 0 {
			due = append(due, time.Duration(e.timer.when-epoch.UnixNano()))
		}
	}
	slices.Sort(due)
	return due, true
}

// Muted returns a stand-in for a test, to pass to synctest.Test, and a function that returns what that bubble has logged so far. The
// test gets neither the bubble's log nor its failure, which the stand-in's method Failed reports; but a data race fails both. The
// bubble must call Forgive last. If package testing has changed too much, the stand-in is the test itself.
func Muted(t *testing.T) (standIn *testing.T, log func() string) {
	defer func() {
		if recover() != nil { // a field is missing, or has another type
			standIn, log = t, func() string { return "" }
		}
	}()
	standIn = new(testing.T)
	for _, name := range []string{"name", "tstate"} {
		field(standIn, name).Set(field(t, name))
	}
	races := func(t *testing.T) *atomic.Int64 { return field(t, "lastRaceErrors").Addr().Interface().(*atomic.Int64) }
	races(standIn).Store(races(t).Load()) // or the data race of an earlier test would fail this one
	Forgive(standIn)                      // only to see that it works
	writer := reflect.New(field(standIn, "o").Type().Elem())
	field(writer.Interface(), "c").Set(field(standIn, "common").Addr())
	field(standIn, "o").Set(writer)
	lock := field(standIn, "mu").Addr().Interface().(sync.Locker)
	output := field(standIn, "output").Addr().Interface().(*[]byte)
	return standIn, func() string {
		lock.Lock()
		defer lock.Unlock()
		return string(*output)
	}
}

// Forgive takes back the failure of a bubble whose parent is a stand-in. Otherwise, -failfast would silently omit all later tests.
func Forgive(t *testing.T) {
	lock := field(t, "mu").Addr().Interface().(sync.Locker)
	lock.Lock()
	defer lock.Unlock()
	field(t, "failed").SetBool(false)
}

func field(pointer any, name string) reflect.Value {
	f := reflect.ValueOf(pointer).Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}
