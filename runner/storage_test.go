package runner

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/runner/internal/store"
)

// Files of other agents and damaged files are rejected with a one-line error, and not changed.
func TestForeignAndDamagedFiles(t *testing.T) {
	s := newShop(t, nil)
	for range 5 {
		s.dropIn()
	}
	s.Stop()
	if err := s.Wait(); err != nil {
		t.Fatal(err)
	}
	name := filepath.Join(s.c.Data, DiskName)
	whole, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(c Config, says string) {
		t.Helper()
		before, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		c.Listener, c.Clients = nil, nil
		n, err := open(c)
		if err == nil {
			_ = n.store.Close()
			t.Errorf("it is taken; it should be refused: %s", says)
		} else if !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "\n") {
			t.Errorf("it is refused by %q, not for: %s", err, says)
		}
		after, err := os.ReadFile(name)
		if err != nil || string(after) != string(before) {
			t.Errorf("the file has changed, %v", err)
		}
	}
	if n, err := open(Config{System: s.sys, Self: 2, Data: s.c.Data}); err == nil || strings.Contains(err.Error(), "damaged") {
		t.Errorf("a sound file of another agent's is taken, or called damaged: %v, %v", n, err)
	}
	other := s.c
	other.Self = 2
	refused(other, "it is for agent 1 of 3 of till, not for agent 2 of 3 of till")
	other = s.c
	other.System.Params = map[string]int{"coins": 2}
	refused(other, "its parameters are map[], not map[coins:2]")
	other = s.c
	other.System.Name = "bank"
	refused(other, "it is for agent 1 of 3 of till, not for agent 1 of 3 of bank")
	record := strings.Index(string(whole), store.RecordFormat)
	if record < 0 {
		t.Fatal("the file does not say what it is")
	}
	taken := 0
	step := 1009
	if longtest.Enabled() {
		step = 211
	}
	for at := 0; at < len(whole); at += step {
		damaged := []byte(string(whole))
		for i := at; i < min(at+64, len(damaged)); i++ {
			damaged[i] ^= 0x5a
		}
		dir := t.TempDir() // bbolt keeps its lock after a panic
		name := filepath.Join(dir, DiskName)
		if err := os.WriteFile(name, damaged, 0o666); err != nil {
			t.Fatal(err)
		}
		n, err := open(Config{System: s.sys, Self: 1, Data: dir})
		if err != nil {
			if !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), "damaged") || strings.Contains(err.Error(), "\n") {
				t.Errorf("damaged at byte %d, it is refused by %q", at, err)
			}
			if got, err := os.ReadFile(name); err != nil || string(got) != string(damaged) {
				t.Errorf("damaged at byte %d, the file is changed, %v", at, err)
			}
			continue
		}
		taken++ // these bytes are not used
		if kept := s.machine.FormatState(1, n.agent.kept.Encode()); !strings.Contains(kept, "Total: 5,") {
			t.Errorf("damaged at byte %d, it is taken for %s", at, kept)
		}
		_ = n.store.Close()
	}
	if taken == 0 || taken*step >= len(whole)-5*64 {
		t.Errorf("of %d bytes, damage anywhere is taken %d times", len(whole), taken)
	}
	for _, short := range []int{0, 100, len(whole) / 2} {
		if err := os.WriteFile(name, whole[:short], 0o666); err != nil {
			t.Fatal(err)
		}
		refused(s.c, "is damaged, or was not written by caulk")
	}
}

func TestADanglingLinkIsNoNewNode(t *testing.T) {
	folder := t.TempDir()
	if err := os.Symlink(filepath.Join(folder, "volume", DiskName), filepath.Join(folder, DiskName)); err != nil {
		t.Skip(err)
	}
	_, err := Start(Config{System: tills(t), Self: 1, Data: folder})
	if err == nil || !strings.Contains(err.Error(), "which does not exist: mount its volume") {
		t.Errorf("the error is %v", err)
	}
}
