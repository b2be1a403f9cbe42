package proofs

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

type page struct{ N, Flags, Offset, Size int }

// Kind knows only the pages that a short search can reach.
func (p page) Kind() string {
	return []string{"Page", "Page", "Page", "Page", "Page", "Page", "Page"}[p.N]
}

// pager has an agent that turns pages for ever, and tells a function. The other agent violates the
// property with its first message.
func pager(turned func(n int)) model.System {
	type message = model.Message[page]
	reader := agent[bool, page]{
		fresh: func(model.ID, []model.ID) (bool, []message) {
			return false, []message{{To: 1, Body: page{N: 1}}, {To: 2, Body: page{N: 1}}}
		},
		receive: func(s bool, m message) (bool, []message) {
			turned(m.Body.N)
			return s, []message{{To: 1, Body: page{N: m.Body.N + 1}}}
		},
	}
	counter := agent[int, page]{receive: func(s int, _ message) (int, []message) { return s + 1, nil }}
	return model.System{Agents: []model.Node{model.Of(reader), model.Of(counter)}, Properties: []model.Property{atMost(0)}}
}

// fixture fails the test if a handler needs more than four pages.
func fixture(t *testing.T) func(int) {
	return func(n int) {
		if n > 4 {
			t.Errorf("the fixture has no page %d", n)
		}
	}
}

// It relies on Options.Depth to keep the handlers within their fixture, also with -v.
func TestDepthLimitsTheHandlers(t *testing.T) {
	run(t, pager(fixture(t)), explorer.Options{Depth: new(2)}, scenario.Want{Verdict: explorer.Violated, Moves: new(1)})
}

// The method Kind panics beyond the depth. A script relies on the exit status, and on one result in
// SARIF.
func TestKindThatPanicsBeyondTheDepth(t *testing.T) {
	file := filepath.Join(t.TempDir(), "log.sarif")
	command(t, pager(func(int) {}), 1, "explore", "--algo", "own", "--depth", "2", "--sarif", file)
	text, err := os.ReadFile(file)
	check(t, err)
	var log struct {
		Runs []struct{ Results []struct{ Level string } }
	}
	check(t, json.Unmarshal(text, &log))
	if results := log.Runs[0].Results; len(results) != 1 || results[0].Level != "error" {
		t.Errorf("the results are %v", results)
	}
}

// It relies on a replay that calls handlers only in the states of its path.
func TestReplayStaysOnItsPath(t *testing.T) {
	file := filepath.Join(t.TempDir(), "path.json")
	command(t, pager(func(int) {}), 1, "explore", "--algo", "own", "--json", file)
	command(t, pager(fixture(t)), 1, "replay", file)
}
