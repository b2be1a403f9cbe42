// Package resp reads and writes the values of the Redis protocol, in versions 2 and 3.
//
// The parsers of Redis clients and of miniredis convert values as they read them. Here, a value
// keeps its exact form, so it can be corrected and sent on.
package resp

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Kind is the type of a value: its first byte.
type Kind byte

// The kinds. Those from Null on exist only in version 3.
const (
	Status  Kind = '+'
	Error   Kind = '-'
	Integer Kind = ':'
	Bulk    Kind = '$'
	Array   Kind = '*'
	Null    Kind = '_'
	Double  Kind = ','
	Set     Kind = '~'
	Map     Kind = '%'
	Push    Kind = '>'
)

// Value is a command or a reply.
type Value struct {
	Kind  Kind
	Nil   bool    // true for Null; in version 2, a Bulk or an Array can be nil
	Text  string  // unless it has items
	Items []Value // of a Map: keys and values in turn
}

// OK returns the usual status.
func OK() Value { return Value{Kind: Status, Text: "OK"} }

// Errorf returns an error. The text starts with its code, such as ERR.
func Errorf(format string, args ...any) Value {
	oneLine := strings.NewReplacer("\r", " ", "\n", " ")
	return Value{Kind: Error, Text: oneLine.Replace(fmt.Sprintf(format, args...))}
}

// Int returns an integer.
func Int(n int64) Value { return Value{Kind: Integer, Text: strconv.FormatInt(n, 10)} }

// String returns a bulk string.
func String(s string) Value { return Value{Kind: Bulk, Text: s} }

// List returns an array.
func List(items ...Value) Value { return Value{Kind: Array, Items: items} }

// Strings returns an array of bulk strings, such as a command.
func Strings(texts ...string) Value {
	v := Value{Kind: Array}
	for _, s := range texts {
		v.Items = append(v.Items, String(s))
	}
	return v
}

// Nil returns the nil Bulk or Array of a version of the protocol.
func Nil(kind Kind, version int) Value {
	if version == 3 {
		kind = Null
	}
	return Value{Kind: kind, Nil: true}
}

// Int returns the value as an integer; 0 if it is none.
func (v Value) Int() int64 {
	n, _ := strconv.ParseInt(v.Text, 10, 64)
	return n
}

// Texts returns the texts of the items.
func (v Value) Texts() []string {
	var texts []string
	for _, item := range v.Items {
		texts = append(texts, item.Text)
	}
	return texts
}

// Field returns the value for a key in a Map, or in an Array of keys and values.
func (v Value) Field(key string) Value {
	for i := 0; i+1 < len(v.Items); i += 2 {
		if v.Items[i].Text == key {
			return v.Items[i+1]
		}
	}
	return Nil(Bulk, 2)
}

func (k Kind) hasItems() bool { return k == Array || k == Set || k == Map || k == Push }

// Append appends the value as it is sent.
func (v Value) Append(b []byte) []byte {
	b = append(b, byte(v.Kind))
	switch {
	case v.Kind == Null:
	case v.Nil:
		b = append(b, "-1"...)
	case v.Kind == Map:
		b = strconv.AppendInt(b, int64(len(v.Items)/2), 10)
	case v.Kind.hasItems():
		b = strconv.AppendInt(b, int64(len(v.Items)), 10)
	case v.Kind == Bulk:
		b = strconv.AppendInt(b, int64(len(v.Text)), 10)
		b = append(append(b, "\r\n"...), v.Text...)
	default:
		b = append(b, v.Text...)
	}
	b = append(b, "\r\n"...)
	for _, item := range v.Items {
		b = item.Append(b)
	}
	return b
}

// String returns the text in paths.
func (v Value) String() string {
	switch {
	case v.Nil:
		return "nil"
	case v.Kind == Error:
		return "error: " + v.Text
	case v.Kind == Bulk:
		return Quote(v.Text)
	case v.Kind.hasItems():
		return fmt.Sprint(v.Items)
	}
	return v.Text
}

// Quote returns a word for paths. It is quoted if necessary. Of a long one, it leaves out the middle.
func Quote(s string) string {
	const kept = 60
	quoted := strconv.Quote(s)
	if s != "" && s != "nil" && len(quoted) == len(s)+2 && !strings.Contains(s, " ") {
		quoted = s
	}
	if runes := []rune(quoted); len(runes) > 2*kept {
		return fmt.Sprintf("%s…%s (%d bytes)", string(runes[:kept]), string(runes[len(runes)-kept:]), len(s))
	}
	return quoted
}

// The errors of Parse.
var (
	ErrIncomplete = errors.New("the value is incomplete")
	ErrSyntax     = errors.New("this is not the Redis protocol")
)

// Parse returns the first value in b, and the bytes after it.
func Parse(b []byte) (v Value, rest []byte, err error) {
	if len(b) == 0 {
		return v, nil, ErrIncomplete
	}
	if !strings.ContainsRune("+-:$*_,~%>", rune(b[0])) {
		return v, nil, ErrSyntax
	}
	v.Kind = Kind(b[0])
	line, rest, found := bytes.Cut(b[1:], []byte("\r\n"))
	if !found {
		return v, nil, ErrIncomplete
	}
	if v.Kind == Null {
		return Nil(Null, 3), rest, nil
	}
	if v.Kind != Bulk && !v.Kind.hasItems() {
		v.Text = string(line)
		return v, rest, nil
	}
	length, err := strconv.ParseInt(string(line), 10, 32)
	n := int(length)
	switch {
	case err != nil || n < -1:
		return v, nil, ErrSyntax
	case n == -1:
		v.Nil = true
		return v, rest, nil
	case n+2 > len(rest) && n > 0: // no item is shorter than three bytes
		return v, nil, ErrIncomplete
	case v.Kind == Bulk:
		return parseBulk(rest, n)
	case v.Kind == Map:
		n *= 2
	}
	for range n {
		var item Value
		item, rest, err = Parse(rest)
		if err != nil {
			return v, nil, err
		}
		v.Items = append(v.Items, item)
	}
	return v, rest, nil
}

func parseBulk(b []byte, length int) (v Value, rest []byte, err error) {
	if len(b) < length+2 {
		return v, nil, ErrIncomplete
	}
	rest, found := bytes.CutPrefix(b[length:], []byte("\r\n"))
	if !found {
		return v, nil, ErrSyntax
	}
	return String(string(b[:length])), rest, nil
}
