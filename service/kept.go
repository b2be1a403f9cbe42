package service

import (
	"bytes"
	"fmt"
	"os"

	"github.com/caulk-go/caulk/internal/source"
	"github.com/caulk-go/caulk/internal/testcall"
	"github.com/caulk-go/caulk/internal/wholefile"
	"github.com/caulk-go/caulk/service/internal/search"
	"github.com/caulk-go/caulk/service/internal/story"
	"github.com/caulk-go/caulk/trace"
)

// keep writes the path of a failure to a file.
func (c checkCall) keep(f *failure) error {
	c.Helper()
	setting := trace.Setting{Algo: testcall.Package() + "." + c.Name(), Agents: 1, Network: "bag", Params: paramsOf(f.faults)}
	var content bytes.Buffer
	if err := trace.Write(&content, trace.Path{Setting: &setting, Steps: f.violation.Path, Property: f.violation.Property}); err != nil {
		return err
	}
	return c.Keep(content.Bytes(), ".json")
}

// tryKept executes the kept paths of a test, and returns the first failure, or nil.
func (c checkCall) tryKept(test search.Test, properties []string, adapters source.Adapters) (*failure, error) {
	c.Helper()
	names, err := c.Kept(".json")
	if len(names) == 0 && err == nil {
		return nil, nil
	}
	if err == nil {
		err = test.CheckFirstRun()
	}
	if err != nil {
		return nil, explain(test, err)
	}
	for _, name := range names {
		p, err := readPath(name)
		if err != nil {
			return nil, fmt.Errorf("cannot read the kept path %s: %w; repair or delete it", name, wholefile.Bare(err))
		}
		r, err := replayStored(test, p.Steps, properties)
		needsParking := false
		if err == nil && r.violation != nil {
			needsParking, err = search.NeedsParking(&test, r.Moves, r.violation.Property)
		}
		switch {
		case err != nil:
			return nil, explain(test, err)
		case needsParking:
			c.Logf("the kept path %s has no violation if its loops get more turns", name)
		case r.violation != nil:
			return &failure{violation: r.violation, moves: r.Moves, story: story.Tell(r.Rules, r.Moves, adapters), faults: test.Faults, file: name}, explain(test, nil)
		case r.advice != "":
			c.Logf("the kept path %s is no longer possible: %s", name, r.advice)
		case r.made < len(p.Steps):
			c.Logf("the kept path %s is no longer possible", name)
		}
	}
	return nil, nil
}

func readPath(name string) (trace.Path, error) {
	file, err := os.Open(name)
	if err != nil {
		return trace.Path{}, err
	}
	defer file.Close()
	return trace.Read(file)
}
