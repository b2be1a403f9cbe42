package validate

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/internal/textfile"
	"github.com/caulk-go/caulk/trace"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Setting returns the setting of the system that traces are of, as their heads name
// it, and the files: those in paths, and those of the folders in paths, by agent and
// age. In a folder, a name can have another letter case, or a further ".txt". Setting skips
// files without a complete first line: a node leaves such a file when it is killed while it creates it. It returns a one-line error if there is no trace, or
// if the traces are of different systems. Local parameters are those of the latest file.
func Setting(paths []string) (trace.Setting, []string, error) {
	files, err := listFiles(paths)
	if err != nil {
		return trace.Setting{}, nil, err
	}
	var latest tracelog.Head
	var traces []string
	for _, name := range files {
		s, err := load(name, 1)
		switch {
		case errors.Is(err, errNoHead):
			continue
		case err != nil:
			return trace.Setting{}, nil, err
		case len(traces) > 0 && !cmp.Equal(sharedSetting(s.head), sharedSetting(latest)):
			return trace.Setting{}, nil, fmt.Errorf("%s and %s are of different systems: give the traces of one run", traces[0], name)
		case len(traces) == 0 || s.head.At > latest.At:
			latest = s.head
		}
		traces = append(traces, name)
	}
	if len(traces) == 0 {
		return trace.Setting{}, nil, fmt.Errorf("%s is not a trace: %w", files[0], errNoHead)
	}
	return latest.Setting, traces, nil
}

// sharedSetting returns the part of a head's setting that all nodes of a run have in common.
func sharedSetting(h tracelog.Head) trace.Setting {
	s := h.Setting
	s.Params = maps.Clone(s.Params)
	for _, name := range h.Local {
		delete(s.Params, name)
	}
	return s
}

var errNoHead = errors.New("it is empty, or ends in the middle of its first line")

func cannotRead(path string, err error) error {
	return fmt.Errorf("cannot read %s: %w", path, wholefile.Bare(err))
}

// load reads a file, up to a number of lines.
func load(name string, lines int) (*segment, error) {
	f, err := textfile.Open(name, textfile.Trace)
	if errors.Is(err, textfile.ErrBinary) && hasNoLine(name) {
		return nil, fmt.Errorf("%s is not a trace: %w", name, errNoHead)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text := &ending{from: f}
	reader := tracelog.NewReader(text)
	first, err := reader.Next()
	switch {
	case errors.Is(err, io.EOF) || errors.Is(err, tracelog.ErrCut):
		return nil, fmt.Errorf("%s is not a trace: %w", name, errNoHead)
	case errors.As(err, new(*tracelog.FormatError)):
		return nil, fmt.Errorf("%s is not a trace: %w", name, err)
	case err != nil:
		return nil, err
	}
	file, named := parseName(name)
	s := &segment{head: *first.Head, number: first.Head.File, size: f.Size, rotated: named && file.Rotation > 0}
	for err == nil && reader.Number() < lines {
		var line tracelog.Line
		if line, err = reader.Next(); err == nil {
			s.add(line, Place{name, reader.Number()})
		}
	}
	s.warnings = reader.Warnings()
	s.cut = errors.Is(err, tracelog.ErrCut)
	if errors.Is(err, io.EOF) && !text.endsLine {
		s.size++ // an editor can have removed the last newline, which the head of the next file counts
	}
	if format, ok := errors.AsType[*tracelog.FormatError](err); ok {
		s.addDefect(Place{name, format.Line}, "%s", format.Why)
		s.steps[len(s.steps)-1].unreadable = true
	} else if err != nil && !s.cut && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return s, nil
}

// ending is a reader that notes whether the text so far ends in a newline.
type ending struct {
	from     io.Reader
	endsLine bool
}

func (e *ending) Read(b []byte) (int, error) {
	n, err := e.from.Read(b)
	if n > 0 {
		e.endsLine = b[n-1] == '\n'
	}
	return n, err
}

// hasNoLine reports whether a file that is not text lacks a complete line. After a power failure,
// a new file can consist of zeros.
func hasNoLine(name string) bool {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = tracelog.NewReader(f).Next()
	return errors.Is(err, tracelog.ErrCut)
}
