package textfile

import "reflect"

// LineKeys is IgnoredKeys for a file with a JSON text in each line. Such a file can have millions of lines, but few of them differ in
// their keys, so each arrangement of keys is checked once. The zero value is ready.
type LineKeys[T any] struct {
	checker keyChecker
	checked map[string]bool
	shape   []byte
}

// maxShapes limits the memory. Lines of further shapes are checked each time.
const maxShapes = 1024

// Check checks a JSON text that begins in a line of the file.
func (l *LineKeys[T]) Check(text []byte, line int) {
	l.shape = appendShape(l.shape[:0], text)
	if l.checked[string(l.shape)] || len(l.checker.warnings) == mostWarnings {
		return
	}
	if l.checked == nil {
		l.checked = map[string]bool{}
	}
	if len(l.checked) < maxShapes {
		l.checked[string(l.shape)] = true
	}
	l.checker.check(reflect.TypeFor[T](), text, line)
}

// Warnings returns the warnings about all lines so far.
func (l *LineKeys[T]) Warnings() []string { return l.checker.warnings }

// appendShape appends the brackets and keys of a JSON text.
func appendShape(shape, text []byte) []byte {
	var last []byte // string
	for i := 0; i < len(text); i++ {
		switch c := text[i]; c {
		case '"':
			end := endOfString(text, i)
			last = text[i:end]
			i = end
		case ':':
			shape = append(append(shape, last...), '"')
		case '{', '}', '[', ']':
			shape = append(shape, c)
		}
	}
	return shape
}
