package cli_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// runOwn runs a command line of a user's program, checks its exit status, and returns its standard output.
func runOwn(t *testing.T, algorithms []model.Algorithm, want int, args ...string) string {
	t.Helper()
	var out, errs strings.Builder
	streams := cli.Streams{In: strings.NewReader(""), Out: &out, Err: &errs}
	got := cli.Run(t.Context(), algorithms, append([]string{"own"}, args...), streams)
	if got != want {
		t.Fatalf("%q: the status is %d, want %d\n%s%s", args, got, want, &out, &errs)
	}
	return out.String()
}

type leaf struct{ N, Flags, Offset, Size int }

// Kind knows only the leaves that a short search can reach.
func (l leaf) Kind() string {
	return [7]string{"Leaf", "Leaf", "Leaf", "Leaf", "Leaf", "Leaf", "Leaf"}[l.N]
}

// As agent 1, leafReader turns leaves for ever. As agent 2, it keeps the number of its leaf.
type leafReader struct{ turned func(n int) }

func (leafReader) Fresh(self model.ID, _ []model.ID, _ int) (int, []model.Message[leaf]) {
	return 0, model.Send(self, leaf{N: 1})
}

func (r leafReader) Receive(s int, m model.Message[leaf]) (int, []model.Message[leaf]) {
	if m.To == 2 {
		return m.Body.N, nil
	}
	r.turned(m.Body.N)
	return s, model.Send(1, leaf{N: m.Body.N + 1})
}

func sumsUpTo(limit int) []model.Property {
	return []model.Property{model.EachAgent("bounded", func(_ model.ID, n int) error {
		if n > limit {
			return errors.New("it is too much")
		}
		return nil
	})}
}

// book is violated by the first move of agent 2.
func book(name string, turned func(n int)) []model.Algorithm {
	reader := model.Of(leafReader{turned})
	return []model.Algorithm{{Name: name, Make: func(model.Config) model.System {
		return model.System{Agents: []model.Node{reader, reader}, Properties: sumsUpTo(0)}
	}}}
}

// A story must not cost calls of handlers far from its path, where a fixture may have no data.
func TestAReportCallsNoHandlerFarFromItsPath(t *testing.T) {
	short := book("book", func(n int) {
		if n > 4 {
			t.Errorf("the fixture has no leaf %d", n)
		}
	})
	file := filepath.Join(t.TempDir(), "path.json")
	runOwn(t, short, 1, "explore", "book", "--depth", "2")
	runOwn(t, short, 1, "explore", "book", "--json", file)
	runOwn(t, short, 1, "replay", file)
}

func TestAKindMayPanicBeyondTheDepth(t *testing.T) {
	file := filepath.Join(t.TempDir(), "log.sarif")
	runOwn(t, book("book", func(int) {}), 1, "explore", "book", "--depth", "2", "--sarif", file)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var log struct {
		Runs []struct{ Results []struct{ Level string } }
	}
	if err := json.Unmarshal(text, &log); err != nil {
		t.Fatal(err)
	}
	if results := log.Runs[0].Results; len(results) != 1 || results[0].Level != "error" {
		t.Errorf("the results are %v", results)
	}
}

// Otherwise a new algorithm of caulk could break a program that offers both lists. caulk's own resend holds.
func TestAnOwnAlgorithmMayHaveTheNameOfOneOfCaulk(t *testing.T) {
	runOwn(t, append(algos.All(), book("resend", func(int) {})...), 1, "explore", "resend")
}

// sharer adds the share of 12 that each message asks for. Unless it is fixed, it panics for 0.
type sharer struct {
	first   []model.Message[int]
	isFixed bool
}

func (s sharer) Fresh(model.ID, []model.ID, int) (int, []model.Message[int]) { return 0, s.first }

func (s sharer) Receive(sum int, m model.Message[int]) (int, []model.Message[int]) {
	if m.Body == 0 && s.isFixed {
		return sum, nil
	}
	return sum + 12/m.Body, nil
}

func sharing(s sharer) model.System {
	return model.System{Name: "shares", Agents: []model.Node{model.Of(s)}, Properties: sumsUpTo(10)}
}

// caulk has a budget with the name upgrades. A search also ignores Deployed.
func TestAParameterMayHaveTheNameOfABudget(t *testing.T) {
	shares := []model.Algorithm{{
		Name:     "shares",
		Params:   []model.Param{{Name: "upgrades", Default: 2, Min: 1, Max: 9}},
		Deployed: map[string]int{"upgrades": 1},
		Make: func(c model.Config) model.System {
			return sharing(sharer{first: model.Send(1, c.Params["upgrades"])})
		},
	}}
	file := filepath.Join(t.TempDir(), "report.json")
	runOwn(t, shares, 0, "explore", "shares")
	runOwn(t, shares, 1, "explore", "shares", "--param", "upgrades=1", "--json", file)
	runOwn(t, shares, 1, "replay", file)
}

func TestASearchBeginsAtTheStateBeforeARealPanic(t *testing.T) {
	traces := t.TempDir()
	n, err := runner.Start(runner.Config{System: sharing(sharer{}), Self: 1, Trace: traces, Log: func(string) {}})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Send(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	_ = n.Send(t.Context(), 0) // the panic ends the node, and Wait says so
	if n.Wait() == nil {
		t.Fatal("the node has not panicked")
	}
	fixed := []model.Algorithm{{Name: "shares", Make: func(model.Config) model.System { return sharing(sharer{isFixed: true}) }}}
	runOwn(t, fixed, 0, "explore", "--accept", "untested", "--from", filepath.Join(traces, "agent-1.jsonl")+"@2")
}
