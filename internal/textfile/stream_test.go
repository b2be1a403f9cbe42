package textfile

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// endless repeats a text for ever.
type endless struct {
	text string
	read int
}

func (e *endless) Read(b []byte) (int, error) {
	n := copy(b, e.text[e.read%len(e.text):])
	e.read += n
	return n, nil
}

func repeating(text string) *endless { return &endless{text: strings.Repeat(text, 1<<12)} }

func TestAnEndlessStreamIsRefusedEarlyIfItIsNoJSON(t *testing.T) {
	for text, want := range map[string]string{
		"y\n":  "it is not JSON: line 1",
		"{}\n": "it is not JSON: line 2",
		"[":    "it is not JSON: line 1: exceeded max depth",
	} {
		stream := repeating(text)
		if _, err := ReadStream(stream, "", Report); err == nil || !strings.HasPrefix(err.Error(), want) || stream.read > shortStream {
			t.Errorf("%q: after %d bytes, the error is %v, want %s", text, stream.read, err, want)
		}
	}
}

func TestAnEndlessStreamTakesLittleMemory(t *testing.T) {
	longtest.Require(t)
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := ReadStream(io.MultiReader(strings.NewReader(`["`), repeating("x")), "", Report)
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; err == nil || !strings.Contains(err.Error(), "larger than 256 MiB") || used > 100<<20 {
		t.Errorf("after allocating %d MiB, the error is %v", used>>20, err)
	}
	if left, _ := os.ReadDir(temp); len(left) > 0 {
		t.Errorf("%s is left", left[0].Name())
	}
}

func TestALongStreamIsReadWhole(t *testing.T) {
	longtest.Require(t)
	temp := t.TempDir()
	for _, folder := range []string{temp, filepath.Join(temp, "missing")} {
		t.Setenv("TMPDIR", folder)
		for _, length := range []int{shortStream - 7, shortStream + 100_000} {
			text := `["` + strings.Repeat("x", length) + `"]`
			got, err := ReadStream(bytes.NewBufferString("\ufeff"+text), "", Report)
			if err != nil || string(got) != text {
				t.Errorf("in %s: %d of %d bytes, %v", folder, len(got), len(text), err)
			}
		}
	}
}

func TestSpoolWithAFullDisk(t *testing.T) {
	readOnly, err := os.Open(save(t, nil))
	if err != nil {
		t.Fatal(err)
	}
	defer readOnly.Close()
	text := strings.Repeat("0123456789", 20_000)
	rest, err := spool(readOnly, strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(rest); err != nil || string(got) != text {
		t.Errorf("%d of %d bytes, %v", len(got), len(text), err)
	}
}
