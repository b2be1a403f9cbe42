package peers

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner"
)

// A backup relies on a new folder having only the file DiskName, and a restore on a symbolic link
// to that file being enough.
func TestFolderHasOneFileThatCanBeLinked(t *testing.T) {
	c := runner.Config{System: mirrors(), Self: 2, Transport: nowhere{}, Data: t.TempDir()}
	n := start(t, c)
	check(t, n.Send(t.Context(), "kept"))
	entries, err := os.ReadDir(c.Data)
	check(t, err)
	if len(entries) != 1 || entries[0].Name() != runner.DiskName {
		t.Fatalf("the folder has %v", entries)
	}
	stop(t, n)
	file := filepath.Join(c.Data, runner.DiskName)
	c.Data = t.TempDir()
	check(t, os.Symlink(file, filepath.Join(c.Data, runner.DiskName)))
	awaitText(t, start(t, c), "kept")
}

// modem has a helper for its properties.
type modem struct{ mirror }

func (modem) Disconnected(last string) bool { return last == "bye" }

// It relies on an agent being free to have its own method Disconnected: the node runs on tcp, and
// warns of nothing.
func TestNodeWithAHelperNamedDisconnected(t *testing.T) {
	sys := mirrors()
	sys.Agents = []model.Node{model.Of(modem{}), model.Of(modem{})}
	sys.Network = model.TCP
	sys.Lossy = false
	var warnings bytes.Buffer
	n := start(t, runner.Config{
		System:    sys,
		Self:      2,
		Cluster:   "modems",
		Transport: nowhere{},
		Storage:   &memory{},
		Logger:    slog.New(slog.NewTextHandler(&warnings, &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
	check(t, n.Send(t.Context(), "bye"))
	awaitText(t, n, "bye")
	stop(t, n)
	if warnings.Len() > 0 {
		t.Errorf("the node warns: %s", &warnings)
	}
}
