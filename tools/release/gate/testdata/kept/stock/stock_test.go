package stock

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/scenario"
)

// The gate puts the files of a release into testdata. All tests of this package must pass.
func TestStoredFiles(t *testing.T) {
	for _, c := range []struct {
		command string
		status  int
		want    string
	}{
		{"replay testdata/stock-forgets.json", 1, "still fails at move 16 of 16"},
		{"replay testdata/duel.json", 1, "still fails at move 4 of 4"},
		{"replay testdata/desks-spec.json", 1, "still fails at move 3 of 3"},
		{"replay testdata/desks-stop.json", 1, "still fails at move 3 of 3"},
		{"explore --resume testdata/stock.checkpoint", 0, "holds: every property, in all 690 states"},
		{"validate testdata/trace", 0, "valid: a behaviour of the model, in all 21 steps"},
	} {
		var out, log strings.Builder
		status := cli.Run(t.Context(), algorithms, append([]string{"stock"}, strings.Fields(c.command)...), cli.Streams{Out: &out, Err: &log})
		if status != c.status || !strings.Contains(out.String(), c.want) || strings.Contains(log.String(), "warning") {
			t.Errorf("%s: exit %d, want %d and %q:\n%s%s", c.command, status, c.status, c.want, &out, &log)
		}
	}
}

func system(t *testing.T, name string) model.System {
	a, err := model.FindAlgorithm(algorithms, name)
	if err != nil {
		t.Fatal(err)
	}
	sys, err := a.System(model.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

// testdata/artifacts has files that -artifacts has written for this case. caulk replay finds the case by the name in them.
func TestCase(t *testing.T) {
	scenario.Run(t, []scenario.Case{{Name: "a lost shelf", System: system(t, "stock-forgets"), Want: scenario.Want{Verdict: explorer.Violated}}})
}

// checkKeeper starts the keeper alone. Its map must have both items, and its last error must still wrap the sentinel.
func checkKeeper(t *testing.T, c runner.Config, lamp, vase string) {
	c.System, c.Self = system(t, "stock"), 1
	node, err := runner.Start(c)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Wait()
	defer node.Stop()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for key, want := range map[string]string{"lamp": lamp, "vase": vase, "was taken": "true"} {
		if got, err := node.Ask(ctx, 0, model.Request{Key: key}); err != nil || got.Value != want {
			t.Errorf("%s: got %q and %v, want %q", key, got.Value, err, want)
		}
	}
}

func TestDataFolder(t *testing.T) {
	folder := t.TempDir()
	if err := os.CopyFS(folder, os.DirFS("testdata/data")); err != nil {
		t.Fatal(err)
	}
	checkKeeper(t, runner.Config{Data: folder}, "buyer 3", "buyer 2")
}

// memory is a storage of the user. There, the roster is a part of the record.
type memory struct{ record []byte }

func (m *memory) Load() ([]byte, error) { return m.record, nil }

func (m *memory) Save(record []byte) error {
	m.record = append([]byte(nil), record...)
	return nil
}

func TestOwnStorage(t *testing.T) {
	record, err := os.ReadFile("testdata/keeper.record")
	if err != nil {
		t.Fatal(err)
	}
	checkKeeper(t, runner.Config{Storage: &memory{record}}, "Ann", "Bo")
}
