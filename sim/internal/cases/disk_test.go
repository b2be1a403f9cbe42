package cases

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// save replaces a file, and can leave out a step.
func save(name, text, omitted string) {
	f := must(os.Create(name + ".new"))
	must(f.WriteString(text))
	if omitted != "sync of the file" {
		check(f.Sync())
	}
	check(f.Close())
	check(os.Rename(f.Name(), name))
	if omitted != "sync of the folder" {
		folder := must(os.Open(filepath.Dir(name)))
		check(folder.Sync())
		check(folder.Close())
	}
}

func counter(omitted string) func(*sim.World) {
	return func(w *sim.World) {
		acknowledged, isBusy := 0, false
		w.Node(func(*sim.Node) {
			isBusy = false
			check(os.MkdirAll("data", 0o700))
			text, _ := os.ReadFile("data/counter")
			if n, _ := strconv.Atoi(strings.TrimSuffix(string(text), " end")); n < acknowledged {
				w.Fail("durable", "reads %q after it has saved %d", text, acknowledged)
			}
		})
		w.Action("add", 10, func(*sim.Node, int) {
			if !isBusy {
				isBusy = true
				save("data/counter", fmt.Sprint(acknowledged+1, " end"), omitted)
				acknowledged, isBusy = acknowledged+1, false
			}
		})
	}
}

func TestMissingSync(t *testing.T) {
	passes(t, only(sim.AllFaults, 1000), counter(""))
	passes(t, only(sim.Crashes, 300), counter("sync of the file"))
	violates(t, only(sim.AllFaults, 300), "durable", counter("sync of the file"), "loses power", "bytes that were written to", "shrunk to 2")
	violates(t, only(sim.AllFaults, 300), "durable", counter("sync of the folder"), "its disk loses the rename of")
}

func TestAppendCanBeTorn(t *testing.T) {
	violates(t, only(sim.PowerFailures, 500), "whole records", func(w *sim.World) {
		var f *os.File
		w.Node(func(*sim.Node) {
			f = must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_RDWR|os.O_SYNC, 0o600))
			if n := len(must(io.ReadAll(f))); n%8 != 0 {
				w.Fail("whole records", "the log has %d bytes", n)
			}
		})
		w.Action("append", 5, func(*sim.Node, int) { must(f.WriteString("a record")) })
	})
}

// A group commit must acknowledge only what was written before its sync began.
func TestSyncDoesNotCoverLaterWrites(t *testing.T) {
	groupCommit := func(countsFirst bool) func(*sim.World) {
		return func(w *sim.World) {
			var f *os.File
			var written, acknowledged int64
			w.Node(func(*sim.Node) {
				f = must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600))
				written = must(f.Stat()).Size()
				if written < acknowledged {
					w.Fail("durable", "has %d of %d bytes", written, acknowledged)
				}
			})
			w.Action("append", 10, func(*sim.Node, int) {
				must(f.WriteString("x"))
				written++
			})
			w.Action("commit", 10, func(*sim.Node, int) {
				covered := written
				check(f.Sync())
				if !countsFirst {
					covered = written
				}
				acknowledged = max(acknowledged, covered)
			})
		}
	}
	violates(t, only(sim.AllFaults, 1000), "durable", groupCommit(false), "loses power")
	passes(t, only(sim.AllFaults, 1000), groupCommit(true))
}

// What a node reads after a crash between a write and its sync is not yet durable.
func TestPowerFailsAfterACrash(t *testing.T) {
	recovers := func(syncs bool) func(*sim.World) {
		return func(w *sim.World) {
			var f *os.File
			var seen int64
			w.Node(func(*sim.Node) {
				f = must(os.OpenFile("log", os.O_CREATE|os.O_APPEND|os.O_RDWR|os.O_SYNC, 0o600))
				if syncs {
					check(f.Sync())
				}
				size := must(f.Stat()).Size()
				if size < seen {
					w.Fail("kept", "has %d of %d bytes", size, seen)
				}
				seen = size
			})
			w.Action("append", 3, func(*sim.Node, int) { must(f.WriteString("x")) })
		}
	}
	violates(t, only(sim.AllFaults, 300), "kept", recovers(false), "crashes for", "loses power")
	passes(t, only(sim.AllFaults, 1000), recovers(true))
}

