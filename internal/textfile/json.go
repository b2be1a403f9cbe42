package textfile

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Unmarshal is json.Unmarshal with errors for users: they name the line, and no type of Go.
func Unmarshal(text []byte, v any) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return errors.New("it is empty")
	}
	err := json.Unmarshal(text, v)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w%s", lineBefore(text, syntax.Offset), err, cure(text[:min(syntax.Offset, int64(len(text)))]))
	}
	mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	if mismatch.Field == "" {
		return errors.New("it is a JSON " + mismatch.Value)
	}
	return fmt.Errorf("line %d: %.60q has the wrong type: %s", lineBefore(text, mismatch.Offset), mismatch.Field, mismatch.Value)
}

// cure returns a clause for the usual mistakes of people who write or paste JSON, or "". The text ends with the first wrong byte.
func cure(text []byte) string {
	endsIn := func(text []byte, chars string) bool {
		return len(text) > 0 && strings.IndexByte(chars, text[len(text)-1]) >= 0
	}
	switch {
	case json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)) == io.ErrUnexpectedEOF: // no byte is wrong
	case endsIn(text, "}]") && endsIn(bytes.TrimSpace(text[:len(text)-1]), ","):
		return "; remove the comma before it"
	case endsIn(text, "/#"):
		return "; JSON has no comments"
	case endsIn(text, "`"):
		return "; remove the fence of Markdown"
	}
	return ""
}

// LineOf returns the line of a value in a JSON text, counted from 1. The path to the value consists of keys, whose case does not
// matter, and of indexes in lists. If the value is missing, the line is that of the last part of the path that exists.
func LineOf(text []byte, path ...string) int {
	d := tokensOf(text)
	var offset int64
	for found := 0; found <= len(path); {
		if _, err := d.ReadToken(); err != nil {
			break
		}
		if slices.EqualFunc(slices.Collect(d.StackPointer().Tokens()), path[:found], strings.EqualFold) {
			offset = d.InputOffset()
			found++
		}
	}
	return lineBefore(text, offset)
}

// tokensOf returns a decoder that accepts what json.Unmarshal accepts.
func tokensOf(text []byte) *jsontext.Decoder {
	return jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// lineBefore returns the line of the byte before an offset. Lines can end in LF, CR LF or CR.
func lineBefore(text []byte, offset int64) int {
	before := bytes.TrimRight(text[:min(offset, int64(len(text)))], "\r\n") // a line end belongs to its line
	count := func(end string) int { return bytes.Count(before, []byte(end)) }
	return 1 + count("\n") + count("\r") - count("\r\n")
}
