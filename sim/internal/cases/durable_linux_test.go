package cases

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// keeps has a node that stores something at its first start, and looks for it after each later one.
func keeps(store func(), isThere func() bool) func(*sim.World) {
	return func(w *sim.World) {
		isStored := false
		w.Node(func(*sim.Node) {
			if !isStored {
				store()
				isStored = true
			}
			if !isThere() {
				w.Fail("durable", "it is lost")
			}
		})
		w.BeginWhen("it is stored", nil)
	}
}

func TestASynchronousWriteSyncsOnlyItsBlocks(t *testing.T) {
	store := func() {
		check(os.WriteFile("f", bytes.Repeat([]byte("x"), 3*4096), 0o600))
		must(must(os.OpenFile("f", os.O_WRONLY|syscall.O_DSYNC, 0)).WriteAt([]byte("x"), 6000))
	}
	has := func(from, to int) func() bool {
		return func() bool {
			data := must(os.ReadFile("f"))
			return len(data) >= to && !slices.Contains(data[from:to], 0)
		}
	}
	o := only(sim.PowerFailures, 50)
	passes(t, o, keeps(store, has(4096, 8192)))
	violates(t, o, "durable", keeps(store, has(4095, 8192)), "not synced")
	violates(t, o, "durable", keeps(store, has(4096, 8193)), "not synced")
}

func TestAnInterruptedSynchronousWriteLeavesNoHole(t *testing.T) {
	passes(t, only(sim.Crashes|sim.PowerFailures, 300), func(w *sim.World) {
		var stored []byte
		w.Node(func(*sim.Node) {
			data, _ := os.ReadFile("f")
			if !bytes.HasPrefix(data, stored) {
				w.Fail("durable", "the first %d bytes have changed", len(stored))
			}
			record := bytes.Repeat([]byte("x"), 4096)
			must(must(os.OpenFile("f", os.O_CREATE|os.O_APPEND|os.O_WRONLY|os.O_SYNC, 0o600)).Write(record))
			stored = append(data, record...)
		})
	})
}

func TestLostNames(t *testing.T) {
	syncs := func(names ...string) func(*sim.World) {
		store := func() {
			check(os.Mkdir("d", 0o700))
			check(os.WriteFile("d/f", []byte("x"), 0o600))
			for _, name := range names {
				check(must(os.Open(name)).Sync())
			}
		}
		return keeps(store, func() bool { return errorOf(os.Stat("d/f")) == nil })
	}
	o := only(sim.PowerFailures, 50)
	passes(t, o, syncs("d/f"))
	o.With = sim.LostNames
	violates(t, o, "durable", syncs("d/f", "."), "loses the creation of d/f")
	violates(t, o, "durable", syncs("d/f", "d"), "loses the creation of d")
	contains(t, passes(t, o, syncs("d/f", "d", ".")).Text, "new names that need a sync of their folder")
}

// failingCalls returns the calls that get an error from a fault, sorted.
func failingCalls(t *testing.T, fault sim.Faults, errno syscall.Errno) string {
	var calls []string
	note := func(call string, err error) {
		if errors.Is(err, errno) && !slices.Contains(calls, call) {
			calls = append(calls, call)
		}
	}
	o := only(0, 150)
	o.With = fault
	passes(t, o, func(w *sim.World) {
		var old, growing *os.File
		w.Node(func(*sim.Node) {
			save("old", "x", "")
			old = must(os.OpenFile("old", os.O_RDWR, 0))
			growing = must(os.Create("growing"))
		})
		w.BeginWhen("it has its files", nil)
		w.Action("use", 4, func(_ *sim.Node, arg int) {
			name := fmt.Sprint(arg)
			note("create", errorOf(os.Create(name)))
			note("append", errorOf(growing.WriteString("x")))
			note("sync-append", growing.Sync())
			note("overwrite", errorOf(old.WriteAt([]byte("y"), 0)))
			note("sync-overwrite", old.Sync())
			note("read", errorOf(os.ReadFile("old")))
			note("open", errorOf(os.OpenFile("old", os.O_WRONLY, 0)))
			note("truncate", os.Truncate("old", 1))
			note("allocate", syscall.Fallocate(int(old.Fd()), 0, 0, 1))
			note("rename", os.Rename(name, "new"))
			note("remove", os.Remove("new"))
			note("mkdir", os.Mkdir("d"+name, 0o700))
		})
	})
	slices.Sort(calls)
	return strings.Join(calls, " ")
}

func TestWhichCallsADiskFails(t *testing.T) {
	for _, test := range []struct {
		fault sim.Faults
		errno syscall.Errno
		want  string
	}{
		{sim.FullDisks, syscall.ENOSPC, "append create mkdir rename sync-append"},
		{sim.DiskErrors, syscall.EROFS, "allocate append create mkdir open overwrite remove rename sync-append sync-overwrite truncate"},
		{sim.DiskErrors, syscall.EIO, "append create open overwrite read rename sync-append sync-overwrite"},
	} {
		if got := failingCalls(t, test.fault, test.errno); got != test.want {
			t.Errorf("%v: %q, want %q", test.errno, got, test.want)
		}
	}
}

func TestOnlyAPowerFailureRestartsTheMonotonicClock(t *testing.T) {
	setup := func(w *sim.World) {
		var last time.Duration
		start := time.Now()
		w.Node(func(*sim.Node) {
			now := readClock(monotonicClock)
			if now <= 0 || time.Since(start) < 0 {
				w.Fail("positive", "it shows %v, after %v", now, time.Since(start))
			}
			if now < last {
				w.Fail("forward", "it shows %v", now.Round(time.Second))
			}
			last = now
		})
	}
	passes(t, only(sim.Crashes|sim.Drifts, 30), setup)
	violates(t, only(sim.PowerFailures|sim.Drifts, 30), "forward", setup, "it shows 10s")
}
