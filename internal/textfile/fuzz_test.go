package textfile

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

func FuzzCountElements(f *testing.F) {
	for _, seed := range []string{`[]`, `[ ]`, `[1, [2, 3], []]`, `{"a": 1, "b": [{"c": 1, "d": 2}, "x,[\",", "\\"], "e": 3}`, `]],"\`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		got := countElements(text)
		if !json.Valid(text) {
			return
		}
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		if want := elementsIn(d); got != want {
			t.Errorf("%d elements, want %d", got, want)
		}
	})
}

// elementsIn reads a valid value, and returns the number of elements in its lists.
func elementsIn(d *json.Decoder) (n int) {
	first, _ := d.Token()
	if _, isNested := first.(json.Delim); !isNested {
		return 0
	}
	for d.More() {
		if first == json.Delim('[') {
			n++
		}
		n += elementsIn(d)
	}
	_, _ = d.Token()
	return n
}

func TestLimitOnElements(t *testing.T) {
	half := "[" + strings.Repeat("0,", maxElements/2-1) + "0]"
	if _, err := ReadStream(strings.NewReader(`{"a":`+half+`,"b":`+half+`}`), "input", Report); err != nil {
		t.Errorf("at the limit: %v", err)
	}
	_, err := ReadStream(strings.NewReader(`{"a":`+half+`,"b":[`+half+`]}`), "input", Report)
	if err == nil || !strings.Contains(err.Error(), "input: it has more than 2,000,000 moves") {
		t.Errorf("beyond the limit: %v", err)
	}
}
