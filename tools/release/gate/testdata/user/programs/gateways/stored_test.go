package gateways

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/caulk-go/caulk/runner"
	"github.com/caulk-go/caulk/validate"
)

// The stored data, with the sum 7, is on another volume. It relies on a relative link to it.
func TestStoredDataBehindARelativeLink(t *testing.T) {
	folder := t.TempDir()
	check(t, os.CopyFS(filepath.Join(folder, "volume"), os.DirFS("testdata/data")))
	check(t, os.Symlink(filepath.Join("volume", runner.DiskName), filepath.Join(folder, runner.DiskName)))
	n := receiver(t, folder)
	check(t, n.Send(t.Context(), 3))
	awaitSum(t, n, 10)
}

// Agent 2 has restarted twice. Its traces stay valid if a rotation has removed any one of them.
func TestStoredTracesWithAMissingFile(t *testing.T) {
	for _, missing := range []string{"agent-2.jsonl", "agent-2.1.jsonl", "agent-2.2.jsonl"} {
		folder := t.TempDir()
		check(t, os.CopyFS(folder, os.DirFS("testdata/traces")))
		check(t, os.Remove(filepath.Join(folder, missing)))
		_, files, err := validate.Setting([]string{folder})
		check(t, err)
		r, err := validate.Check(new(tills()), files, nil)
		check(t, err)
		if r.Verdict != validate.Valid {
			t.Errorf("without %s, the run is %s: %+v", missing, r.Verdict, r.Violation)
		}
	}
}
