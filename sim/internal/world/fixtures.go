package world

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/bubble"
	"github.com/caulk-go/caulk/sim/internal/kernel"
)

// fixtures is what a testing.TB has set up for one execution.
type fixtures struct {
	contexts map[*kernel.Process]context.Context
	cancels  []cleanup // of the contexts
	cleanups []cleanup

	isEnding   bool // no step of the plan begins any more
	isCleaning bool // no node starts any more, and even a new context is cancelled
	isMisfit   bool // the plan has not run, so whatever a cleanup misses is no violation

	folders       []string // that all disks have
	foldersMade   int
	foldersOfBoot map[*kernel.Process]int // those that a start function has asked for
	realArtifacts string                  // the result of ArtifactDir in Finally

	begunLines []begunLine // in the order of their beginning

	outside        []func()        // the cleanups that need no simulation
	outsideContext context.Context // the result of Context in Finally
}

// Test returns the real test.
func (w *World) Test() *testing.T { return w.test.T }

// Context returns one that is cancelled before the cleanups. Each process has its own, so that this
// wakes nothing that a crashed process has left.
func (w *World) Context() context.Context {
	w.checkCurrent()
	if w.phase == inFinally {
		if w.kernel.Legacy.TestContextInFinally {
			return w.test.T.Context()
		}
		return w.outsideContext
	}
	p := w.kernel.Current()
	if w.contexts == nil {
		w.contexts = map[*kernel.Process]context.Context{}
	}
	if w.contexts[p] == nil {
		ctx, cancel := context.WithCancel(context.Background())
		w.contexts[p] = ctx
		w.cancels = append(w.cancels, cleanup{p, cancel})
		if w.isCleaning {
			cancel()
		}
	}
	return w.contexts[p]
}

// TempDir returns a folder that no power failure loses.
func (w *World) TempDir() string {
	w.checkCurrent()
	if w.phase == inFinally {
		return w.test.T.TempDir()
	}
	defer bubble.Quiet(bubble.Quiet(true))
	p := w.kernel.Current()
	n := w.nodes[p.Machine]
	w.foldersMade++
	name := fmt.Sprintf("/tempdirs/%03d", w.foldersMade)
	if w.phase != inSetup && n.starter == bubble.Running() {
		if w.foldersOfBoot == nil {
			w.foldersOfBoot = map[*kernel.Process]int{}
		}
		w.foldersOfBoot[p]++
		name = fmt.Sprintf("/tempdirs/%s-%03d", n.Name, w.foldersOfBoot[p])
	}
	w.addFolder(name)
	return name
}

// ArtifactDir is like TempDir, but returns the same folder each time.
func (w *World) ArtifactDir() string {
	w.checkCurrent()
	if w.phase == inFinally {
		if w.realArtifacts == "" {
			w.realArtifacts = w.TempDir()
		}
		return w.realArtifacts
	}
	defer bubble.Quiet(bubble.Quiet(true))
	const name = "/tempdirs/artifacts"
	w.addFolder(name)
	return name
}

// addFolder adds a folder to the caller's disk or, in the setup, to all disks.
func (w *World) addFolder(name string) {
	owners := []*Node{w.nodes[w.kernel.Current().Machine]}
	if w.phase == inSetup {
		w.folders = append(w.folders, name)
		owners = w.nodes
	}
	for _, owner := range owners {
		owner.Disk.AddFolder(name)
	}
}

// Chdir changes the working directory until earlier cleanups run. A simulated process has its
// own, but a check of Finally runs in the real one.
func (w *World) Chdir(dir string) error {
	if w.phase != inFinally {
		return w.chdirInProcess(dir)
	}
	before, err := os.Getwd()
	if err != nil {
		return err
	}
	after, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if err := os.Chdir(dir); err != nil {
		return err
	}
	w.outside = append(w.outside, func() {
		if err := os.Chdir(before); err != nil {
			panic(err) // as in package testing: later tests would run in the wrong folder
		}
	})
	return w.Setenv("PWD", after)
}

// chdirInProcess changes the working directory of the running process.
func (w *World) chdirInProcess(dir string) error {
	if w.needsUndo() {
		// A folder that has been removed cannot be restored. That harms no later execution.
		before, _ := os.Getwd()
		w.AddCleanup(func() { _ = os.Chdir(before) })
	}
	return os.Chdir(dir)
}

// needsUndo reports whether a change must be undone within the simulation. Only an earlier cleanup
// can need that, and adding the first one would prolong the execution.
func (w *World) needsUndo() bool { return len(w.cleanups) > 0 && !w.kernel.Legacy.LateUndo }

// Setenv sets a variable of the environment, which all nodes share, until earlier cleanups run.
func (w *World) Setenv(key, value string) error {
	w.checkCurrent()
	restore := saveVariable(key)
	w.outside = append(w.outside, restore)
	if w.needsUndo() {
		// The test's process does this, because the variable outlasts a crash of the caller.
		w.cleanups = append(w.cleanups, cleanup{w.nodes[0].process, func() {
			// The cleanups of Finally are newer, and so need the value again when they run.
			w.outside = append(w.outside, saveVariable(key))
			restore()
		}})
	}
	return os.Setenv(key, value)
}

// saveVariable returns a function that restores the present state of an environment variable.
func saveVariable(key string) func() {
	before, wasSet := os.LookupEnv(key)
	return func() {
		if wasSet {
			_ = os.Setenv(key, before) // it fails only for an invalid key
		} else {
			_ = os.Unsetenv(key)
		}
	}
}
