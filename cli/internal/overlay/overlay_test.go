package overlay

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/parser"
	"go/token"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/harness/source"
	"github.com/caulk-go/caulk/internal/longtest"
)

func installed(t *testing.T) (tc Toolchain) {
	output, err := exec.Command("go", "env", "-json", "GOROOT", "GOVERSION").Output()
	if err == nil {
		err = json.Unmarshal(output, &tc)
	}
	if err != nil {
		t.Fatal(err)
	}
	release, _, _ := strings.Cut(tc.GOVERSION, " ")
	if _, isSupported := releases[version.Lang(release)]; !isSupported {
		t.Skip("there are no edits for " + release)
	}
	return tc
}

func replacements(t *testing.T, o Overlay) map[string]string {
	var overlay struct{ Replace map[string]string }
	text, err := os.ReadFile(o.File)
	if err == nil {
		err = json.Unmarshal(text, &overlay)
	}
	if err != nil {
		t.Fatal(err)
	}
	return overlay.Replace
}

// A library that expects another variant could miss executions, and still say "holds".
func TestProtocolRisesWithEachChange(t *testing.T) {
	const recorded = "protocol 2 has the variant b1833c886eb850d4"
	files := map[string][]byte{"edits": fmt.Append(nil, commonEdits(), releases)}
	for name, file := range added {
		text, _ := sources.ReadFile(file)
		files[name] = bytes.ReplaceAll(text, []byte("\r"), nil)
	}
	if got := fmt.Sprintf("protocol %d has the variant %s", source.Protocol, digest("", files)); got != recorded {
		t.Errorf("%s, but %q is recorded: raise source.Protocol unless only comments have changed, and record the new text", got, recorded)
	}
	if want := fmt.Sprintf("CaulkVersion() int { return %d }", source.Protocol); !bytes.Contains(files["runtime/caulk.go"], []byte(want)) {
		t.Errorf("added/runtime.go.txt lacks %s", want)
	}
}

// Stack traces and debuggers show the original files, so their lines must stay where they are.
func TestEditsKeepLines(t *testing.T) {
	o, err := Prepare(installed(t), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	edited := 0
	for name, replacement := range replacements(t, o) {
		after, _ := os.ReadFile(replacement)
		if _, err := parser.ParseFile(token.NewFileSet(), name, after, parser.SkipObjectResolution); err != nil && filepath.Ext(name) == ".go" {
			t.Error(err)
		}
		before, err := os.ReadFile(name)
		if err != nil { // it is added
			continue
		}
		edited++
		if bytes.Equal(before, after) || bytes.Count(before, []byte("\n")) != bytes.Count(after, []byte("\n")) {
			t.Errorf("%s is unchanged, or has other lines", name)
		}
	}
	if edited == 0 {
		t.Error("no file is edited")
	}
}

func TestCacheIsReusedAndRepaired(t *testing.T) {
	longtest.Require(t)
	tc, cache := installed(t), t.TempDir()
	first, _ := Prepare(tc, cache)
	again, err := Prepare(tc, cache)
	if err != nil || !first.IsNew || again.IsNew || again.File != first.File {
		t.Fatalf("first %+v, then %+v, %v", first, again, err)
	}
	damaged := replacements(t, first)[filepath.Join(tc.GOROOT, "src", "sync", "mutex.go")]
	if err := os.Truncate(damaged, 10); err != nil {
		t.Fatal(err)
	}
	Prepare(tc, cache)
	if text, _ := os.ReadFile(damaged); !bytes.Contains(text, []byte("CaulkPoint")) {
		t.Errorf("the file is still %q", text)
	}
}

func TestDownloadedToolchainGetsAnotherName(t *testing.T) {
	longtest.Require(t)
	if runtime.GOOS == "windows" {
		t.Skip("symbolic links need a privilege")
	}
	tc := installed(t)
	tc.GOMODCACHE = filepath.Dir(tc.GOROOT)
	o, err := Prepare(tc, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(o.GOROOT, "src", "sync")); err != nil || o.GOROOT == tc.GOROOT {
		t.Errorf("GOROOT is %s: %v", o.GOROOT, err)
	}
	for name := range replacements(t, o) {
		if !strings.HasPrefix(name, o.GOROOT) {
			t.Errorf("%s is replaced", name)
		}
	}
}

func TestUnknownToolchainsAreRefused(t *testing.T) {
	changed := t.TempDir()
	os.MkdirAll(filepath.Join(changed, "src", "runtime"), 0o700)
	os.WriteFile(filepath.Join(changed, "src", edits[0].file), []byte("package runtime\n"), 0o600)
	for want, tc := range map[string]Toolchain{
		"needs go1.27, but the go command is go1.99.1": {GOVERSION: "go1.99.1"},
		"the go command is devel":                      {GOVERSION: "devel go1.27-abcdef"},
		edits[0].file + " has 0 matches":               {GOVERSION: "go1.27.0 X:boringcrypto", GOROOT: changed},
	} {
		cache := t.TempDir()
		_, err := Prepare(tc, cache)
		written, _ := os.ReadDir(cache)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") || len(written) > 0 {
			t.Errorf("%v, and %d files; want %q", err, len(written), want)
		}
	}
}
