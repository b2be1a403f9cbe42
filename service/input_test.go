package service_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/service"
)

func TestKeptPathIsReadLikeOtherInput(t *testing.T) {
	dir := t.TempDir()
	runFailing(t, dir, "payment", true, "-caulk.keep")
	files, _ := filepath.Glob(filepath.Join(dir, "testdata", "caulk", "TestFailing", "*.json"))
	if len(files) != 1 {
		t.Fatalf("the files are %q", files)
	}
	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	saved := "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")
	if err := os.WriteFile(files[0], []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}
	mustContain(t, runFailing(t, dir, "payment", true), "so there was no search")

	typed := strings.NewReplacer(`"lossy"`, `"losy"`, `"label":"`, `"label":" `, ` 1","from"`, ` 1 ","from"`).Replace(string(text))
	if err := os.WriteFile(files[0], []byte(typed), 0o600); err != nil {
		t.Fatal(err)
	}
	mustContain(t, runFailing(t, dir, "payment", true), "so there was no search", `line 1: the key "losy" is unknown`)

	if err := os.Truncate(files[0], 257<<20); err != nil {
		t.Fatal(err)
	}
	mustContain(t, runFailing(t, dir, "payment", true), "cannot read the kept path", "larger than 256 MiB")
}

func TestControlCharactersAreNotInVerdicts(t *testing.T) {
	if os.Getenv(failingVariable) == "control" {
		test := pay(true, 1, service.Faults{})
		test.Properties = []model.Property{model.Sometimes("clear\x1b[2J", func(model.View) bool { return false })}
		service.Check(t, test)
		return
	}
	out := runFailing(t, t.TempDir(), "control", true, "-test.run=^"+t.Name()+"$")
	if !strings.Contains(out, "[2J") || strings.Contains(out, "\x1b") {
		t.Errorf("the output is %q", out)
	}
}

func TestControlCharactersAreNotPrinted(t *testing.T) {
	if os.Getenv(failingVariable) == "control" {
		test := pay(true, 1, service.Faults{})
		test.Properties = []model.Property{model.AtEnd("a\abell", func(model.View) error { return errors.New("clear\x1b[2J") })}
		service.Check(t, test)
		return
	}
	out := runFailing(t, t.TempDir(), "control", true, "-test.run=^"+t.Name()+"$")
	mustContain(t, out, "a\uFFFDbell: clear\uFFFD[2J")
	if strings.ContainsAny(out, "\a\x1b") {
		t.Errorf("the output is %q", out)
	}
}
