// Package textfile reads the text files that users pass to commands. It accepts the encodings in
// which editors and shells save them, and limits their size.
//
// A file is UTF-8, unless a byte order mark says that it is UTF-16. Callers get UTF-8 without the
// mark. Each error has one line, and names the file if it has a name.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
)

// Kind is a kind of input. It determines the size limit.
type Kind int

// The kinds of input.
const (
	Config Kind = iota // the file of --config
	Report             // a JSON report, a path file or a list of labels
	Trace              // one file of a node's trace
	Script             // SQL, such as a migration
)

// kinds has the limits, which docs/reference/commands.md states. They count the bytes as they are stored.
var kinds = [...]struct {
	name  string
	limit int64
}{
	Config: {"a configuration", 1 << 20},
	Report: {"a report or a path file", 256 << 20},
	Trace:  {"a file of a trace", 1 << 30}, // a node starts a new file at 64 MiB
	Script: {"a script", 256 << 20},
}

func (k Kind) tooLarge() error {
	return fmt.Errorf("it is larger than %d MiB, the limit for %s: check that it is the right file", kinds[k].limit>>20, kinds[k].name)
}

// ErrBinary is the cause of the error for a file that has a zero byte at its beginning.
var ErrBinary = errors.New("it is not text: it must be UTF-8, or UTF-16 with a byte order mark")

// File is an open file. The caller must close it.
type File struct {
	io.Reader       // the text
	io.Closer       // the file
	Size      int64 // in bytes as stored, when it was opened
}

// Open opens a file. What is appended later to a regular file is not read. A regular file that is
// too large is refused at once; reading from a pipe fails when it passes the limit.
func Open(name string, kind Kind) (*File, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, cannotRead(name, err)
	}
	file, err := newFile(f, name, kind)
	if err != nil {
		f.Close()
	}
	return file, err
}

func newFile(f *os.File, name string, kind Kind) (*File, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, cannotRead(name, err)
	}
	var stored io.Reader = f
	if info.Mode().IsRegular() {
		if info.Size() > kinds[kind].limit {
			return nil, cannotRead(name, kind.tooLarge())
		}
		stored = io.LimitReader(f, info.Size())
	}
	text, err := decode(stored, name, kind)
	if err != nil {
		return nil, err
	}
	return &File{text, f, info.Size()}, nil
}

// Read returns the whole text of a file.
func Read(name string, kind Kind) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, cannotRead(name, err)
	}
	defer f.Close()
	return ReadStream(f, name, kind)
}

// ReadStream is Read for an open file, or for a stream such as standard input. The name is for errors, and can be empty.
func ReadStream(stored io.Reader, name string, kind Kind) ([]byte, error) {
	switch stored := stored.(type) {
	case *bytes.Reader, *strings.Reader:
		return readSized(stored, name, kind)
	case *os.File:
		if info, err := stored.Stat(); err != nil || info.Mode().IsRegular() {
			file, err := newFile(stored, name, kind)
			if err != nil {
				return nil, err
			}
			return readText(file, name, kind)
		}
	}
	return readUnsized(stored, name, kind)
}

// readSized is ReadStream for bytes that are known to end.
func readSized(stored io.Reader, name string, kind Kind) ([]byte, error) {
	from, err := decode(stored, name, kind)
	if err != nil {
		return nil, err
	}
	return readText(from, name, kind)
}

func readText(from io.Reader, name string, kind Kind) ([]byte, error) {
	text, err := io.ReadAll(from)
	if err != nil {
		return nil, err
	}
	if kind == Report && countElements(text) > maxElements {
		return nil, cannotRead(name, errTooLong)
	}
	return text, nil
}

// Decode is Read for the content of a file, as go:embed provides it.
func Decode(content string, kind Kind) (string, error) {
	text, err := ReadStream(strings.NewReader(content), "", kind)
	return string(text), err
}

func decode(stored io.Reader, name string, kind Kind) (io.Reader, error) {
	stored = &limited{from: stored, name: name, kind: kind}
	text := bufio.NewReader(transform.NewReader(stored, unicode.BOMOverride(transform.Nop)))
	// Only the beginning decides, because a trace can end in zeros after a power failure.
	beginning, err := text.Peek(8)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if bytes.IndexByte(beginning, 0) >= 0 {
		return nil, cannotRead(name, ErrBinary)
	}
	return text, nil
}

// limited fails beyond the limit of its kind. An io.LimitedReader would pretend that the file ends there.
type limited struct {
	from io.Reader
	name string
	kind Kind
	read int64
}

func (l *limited) Read(b []byte) (int, error) {
	n, err := l.from.Read(b)
	l.read += int64(n)
	if l.read > kinds[l.kind].limit {
		return 0, cannotRead(l.name, l.kind.tooLarge())
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return n, cannotRead(l.name, err)
	}
	return n, err
}

func cannotRead(name string, err error) error {
	if name == "" {
		return err
	}
	return fmt.Errorf("cannot read %s: %w", name, wholefile.Bare(err))
}
