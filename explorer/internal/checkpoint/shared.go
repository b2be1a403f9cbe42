package checkpoint

import (
	"bufio"
	"io"
)

// Through returns a reader for the rest of a checkpoint that the first of several processes has
// opened. In the others, r is nil. share sends data of the first process to all; each process calls it
// equally often.
func Through(r *Reader, share func(part []byte) []byte) *Reader {
	t := &Reader{r: bufio.NewReaderSize(&shared{from: r, share: share}, 1<<16)}
	if r != nil {
		t.file, t.Former = r.file, r.Former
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
