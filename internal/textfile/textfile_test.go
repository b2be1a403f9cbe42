package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

func save(t *testing.T, data []byte) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "input")
	if err := os.WriteFile(name, data, 0o666); err != nil {
		t.Fatal(err)
	}
	return name
}

func inUTF16(order binary.AppendByteOrder, text string) (data []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return data
}

func TestEncodings(t *testing.T) {
	for _, text := range []string{"", "[]", "{\"head\":1}\n\x00\x00", strings.Repeat("[\"é → 𝄞\"]\r\n", 1000)} {
		for encoding, data := range map[string][]byte{
			"UTF-8":             []byte(text),
			"UTF-8 with a mark": []byte("\ufeff" + text),
			"UTF-16LE":          inUTF16(binary.LittleEndian, "\ufeff"+text),
			"UTF-16BE":          inUTF16(binary.BigEndian, "\ufeff"+text),
		} {
			got, err := Read(save(t, data), Config)
			if err != nil || string(got) != text {
				t.Errorf("a file in %s: %.20q, %v; want %.20q", encoding, got, err, text)
			}
			got, err = ReadStream(iotest.OneByteReader(bytes.NewReader(data)), "pipe", Config)
			if err != nil || string(got) != text {
				t.Errorf("a stream in %s: %.20q, %v; want %.20q", encoding, got, err, text)
			}
		}
	}
}

func TestBinaryIsRefusedAtOnce(t *testing.T) {
	for _, data := range [][]byte{make([]byte, 1<<20), inUTF16(binary.LittleEndian, "[]")} {
		stream := bytes.NewReader(data)
		_, err := ReadStream(stream, "pipe", Report)
		if read := len(data) - stream.Len(); !errors.Is(err, ErrBinary) || read > 1<<16 {
			t.Errorf("%.8q: %v, after %d bytes", data, err, read)
		}
	}
}

func TestLimit(t *testing.T) {
	data := bytes.Repeat([]byte(" "), 1<<20)
	if got, err := Read(save(t, data), Config); err != nil || len(got) != len(data) {
		t.Errorf("at the limit: %d bytes, %v", len(got), err)
	}
	data = append(data, ' ')
	_, ofFile := Open(save(t, data), Config)
	_, ofStream := ReadStream(bytes.NewReader(data), "input", Config)
	for _, err := range []error{ofFile, ofStream} {
		if err == nil || !strings.Contains(err.Error(), "input: it is larger than 1 MiB, the limit for a configuration") {
			t.Errorf("beyond the limit: %v", err)
		}
	}
}

func TestWhatIsAppendedLaterIsNotRead(t *testing.T) {
	const first = "the first line\n"
	name := save(t, []byte(first))
	f, err := Open(name, Trace)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := os.WriteFile(name, []byte(first+"the second"), 0o666); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(f); err != nil || string(got) != first || f.Size != int64(len(first)) {
		t.Errorf("%q of %d bytes, %v", got, f.Size, err)
	}
}

func TestErrorsNameTheFileOnce(t *testing.T) {
	folder := t.TempDir()
	for _, name := range []string{folder, filepath.Join(folder, "missing")} {
		if _, err := Read(name, Report); err == nil || strings.Count(err.Error(), name) != 1 {
			t.Errorf("%s: %v", name, err)
		}
	}
}
