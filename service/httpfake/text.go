package httpfake

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// String returns the text in paths, which follows the method.
func (q request) String() string {
	r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(q.wire)))
	if err != nil {
		return strings.TrimSpace(abridge(strings.TrimPrefix(q.wire, q.method())))
	}
	text := r.RequestURI
	if key := r.Header.Get("Idempotency-Key"); key != "" {
		text += " (Idempotency-Key: " + key + ")"
	}
	body, _ := io.ReadAll(r.Body)
	return text + abridge(string(body))
}

// String returns the text in paths.
func (a response) String() string {
	if a.aborted {
		return "the handler aborts"
	}
	asked := &http.Request{}
	if a.isHead {
		asked.Method = http.MethodHead
	}
	r, err := decode(a.wire, asked)
	if err != nil {
		return "no response"
	}
	body, err := io.ReadAll(r.Body)
	text := fmt.Sprint(r.StatusCode) + abridge(string(body))
	if err != nil {
		text += fmt.Sprintf(" (%v)", err)
	}
	return text
}

// abridge returns a body on one line, after a space. Of a long one, it leaves out the middle.
func abridge(body string) string {
	const kept = 150
	line := []rune(strings.Join(strings.Fields(body), " "))
	switch {
	case len(line) == 0:
		return ""
	case len(line) > 2*kept:
		return fmt.Sprintf(" %s…%s (%d bytes)", string(line[:kept]), string(line[len(line)-kept:]), len(body))
	}
	return " " + string(line)
}
