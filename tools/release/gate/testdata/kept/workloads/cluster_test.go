// Package workloads has clusters with ready workloads, typed handles and faults of disks, and a service with unusual names.
package workloads

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// folder is a store with a file for each key. It syncs the file, but not the folder.
type folder struct{}

func (folder) put(key, value string) error {
	f, err := os.Create("new-" + value)
	if err != nil {
		return workload.ErrRejected
	}
	defer f.Close()
	if _, err := f.WriteString(value); err != nil {
		return workload.ErrRejected
	}
	return errors.Join(f.Sync(), os.Rename(f.Name(), key))
}

func (folder) get(key string) (string, error) {
	value, err := os.ReadFile(key)
	if os.IsNotExist(err) {
		return "", nil
	}
	return string(value), err
}

func TestKeysAndValues(t *testing.T) {
	sim.Check(t, sim.Options{Isolate: true}, func(w *sim.World) {
		servers := sim.Start(w, 1, func(*sim.Node) (folder, error) { return folder{}, nil })
		workload.KV[folder]{Put: folder.put, Get: folder.get}.AddTo(servers)
	})
}

// journal is a file of lines.
type journal struct{ file *os.File }

func (j journal) read() ([]string, error) {
	content, err := os.ReadFile(j.file.Name())
	return strings.Fields(string(content)), err
}

func checkJournal(t *testing.T, o sim.Options, flag int, add func(j journal, entry string) error) {
	o.Isolate = true
	sim.Check(t, o, func(w *sim.World) {
		servers := sim.Start(w, 1, func(*sim.Node) (journal, error) {
			f, err := os.OpenFile("journal", os.O_WRONLY|os.O_CREATE|os.O_APPEND|flag, 0o600)
			return journal{f}, err
		})
		workload.Log[journal]{Append: add, Read: journal.read}.AddTo(servers)
	})
}

// The journal syncs each line, but never the name of its file.
func TestLostName(t *testing.T) {
	checkJournal(t, sim.Options{With: sim.LostNames}, syscall.O_DSYNC, func(j journal, entry string) error {
		_, err := j.file.WriteString("\n" + entry + "\n")
		return err
	})
}

// The journal takes every error for final, except this one.
func ignoring(errno error) func(j journal, entry string) error {
	return func(j journal, entry string) error {
		_, err := j.file.WriteString("\n" + entry + "\n")
		if err = errors.Join(err, j.file.Sync()); errors.Is(err, errno) {
			return nil
		}
		return err
	}
}

func TestReadOnlyDisk(t *testing.T) {
	checkJournal(t, sim.Options{With: sim.DiskErrors, Without: sim.AllFaults}, 0, ignoring(syscall.EROFS))
}

// Only the sync of a full disk is ignored.
func TestFullAtSync(t *testing.T) {
	checkJournal(t, sim.Options{With: sim.FullDisks, Without: sim.AllFaults}, 0, func(j journal, entry string) error {
		if _, err := j.file.WriteString("\n" + entry + "\n"); err != nil {
			return err
		}
		if err := j.file.Sync(); err != nil {
			panic("the data is written, so the sync cannot fail")
		}
		return nil
	})
}

// A header that is written with O_DSYNC is meant to make the pages after it durable.
func TestSyncedHeader(t *testing.T) {
	const page = 4096
	sim.Check(t, sim.Options{Isolate: true}, func(w *sim.World) {
		isStored := false
		w.Node(func(*sim.Node) {
			if content, _ := os.ReadFile("table"); isStored && strings.Count(string(content), "p") < 2*page {
				w.Fail("pages are durable", "the header is there, but not all pages")
			}
		})
		w.Action("store", 1, func(*sim.Node, int) {
			os.WriteFile("table", []byte(strings.Repeat("p", 3*page)), 0o600)
			header, _ := os.OpenFile("table", os.O_WRONLY|syscall.O_DSYNC, 0)
			header.WriteString("h")
			isStored = true
		})
	})
}

// A descriptor is used after it is closed, and the next file has its number.
func TestReusedDescriptor(t *testing.T) {
	sim.Check(t, sim.Options{Isolate: true, Without: sim.AllFaults}, func(w *sim.World) {
		w.Node(func(*sim.Node) {})
		w.Action("log", 1, func(*sim.Node, int) {
			log, _ := syscall.Open("log", syscall.O_WRONLY|syscall.O_CREAT, 0o600)
			syscall.Close(log)
			os.Create("data")
			syscall.Write(log, []byte("closed"))
			if content, _ := os.ReadFile("data"); len(content) > 0 {
				w.Fail("data is clean", "it has %q", content)
			}
		})
	})
}

// An exclusive action restarts a trusted node, which counts only in memory.
func TestExclusiveRestart(t *testing.T) {
	sim.Check(t, sim.Options{Isolate: true}, func(w *sim.World) {
		servers := sim.Start(w, 1, func(*sim.Node) (*int, error) { return new(int), nil })
		servers.Nodes()[0].Trust()
		servers.Exclusive("restart", 1, func(n *sim.Node, _ *int, _ int) {
			time.Sleep(time.Millisecond)
			n.Restart()
		})
		last := 0
		servers.Exclusive("draw", 3, func(_ *sim.Node, counter *int, _ int) {
			*counter++
			if *counter <= last {
				w.Fail("tickets increase", "%d comes after %d", *counter, last)
			}
			last = *counter
		})
	})
}
