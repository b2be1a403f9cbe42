package resp

import (
	"bufio"
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/alicebob/miniredis/v2/proto"
)

var samples = map[string]string{
	"+OK\r\n":                    "OK",
	"-ERR no\r\n":                "error: ERR no",
	"$0\r\n\r\n":                 `""`,
	"$3\r\nnil\r\n":              `"nil"`,
	"$4\r\na\r\nb\r\n":           `"a\r\nb"`,
	"$-1\r\n":                    "nil",
	"*-1\r\n":                    "nil",
	"_\r\n":                      "nil",
	"*2\r\n:1\r\n~1\r\n,1.5\r\n": "[1 [1.5]]",
	"%1\r\n$1\r\nk\r\n*0\r\n":    "[k []]",
	"$70\r\n" + strings.Repeat("é", 35) + "\r\n":    strings.Repeat("é", 35),
	"$170\r\n" + strings.Repeat("e", 169) + "1\r\n": strings.Repeat("e", 60) + "…" + strings.Repeat("e", 59) + "1 (170 bytes)",
}

func TestSamples(t *testing.T) {
	for wire, text := range samples {
		v, rest, err := Parse([]byte(wire + "rest"))
		if err != nil || string(rest) != "rest" || v.String() != text || string(v.Append(nil)) != wire {
			t.Errorf("%q is %v, %q, %v", wire, v, rest, err)
		}
		for n := range len(wire) {
			_, _, err := Parse([]byte(wire[:n]))
			if !errors.Is(err, ErrIncomplete) {
				t.Errorf("%q: %v", wire[:n], err)
			}
		}
	}
}

// FuzzParse checks that a value survives a round trip, and that miniredis finds the same end.
func FuzzParse(f *testing.F) {
	for wire := range samples {
		f.Add([]byte(wire))
	}
	f.Add([]byte("\x16\x03\x01"))
	f.Add([]byte("*2147483647\r\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		v, _, err := Parse(b)
		if err != nil {
			return
		}
		wire := v.Append(nil)
		again, rest, err := Parse(wire)
		if err != nil || len(rest) > 0 || !reflect.DeepEqual(v, again) {
			t.Fatalf("%q is %#v, and then %#v, %q, %v", b, v, again, rest, err)
		}
		if bytes.Count(wire, []byte("\n")) == bytes.Count(wire, []byte("\r\n")) { // its lines end at any \n
			read, err := proto.Read(bufio.NewReader(bytes.NewReader(wire)))
			if err != nil || read != string(wire) {
				t.Fatalf("miniredis reads %q of %q: %v", read, wire, err)
			}
		}
	})
}
