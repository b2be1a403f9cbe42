package tracelog

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// Writer writes the trace of one agent. It must not be used concurrently.
type Writer struct {
	dir   string
	agent model.ID

	// FileBytes is the size from which on a file is Full. Files is how many files are
	// kept, including the current one.
	FileBytes int64
	Files     int

	file    *os.File
	out     *bufio.Writer
	written int64 // number of bytes in file
}

const (
	defaultFileBytes = 64 << 20
	defaultFiles     = 16
)

// NewWriter returns a writer to an existing folder, with the default limits. It
// changes nothing on disk before Begin.
func NewWriter(dir string, agent model.ID) *Writer {
	return &Writer{dir: dir, agent: agent, FileBytes: defaultFileBytes, Files: defaultFiles}
}

// Begin closes and renames the current file, if any, removes the oldest files, and
// begins a new one. It sets File and Before of the head, and flushes it. A current file
// without a complete head is removed, since it has no information. Only its owner can read
// the new file, because it contains states and messages.
func (w *Writer) Begin(h Head) error {
	if err := w.Close(); err != nil {
		return err
	}
	var err error
	if h.File, h.Before, err = w.rotate(); err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(w.dir, Name(w.agent, 0)), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	w.file, w.out, w.written = f, bufio.NewWriterSize(f, 1<<16), 0
	if err := w.Write(Line{Head: &h}); err != nil {
		return err
	}
	return w.Flush()
}

// rotate renames the current file and removes the oldest files. It returns the number
// of the next file, and the size of the previous one.
func (w *Writer) rotate() (number int, previous int64, err error) {
	files, err := List(w.dir)
	if err != nil {
		return 0, 0, err
	}
	files = slices.DeleteFunc(files, func(f File) bool { return f.Agent != w.agent })
	number = 1
	for _, f := range files {
		number = max(number, f.Rotation+1)
	}
	if last := len(files) - 1; last >= 0 && files[last].Rotation == 0 { // the current file
		old := files[last].Path
		complete, err := hasHead(old)
		if err == nil && complete {
			files[last].Path = filepath.Join(w.dir, Name(w.agent, number))
			number++
			err = os.Rename(old, files[last].Path)
		} else if err == nil {
			files = files[:last]
			err = os.Remove(old)
		}
		if err != nil {
			return 0, 0, err
		}
	}
	if len(files) > 0 {
		info, err := os.Stat(files[len(files)-1].Path)
		if err != nil {
			return 0, 0, err
		}
		previous = info.Size()
	}
	for len(files) > max(w.Files, 1)-1 {
		if err := os.Remove(files[0].Path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return 0, 0, err
		}
		files = files[1:]
	}
	return number, previous, nil
}

// hasHead reports whether the first line of a file is complete.
func hasHead(name string) (bool, error) {
	f, err := os.Open(name)
	if err != nil {
		return false, err
	}
	defer f.Close()
	_, err = NewReader(f).line()
	if errors.Is(err, io.EOF) || errors.Is(err, ErrCut) {
		return false, nil
	}
	if errors.As(err, new(*FormatError)) { // it is too long to read, but must not be removed
		return true, nil
	}
	return true, err
}

// Write adds a line to the buffer. Flush writes it to the file.
func (w *Writer) Write(l Line) error {
	text, err := json.Marshal(l)
	if err != nil {
		return err
	}
	n, err := w.out.Write(append(text, '\n'))
	w.written += int64(n)
	return err
}

// Full reports whether it is time to Begin a new file.
func (w *Writer) Full() bool { return w.written >= w.FileBytes }

// Flush passes all lines to the operating system. They survive a crash of the process,
// but not of the machine.
func (w *Writer) Flush() error { return w.out.Flush() }

// Close flushes and closes the current file, if any.
func (w *Writer) Close() error {
	if w.file == nil {
		return nil
	}
	err := errors.Join(w.out.Flush(), w.file.Close())
	w.file, w.out = nil, nil
	return err
}

// File is a file of a trace folder.
type File struct {
	Path     string
	Agent    model.ID
	Rotation int // the K of agent-N.K.jsonl; 0 for agent-N.jsonl, which is the newest
}

// Name returns the name of a file in its folder.
func Name(agent model.ID, rotation int) string {
	if rotation == 0 {
		return fmt.Sprintf("agent-%d.jsonl", agent)
	}
	return fmt.Sprintf("agent-%d.%d.jsonl", agent, rotation)
}

// ParseName is the inverse of Name for a path in any folder. It returns false for all
// other names.
func ParseName(path string) (f File, ok bool) {
	f.Path = path
	name := filepath.Base(path)
	_, _ = fmt.Sscanf(name, "agent-%d.%d.jsonl", &f.Agent, &f.Rotation) // agent-N.jsonl sets Agent only
	return f, name == Name(f.Agent, f.Rotation)
}

// List returns the traces in a folder by agent, and for each agent from the oldest to
// the newest. It ignores files with other names.
func List(dir string) ([]File, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var files []File
	for _, e := range entries {
		if f, ok := ParseName(filepath.Join(dir, e.Name())); ok && !e.IsDir() {
			files = append(files, f)
		}
	}
	order := func(f File) int { return cmp.Or(f.Rotation, math.MaxInt) }
	slices.SortFunc(files, func(a, b File) int {
		return cmp.Or(cmp.Compare(a.Agent, b.Agent), cmp.Compare(order(a), order(b)))
	})
	return files, nil
}
