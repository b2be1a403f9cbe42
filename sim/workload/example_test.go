package workload_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/sim"
	"github.com/caulk-go/caulk/sim/workload"
)

// folder is the code under test: a store with a file for each key.
type folder string

func (f folder) Put(key, value string) error {
	file, err := os.CreateTemp(string(f), ".new")
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.WriteString(value); err != nil {
		return err
	}
	return os.Rename(file.Name(), filepath.Join(string(f), key))
}

func (f folder) Get(key string) (string, error) {
	value, err := os.ReadFile(filepath.Join(string(f), key))
	if errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	return string(value), err
}

func testFolder(t *testing.T) {
	// The store never syncs, so with power failures the test would name a lost put.
	sim.Check(t, sim.Options{Without: sim.PowerFailures, Executions: 100}, func(w *sim.World) {
		servers := sim.Start(w, 1, func(*sim.Node) (folder, error) { return "data", os.MkdirAll("data", 0o700) })
		workload.KV[folder]{Put: folder.Put, Get: folder.Get, Linearizable: true}.AddTo(servers)
	})
}

// In your own package, call the function TestFolder, and run it with caulk check.
func Example() { _ = testFolder }
