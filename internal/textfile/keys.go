package textfile

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// mostWarnings limits the warnings about one file. Each of a million moves can have the same mistake.
const mostWarnings = 10

// strict has the rules of encoding/json, but stops at the first key that is unknown or repeated.
var strict = json.JoinOptions(
	jsonv1.DefaultOptionsV1(),
	jsonv1.ReportErrorsWithLegacySemantics(false),
	json.RejectUnknownMembers(true),
	jsontext.AllowDuplicateNames(false),
)

// IgnoredKeys returns a warning for each key of a JSON text that json.Unmarshal passes over in silence when it fills a T:
// a key that T lacks, and a key that an object has twice. Each warning has one line, and names the line of the key. Where T
// has an interface, or a type with the method UnmarshalJSON, all keys are known. The search ends after ten such keys, and at any
// other mistake.
func IgnoredKeys[T any](text []byte) []string {
	var keys Keys[T]
	keys.check(text, 1)
	return keys.Warnings
}

// Keys is IgnoredKeys for a file with many JSON texts. The zero value is ready.
type Keys[T any] struct {
	Warnings []string // at most ten; the same mistake has only one
}

// Unmarshal decodes a text that begins in a line of the file, as encoding/json does, and adds its warnings.
func (k *Keys[T]) Unmarshal(text []byte, line int) (T, error) {
	value, isClean := k.check(text, line)
	if isClean { // a file can have millions of lines, so decode each only once
		return value, nil
	}
	var lenient T
	err := jsonv1.Unmarshal(text, &lenient)
	return lenient, err
}

// check adds the warnings about a text. It returns the value of a text without any mistake.
func (k *Keys[T]) check(text []byte, line int) (value T, isClean bool) {
	err := json.Unmarshal(text, &value, strict)
	if err == nil {
		return value, true
	}
	// The decoder reports only the first key, but a harmless one must not hide a misspelt one. So remove it, and decode again.
	rest := text
	for range mostWarnings {
		mistake, offset := keyMistake(err)
		if mistake == "" || len(k.Warnings) == mostWarnings {
			break
		}
		if !slices.ContainsFunc(k.Warnings, func(w string) bool { return strings.HasSuffix(w, mistake) }) {
			removed := int64(len(text) - len(rest))
			k.Warnings = append(k.Warnings, fmt.Sprintf("line %d: %s", line-1+lineBefore(text, removed+offset+1), mistake))
		}
		rest = withoutMember(rest, int(offset))
		err = json.Unmarshal(rest, new(T), strict)
	}
	return value, false
}

// keyMistake describes the error for an unknown or repeated key, and returns where that key begins. For other errors it returns "".
func keyMistake(err error) (mistake string, offset int64) {
	if e, ok := errors.AsType[*json.SemanticError](err); ok && e.Err == json.ErrUnknownName {
		return fmt.Sprintf("the key %.60q is unknown, and is ignored: check its spelling", e.JSONPointer.LastToken()), e.ByteOffset
	}
	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok && e.Err == jsontext.ErrDuplicateName {
		return fmt.Sprintf("the key %.60q is there twice, and its last value counts: remove one", e.JSONPointer.LastToken()), e.ByteOffset
	}
	return "", 0
}

// withoutMember returns a JSON text without the member of an object that begins at an offset, or nil if that member is invalid.
func withoutMember(text []byte, begin int) []byte {
	key, _ := tokensOf(text[begin:]).ReadValue() // the error has named it, so it is valid
	_, value, _ := bytes.Cut(text[begin+len(key):], []byte(":"))
	d := tokensOf(value)
	if d.SkipValue() != nil {
		return nil
	}
	before := bytes.TrimSpace(text[:begin])
	after, hasComma := bytes.CutPrefix(bytes.TrimLeft(value[d.InputOffset():], " \t\r\n"), []byte(","))
	if !hasComma {
		before = bytes.TrimSuffix(before, []byte(","))
	}
	return slices.Concat(before, after)
}
