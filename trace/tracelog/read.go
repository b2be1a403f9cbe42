package tracelog

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/caulk-go/caulk/internal/textfile"
)

// ErrCut is the error for a file that ends in the middle of a line, after all complete
// lines were read. A node that is killed leaves such a file. A last line after the head is
// complete if it lacks only its newline.
var ErrCut = errors.New("it ends in the middle of a line")

// FormatError is the error for a file that is not a trace of this version.
type FormatError struct {
	Line int // counted from 1
	Why  string
}

func (e *FormatError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Why) }

// Reader reads the lines of one file. It must not be used concurrently.
type Reader struct {
	in     *bufio.Reader
	number int  // of the line that Next returned last
	read   int  // lines
	begun  bool // the head has been read
	keys   textfile.Keys[Line]
}

// NewReader returns a reader for a trace from its beginning. It buffers.
func NewReader(r io.Reader) *Reader {
	return &Reader{in: bufio.NewReaderSize(r, 1<<16)}
}

// Number returns the number of the line that Next returned last, counted from 1.
func (r *Reader) Number() int { return r.number }

// Warnings returns a sentence, which begins with the number of a line, for each key in the lines so far that is unknown, or that an
// object has twice. There are at most ten.
func (r *Reader) Warnings() []string { return r.keys.Warnings }

// Next returns the next line that is not blank. If a tool has spread its JSON over several lines, Number
// is that of the first. Next checks that the first line, and no other, is a Head
// with this package's Schema, and that each line has exactly one field set, but not the
// values of the fields. It returns io.EOF at the end, ErrCut if the file ends in the
// middle of a line, a *FormatError if the line is not one of a trace, and otherwise the
// error of the underlying reader. After an error there are no more lines.
func (r *Reader) Next() (Line, error) {
	text, err := r.line()
	if err != nil {
		return Line{}, err
	}
	r.number = r.read
	line, err := r.parse(text)
	if err != nil && openBrackets(text) > 0 {
		text, err = r.continued(text)
		if err != nil {
			return Line{}, err
		}
		line, err = r.parse(text)
	}
	switch {
	case err != nil:
	case !r.begun && line.Head == nil:
		err = errors.New("the first line of a trace must be a head")
	case r.begun && line.Head != nil:
		err = errors.New("only the first line of a trace can be a head")
	}
	if err != nil {
		return Line{}, &FormatError{r.number, err.Error()}
	}
	r.begun = true
	return line, nil
}

// maxLine limits the length of a line. A head contains a whole state.
const maxLine = 256 << 20

// line returns the next line that is not blank.
func (r *Reader) line() ([]byte, error) {
	for {
		text, err := r.untilNewline()
		blank := len(bytes.TrimSpace(text)) == 0
		switch {
		case err == nil:
		case blank || !errors.Is(err, io.EOF):
			return nil, err
		case bytes.Contains(text, []byte("}\r{")): // no node has cut this
			return nil, &FormatError{r.read + 1, "its lines end in CR: save it with LF or CR LF"}
		case !r.begun || isCut(text): // a file with only a head has no step to lose
			return nil, ErrCut
		}
		r.read++
		if !blank {
			return text, nil
		}
	}
}

// isCut reports whether a last line without a newline can be what a node has left of a line: the beginning
// of some JSON, or after a power failure anything with zeros.
func isCut(text []byte) bool {
	err := json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage))
	return errors.Is(err, io.ErrUnexpectedEOF) || bytes.IndexByte(text, 0) >= 0
}

// continued appends lines to the beginning of some JSON until its brackets are closed. No node writes such lines, so
// the end of the file is no ErrCut here: that would hide all that follows a damaged line.
func (r *Reader) continued(text []byte) ([]byte, error) {
	for open := openBrackets(text); open > 0; {
		more, err := r.untilNewline()
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if len(more) == 0 || len(text)+len(more) > maxLine {
			return nil, &FormatError{r.number, "it is not the JSON of a trace: a bracket is not closed"}
		}
		r.read++
		text = append(text, more...)
		open += openBrackets(more)
	}
	return text, nil
}

// openBrackets returns how many more brackets a line of JSON opens than it closes.
func openBrackets(line []byte) (open int) {
	inString := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '{' || c == '[':
			open++
		case c == '}' || c == ']':
			open--
		}
	}
	return open
}

// untilNewline is ReadBytes with limited memory. A line with a zero byte is no JSON, so it keeps only
// its beginning: after a power failure, a file can end in any number of zeros.
func (r *Reader) untilNewline() (text []byte, err error) {
	length, binary := 0, false
	for {
		part, err := r.in.ReadSlice('\n')
		length += len(part)
		if length > maxLine {
			return nil, &FormatError{r.read + 1, fmt.Sprintf("it is longer than %d MiB, the limit for a line of a trace", maxLine>>20)}
		}
		if !binary {
			text = append(text, part...)
			binary = bytes.IndexByte(part, 0) >= 0
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return text, err
		}
	}
}

func (r *Reader) parse(text []byte) (Line, error) {
	line, err := r.keys.Unmarshal(text, r.number)
	if err != nil {
		mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err)
		switch {
		case !ok:
			return Line{}, fmt.Errorf("it is not the JSON of a trace: %w", err)
		case mismatch.Field == "":
			return Line{}, errors.New("it is not a JSON object: each line of a trace is one")
		}
		return Line{}, fmt.Errorf("its %.60q cannot be a %s", mismatch.Field, mismatch.Value)
	}
	fields := 0
	for _, set := range []bool{line.Head != nil, line.Step != nil, line.Commit != nil, line.Stop != nil, line.Panic != nil} {
		if set {
			fields++
		}
	}
	if fields != 1 {
		return Line{}, fmt.Errorf("it has %d of head, step, commit, stop and panic: each line of a trace has one", fields)
	}
	if line.Head != nil && line.Head.Schema != Schema {
		return Line{}, fmt.Errorf("its schema is %q: this version reads %s", line.Head.Schema, Schema)
	}
	return line, nil
}
