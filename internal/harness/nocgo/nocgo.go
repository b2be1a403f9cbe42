// Package nocgo lets a test of a cluster that calls C ask caulk check to run it again without cgo.
//
// caulk check names an empty file in an environment variable, and tests append to it. Each file has a new name, so go test never
// reuses the cached result of a test that has written to one. The variables and the fields are a part of source.Protocol.
package nocgo

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"slices"
)

// The environment variables.
const (
	Refused = "CAULK_CGO_REFUSED" // in the first run: lists the tests that were skipped, and must run again
	Retried = "CAULK_CGO_RETRIED" // in the second run: lists the tests that have got to their cluster
)

// Test is an entry of a list.
type Test struct {
	Package string // its import path, or "." if go test has got files
	Name    string
	Pattern string // for -run
}

// Add appends a test to the list of a variable, and reports whether there is such a list and it has taken the test.
func Add(variable string, t Test) bool {
	name := os.Getenv(variable)
	if name == "" {
		return false
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0) // nobody would read a new file, such as one in a container of -exec
	if err != nil {
		return false
	}
	err = json.NewEncoder(file).Encode(t) // in one write, because packages are tested in parallel
	return errors.Join(err, file.Close()) == nil
}

// Collect calls run with the setting of a variable, as NAME=VALUE, and returns the tests that were added meanwhile, each once.
func Collect(variable string, run func(setting string) error) ([]Test, error) {
	file, err := os.CreateTemp("", "caulk-cgo-")
	if err != nil {
		return nil, run(variable + "=") // refused tests then fail, and say what to do
	}
	defer os.Remove(file.Name())
	if err := file.Close(); err != nil {
		return nil, err
	}
	if err := run(variable + "=" + file.Name()); err != nil {
		return nil, err
	}
	content, err := os.ReadFile(file.Name())
	if err != nil {
		return nil, err
	}
	var tests []Test
	for line := range bytes.Lines(content) {
		var t Test
		if err := json.Unmarshal(line, &t); err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(tests, t.Is) {
			tests = append(tests, t)
		}
	}
	return tests, nil
}

// Is reports whether two entries name the same test.
func (t Test) Is(other Test) bool { return t.Package == other.Package && t.Name == other.Name }