func TestTimesOfFiles(t *testing.T) {
	passes(t, only(0, 1), alone(func(w *sim.World) {
		check(os.WriteFile("f", nil, 0o600))
		check(os.Chtimes("f", time.Time{}, time.Unix(7, 0)))
		if got := must(os.Stat("f")).ModTime(); got.Unix() != 7 {
			w.Fail("time", "is %v", got)
		}
		time.Sleep(time.Second)
		check(os.Remove("f"))
		if age := time.Since(must(os.Stat(".")).ModTime()); age > time.Millisecond {
			w.Fail("time", "the folder has last changed %v ago", age)
		}
		must(time.LoadLocation("Asia/Tokyo"))
	}))
}

func TestEachNodeHasItsOwnDisk(t *testing.T) {
	dir := t.TempDir()
	passes(t, only(0, 5), func(w *sim.World) {
		for range 2 {
			w.Node(func(*sim.Node) { must(os.OpenFile(dir+"/f", os.O_CREATE|os.O_EXCL, 0o600)) })
		}
	})
	if len(must(os.ReadDir(dir))) > 0 {
		t.Error("a node has written a real file")
	}
}

// useFiles makes random calls in a folder, and returns their results.
func useFiles(dir string, seed uint64) (results []string) {
	r := rand.New(rand.NewPCG(seed, 0))
	name := func() string { return dir + "/" + []string{"a", "b", "c", "a/a", "a/b", "b/a"}[r.IntN(6)] }
	odd := func() string {
		return name() + []string{"/", "/.", "/../a", "/../c/", "//b", strings.Repeat("n", 255)}[r.IntN(6)]
	}
	flags := func() int {
		return []int{os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR}[r.IntN(4)] | []int{0, os.O_CREATE, os.O_CREATE, os.O_CREATE | os.O_EXCL}[r.IntN(4)] | []int{0, 0, os.O_APPEND}[r.IntN(3)]
	}
	var f *os.File
	defer func() { f.Close() }()
	p := make([]byte, 12)
	calls := []func() (any, error){
		func() (any, error) { return "mkdir", os.Mkdir(name(), 0o700) },
		func() (any, error) { return "remove", os.Remove(name()) },
		func() (any, error) { return "remove all", os.RemoveAll(name()) },
		func() (any, error) { return "rename", os.Rename(name(), name()) },
		func() (any, error) { return "link", os.Link(name(), name()) },
		func() (any, error) { return "truncate", os.Truncate(name(), r.Int64N(20)) },
		func() (any, error) { return "write file", os.WriteFile(name(), []byte("whole"), 0o600) },
		func() (any, error) { return os.ReadFile(name()) },
		func() (any, error) { return os.ReadFile(odd()) },
		func() (any, error) { return "mkdir", os.Mkdir(name()+strings.Repeat("n", 255), 0o700) },
		func() (any, error) { return fs.Glob(os.DirFS(dir), "*/*") },
		func() (any, error) {
			other, err := os.OpenFile(name(), flags(), 0o600)
			if err == nil && !must(other.Stat()).IsDir() {
				f, other = other, f
			}
			other.Close()
			return "open", err
		},
		func() (any, error) { return f.WriteString("text") },
		func() (any, error) { return f.WriteAt([]byte("at"), r.Int64N(20)) },
		func() (any, error) { return f.Seek(r.Int64N(20)-5, r.IntN(3)) },
		func() (any, error) { return f.Read(p) },
		func() (any, error) { return f.ReadAt(p, r.Int64N(20)) },
	}
	for range 200 {
		result, err := calls[r.IntN(len(calls))]()
		errno, _ := errors.AsType[syscall.Errno](err)
		results = append(results, fmt.Sprint(result, " ", err != nil, " ", errno, " ", p))
	}
	return results
}

func TestFilesBehaveLikeRealOnes(t *testing.T) {
	var want [][]string
	for seed := range uint64(100) {
		want = append(want, useFiles(t.TempDir(), seed))
	}
	passes(t, only(0, 1), alone(func(w *sim.World) {
		for seed := range want {
			got := useFiles(must(os.MkdirTemp("", "")), uint64(seed))
			if !slices.Equal(got, want[seed]) {
				i := 0
				for got[i] == want[seed][i] {
					i++
				}
				w.Fail("real", "seed %d, call %d: %s, not %s", seed, i, got[i], want[seed][i])
			}
		}
	}))
}
