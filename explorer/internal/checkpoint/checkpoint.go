// Package checkpoint reads and writes checkpoint files: a line with the name of the format, a
// readable line of JSON, numbers, and a checksum. Package bfs defines the meaning of the
// numbers.
package checkpoint

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"strings"
)

// Schema is the name of the format, and Family the common prefix of all versions.
const (
	Schema = Family + "v1"
	Family = "caulk/checkpoint/"
)

// end precedes the checksum. If it is missing, the file is truncated.
const end = "\nend\n"

// The errors for invalid files.
var (
	ErrNone      = errors.New("it is not a checkpoint")
	ErrTruncated = errors.New("it is truncated")
	ErrDamaged   = errors.New("it is damaged: its checksum is wrong")
	ErrInvalid   = errors.New("it contains invalid data")
)

// Writer writes a checkpoint. Close returns the first error.
type Writer struct {
	*bufio.Writer
	file io.Writer
	sum  hash.Hash
}

// NewWriter starts a checkpoint with a header, which is encoded as JSON.
func NewWriter(file io.Writer, header any) (*Writer, error) {
	text, err := json.Marshal(header)
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	w := &Writer{bufio.NewWriterSize(io.MultiWriter(file, sum), 1<<16), file, sum}
	fmt.Fprintf(w, "%s\n%s\n", Schema, text)
	return w, nil
}

// Number writes a non-negative number.
func (w *Writer) Number(n int) { w.Write(binary.AppendUvarint(w.AvailableBuffer(), uint64(n))) }

// Close writes the end and the checksum. It does not close the file.
func (w *Writer) Close() error {
	w.WriteString(end)
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := w.file.Write(w.sum.Sum(nil))
	return err
}

// Reader reads a checkpoint. After the first error, all methods return zeros.
type Reader struct {
	Err  error
	r    *bufio.Reader
	file *os.File
}

// Open opens a checkpoint, checks that it is complete and undamaged, and reads its header.
func Open(name string, header any) (*Reader, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	if err = checkWhole(f); err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	r := &Reader{r: bufio.NewReaderSize(f, 1<<16), file: f}
	if err == nil {
		err = r.header(header)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return r, nil
}

// Through returns a reader for the rest of a checkpoint that the first of several processes has
// opened. In the others, r is nil. share sends data of the first process to all; each process calls it
// equally often.
func Through(r *Reader, share func(part []byte) []byte) *Reader {
	t := &Reader{r: bufio.NewReaderSize(&shared{from: r, share: share}, 1<<16)}
	if r != nil {
		t.file = r.file
	}
	return t
}

type shared struct {
	from  *Reader
	share func(part []byte) []byte
	rest  []byte
}

func (s *shared) Read(b []byte) (int, error) {
	if len(s.rest) == 0 {
		var part []byte
		if s.from != nil {
			part = make([]byte, 1<<20)
			n, _ := io.ReadFull(s.from.r, part) // the file has been checked
			part = part[:n]
		}
		if s.rest = s.share(part); len(s.rest) == 0 {
			return 0, io.EOF
		}
	}
	n := copy(b, s.rest)
	s.rest = s.rest[n:]
	return n, nil
}

// ReadHeader reads the header of a file, and does not check the rest.
func ReadHeader(name string, header any) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	return (&Reader{r: bufio.NewReader(f)}).header(header)
}

// Is reports whether a file starts like a checkpoint of any version.
func Is(name string) bool {
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	head := make([]byte, len(Family))
	_, err = io.ReadFull(f, head)
	return err == nil && string(head) == Family
}

// checkWhole checks the first line, the end and the checksum of a file.
func checkWhole(f *os.File) error {
	head := make([]byte, 64)
	n, err := io.ReadFull(f, head)
	if err != nil && n == 0 || !errors.Is(err, io.ErrUnexpectedEOF) && err != nil {
		return errorOr(err, ErrNone)
	}
	line, _, _ := strings.Cut(string(head[:n]), "\n")
	if err := checkSchema(line); err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	tail := make([]byte, len(end)+sha256.Size)
	if info.Size() < int64(len(tail)) {
		return ErrTruncated
	}
	if _, err := f.ReadAt(tail, info.Size()-int64(len(tail))); err != nil {
		return err
	}
	if !bytes.HasPrefix(tail, []byte(end)) {
		return ErrTruncated
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, io.NewSectionReader(f, 0, info.Size()-sha256.Size)); err != nil {
		return err
	}
	if !bytes.Equal(sum.Sum(nil), tail[len(end):]) {
		return ErrDamaged
	}
	return nil
}

// errorOr returns err, or other if err is the end of the file.
func errorOr(err, other error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return other
	}
	return err
}

func checkSchema(line string) error {
	switch {
	case line == Schema:
		return nil
	case strings.HasPrefix(line, Family):
		return fmt.Errorf("it is a %.40q, and this caulk reads %s", line, Schema)
	}
	return ErrNone
}

func (r *Reader) header(into any) error {
	line, err := r.r.ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if err := checkSchema(strings.TrimSuffix(line, "\n")); err != nil {
		return err
	}
	text, err := r.r.ReadBytes('\n')
	if err != nil {
		return errorOr(err, ErrTruncated)
	}
	if json.Unmarshal(text, into) != nil {
		return ErrInvalid
	}
	return nil
}

// Close closes the file. It returns the first error, or ErrInvalid if there is more data.
func (r *Reader) Close() error {
	defer r.file.Close()
	last := make([]byte, len(end))
	if r.Bytes(last); r.Err == nil && string(last) != end {
		r.Err = ErrInvalid
	}
	return r.Err
}

// Size returns the size of the file in bytes, or 0 if it is unknown.
func (r *Reader) Size() int64 {
	info, err := r.file.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}

// Fail records an error, if it is the first.
func (r *Reader) Fail(err error) {
	if r.Err == nil {
		r.Err = errorOr(err, ErrInvalid)
	}
}

// Number reads a number, which must be less than limit.
func (r *Reader) Number(limit int) int {
	if r.Err != nil {
		return 0
	}
	n, err := binary.ReadUvarint(r.r)
	if err == nil && n >= uint64(limit) {
		err = ErrInvalid
	}
	if err != nil {
		r.Fail(err)
		return 0
	}
	return int(n)
}

// Bytes fills a slice.
func (r *Reader) Bytes(into []byte) {
	if r.Err != nil {
		return
	}
	if _, err := io.ReadFull(r.r, into); err != nil {
		r.Fail(err)
	}
}
