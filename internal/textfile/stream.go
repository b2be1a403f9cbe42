package textfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// The size of a stream is known only at its end, and it may have none. So a long stream waits in a temporary file until it is known
// to be within its limit.

// shortStream is the most bytes of a stream that stay in memory.
const shortStream = 4 << 20

// readUnsized returns the text of a stream whose size is unknown.
func readUnsized(stream io.Reader, name string, kind Kind) ([]byte, error) {
	var head bytes.Buffer
	beginning, err := readSized(io.TeeReader(io.LimitReader(stream, shortStream), &head), name, kind)
	if err != nil || head.Len() < shortStream {
		return beginning, err
	}
	if kind == Report && !canBeginJSON(beginning) {
		return nil, cannotRead(name, fmt.Errorf("it is not JSON: %w", Unmarshal(beginning, new(json.RawMessage))))
	}
	whole := io.MultiReader(&head, stream)
	temp, err := os.CreateTemp("", "caulk-input")
	if err != nil { // the limit still holds
		return readSized(whole, name, kind)
	}
	_ = os.Remove(temp.Name()) // at once where the system allows it, because the program can be killed
	defer os.Remove(temp.Name())
	defer temp.Close()
	rest, err := spool(temp, &limited{from: whole, name: name, kind: kind})
	if err != nil {
		return nil, err
	}
	return readSized(rest, name, kind)
}

// spool copies a stream to an empty file, and returns a reader of all its bytes. If the disk is full, that reader goes on with the stream.
func spool(file *os.File, stream io.Reader) (io.Reader, error) {
	buffer := make([]byte, 1<<16)
	var size int64
	for {
		n, err := stream.Read(buffer)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		written, writeErr := file.Write(buffer[:n])
		size += int64(written)
		if err != nil || writeErr != nil {
			rest := io.MultiReader(io.NewSectionReader(file, 0, size), bytes.NewReader(buffer[written:n]))
			if err == nil {
				rest = io.MultiReader(rest, stream)
			}
			return rest, nil
		}
	}
}

// canBeginJSON reports whether some continuation makes a text one JSON value.
func canBeginJSON(text []byte) bool {
	decoder := json.NewDecoder(bytes.NewReader(text))
	err := decoder.Decode(new(json.RawMessage))
	if err == nil {
		return len(bytes.TrimSpace(text[decoder.InputOffset():])) == 0
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
