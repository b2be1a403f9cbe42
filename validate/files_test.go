package validate_test

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/internal/sys/checkout"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/validate"
)

// firstTraces returns a folder with the traces that the first release has written for an algorithm.
// change can be nil, or changes the one of agent 1.
func firstTraces(t *testing.T, algo string, change func([]byte) []byte) string {
	t.Helper()
	checkout.Require(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	archive, err := zip.OpenReader("testdata/f13cef4/traces.zip")
	must(err)
	defer archive.Close()
	traces, err := fs.Sub(archive, algo)
	must(err)
	dir := t.TempDir()
	must(os.CopyFS(dir, traces))
	if change != nil {
		text, err := fs.ReadFile(traces, "agent-1.jsonl")
		must(err)
		must(os.WriteFile(filepath.Join(dir, "agent-1.jsonl"), change(text), 0o666))
	}
	return dir
}

func checkFolder(dir string) (*validate.Report, error) {
	setting, files, err := validate.Setting([]string{dir})
	if err != nil {
		return nil, err
	}
	all := algos.All()
	sys, err := setting.System(&all[slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Name == setting.Algo })])
	if err != nil {
		return nil, err
	}
	return validate.Check(&sys, files, nil)
}

func wantValid(t *testing.T, dir string, steps int) {
	t.Helper()
	r, err := checkFolder(dir)
	if err != nil || r.Verdict != validate.Valid || r.Steps != steps || r.Assumed > 0 {
		t.Errorf("got %+v, %v; want %d valid steps", r, err, steps)
	}
}

// The digests in these traces are of states that today's agents do not have. They must not be called invalid.
func TestFirstPaxosRegisterIsRefused(t *testing.T) {
	r, err := checkFolder(firstTraces(t, "paxosregister", nil))
	if err == nil || !strings.Contains(err.Error(), "its states have other types") || !strings.HasSuffix(err.Error(), "use the build that wrote it") {
		t.Errorf("got %+v, %v; want a refusal", r, err)
	}
}

// The types of these algorithms have changed since.
func TestTracesOfFirstRelease(t *testing.T) {
	for algo, steps := range map[string]int{
		"mark5": 42, "mark6": 44, "mark7": 52, "paxossynod": 44, "raft": 24, "cache": 27, "ricartagrawala": 18,
		"master": 17, "master-oracle": 16, "master-duel": 8, "xsync": 15, "speculator": 17,
	} {
		t.Run(algo, func(t *testing.T) {
			if algo != "mark7" {
				longtest.Require(t)
			}
			wantValid(t, firstTraces(t, algo, nil), steps)
		})
	}
}

// A translated trace is checked as strictly as any other.
func TestChangedTraceOfFirstRelease(t *testing.T) {
	for _, field := range []string{`"after":"`, `"body":"`} {
		r, err := checkFolder(firstTraces(t, "speculator", func(text []byte) []byte {
			return bytes.Replace(text, []byte(field), []byte(field+"0000"), 1)
		}))
		if err != nil || r.FirstInvalid == nil {
			t.Errorf("with a changed %s: %+v, %v", field, r, err)
		}
	}
}

func TestTracesAsPeopleSaveThem(t *testing.T) {
	for name, change := range map[string]func([]byte) []byte{
		"blank lines":     func(b []byte) []byte { return []byte("\n" + strings.ReplaceAll(string(b), "\n", "\r\n \r\n") + " ") },
		"BOM":             func(b []byte) []byte { return append([]byte("\ufeff"), b...) },
		"no last newline": bytes.TrimSpace,
		"indented": func(b []byte) []byte {
			var indented bytes.Buffer
			for line := range bytes.Lines(b) {
				_ = json.Indent(&indented, line, "", "  ") // the line is JSON
			}
			return indented.Bytes()
		},
		"UTF-16": func(b []byte) []byte {
			b, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(b) // ASCII causes no error
			return b
		},
	} {
		t.Run(name, func(t *testing.T) { wantValid(t, firstTraces(t, "xsync", change), 15) })
	}
}

// Such a file has no complete line, but must not count as one that a crash has left empty.
func TestLinesThatEndInCR(t *testing.T) {
	r, err := checkFolder(firstTraces(t, "xsync", func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r")) }))
	if err == nil || !strings.Contains(err.Error(), "end in CR") {
		t.Errorf("got %+v, %v", r, err)
	}
}

// Zeros cost no memory. Those that a power failure leaves are a missing part.
func TestZeros(t *testing.T) {
	empty := func([]byte) []byte { return nil }
	for _, c := range []struct {
		name    string
		change  func([]byte) []byte
		size    int64
		refusal string
	}{
		{"only zeros", empty, 4096, ""},
		{"zeros at the end", nil, 32 << 20, ""},
		{"too large", empty, 3 << 30, "larger than 1024 MiB"},
		{"not text", func(b []byte) []byte { return append([]byte{0}, b...) }, 4096, "it is not text"},
	} {
		dir := firstTraces(t, "xsync", c.change)
		if err := os.Truncate(filepath.Join(dir, "agent-1.jsonl"), c.size); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r, err := checkFolder(dir)
		runtime.ReadMemStats(&after)
		switch allocated := after.TotalAlloc - before.TotalAlloc; {
		case allocated > 16<<20:
			t.Errorf("%s: %d bytes were allocated", c.name, allocated)
		case c.refusal == "" && (err != nil || r.Verdict != validate.Valid):
			t.Errorf("%s: %+v, %v", c.name, r, err)
		case c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)):
			t.Errorf("%s: the error is %v", c.name, err)
		}
	}
}

func TestNamesThatHaveChangedOnTheWay(t *testing.T) {
	whole, err := checkFolder(firstTraces(t, "xsync", nil))
	if err != nil || whole.Warnings != nil {
		t.Fatalf("got %+v, %v", whole, err)
	}
	for _, name := range []string{"Agent-1.jsonl", "AGENT-1.JSONL", "agent-1.jsonl.txt", "agent-1.jsonl.TXT"} {
		dir := firstTraces(t, "xsync", nil)
		if err := os.Rename(filepath.Join(dir, "agent-1.jsonl"), filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		for _, other := range []string{"._agent-2.jsonl", "agent-2.jsonl.txt"} { // the file with the right name wins
			if err := os.WriteFile(filepath.Join(dir, other), []byte("no trace\n"), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		wantValid(t, dir, whole.Steps)
	}
}

func TestUnknownAndRepeatedKeysGetWarnings(t *testing.T) {
	dir := firstTraces(t, "xsync", func(text []byte) []byte {
		text = bytes.Replace(text, []byte(`"setting":{`), []byte(`"setting":{"netwrok":"fifo",`), 1)
		return bytes.ReplaceAll(text, []byte(`{"step":{`), []byte(`{"step":{"seq":99,`))
	})
	r, err := checkFolder(dir)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "agent-1.jsonl")
	want := []string{
		file + `: line 1: the key "netwrok" is unknown, and is ignored: check its spelling`,
		file + `: line 2: the key "seq" is there twice, and its last value counts: remove one`,
	}
	if r.Verdict != validate.Valid || !slices.Equal(r.Warnings, want) {
		t.Errorf("%s, with the warnings %q, want %q", r.Verdict, r.Warnings, want)
	}
}
