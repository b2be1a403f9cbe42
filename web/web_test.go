package web_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/cli"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
)

// serve runs caulk serve until the test ends, and gives the page's address.
func serve(t testing.TB, args ...string) string {
	t.Helper()
	return serveList(t, algos.All(), args...)
}

func serveList(t testing.TB, list []model.Algorithm, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	out, in := io.Pipe()
	status := make(chan int, 1)
	go func() {
		var complaints bytes.Buffer
		code := cli.Run(ctx, list, append([]string{"caulk", "serve"}, args...), cli.Streams{In: strings.NewReader(""), Out: in, Err: &complaints})
		in.CloseWithError(io.ErrUnexpectedEOF)
		if code != 0 {
			t.Errorf("serve ended with %d: %s", code, &complaints)
		}
		status <- code
	}()
	t.Cleanup(func() {
		cancel()
		select {
		case <-status:
		case <-time.After(10 * time.Second):
			t.Error("serve goes on after an interrupt")
		}
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(line)
}

// ask posts a request, and gives the status and the answer.
func ask(t testing.TB, url, body string, change func(*http.Request)) (int, map[string]any) {
	t.Helper()
	r, err := http.NewRequest(http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if change != nil {
		change(r)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	answer := map[string]any{}
	if json.Unmarshal(data, &answer) != nil {
		answer["text"] = string(data)
	}
	return response.StatusCode, answer
}

// What a page may ask for, and what it is told where it asks for nonsense.
func TestAnswers(t *testing.T) {
	address := serve(t)
	type row struct {
		what, body string
		status     int
		key, want  string // a part of it
	}
	rows := []row{
		{"state", `{"Flags":"--algo mark2"}`, 200, "Label", "R1I0I0"},
		{"state", `{"Flags":"--algo mark2","Path":[{"Label":"{Prepare;1->3;n=1}"}]}`, 200, "Label", "R1I0P1"},
		{"state", `{"Flags":"--algo mark0","Path":[{"Label":"{Prepare;1->3;n=1}"}]}`, 200, "Wrong", "agent 3 is halted"},
		{"state", `{"Flags":"--algo rsync","Start":3}`, 200, "Label", ""},
		{"state", `{"Flags":"--algo mark2","Path":[{"Label":"{Promise;3->1;n=1}"}]}`, 422, "error", "move 1 of the link, {Promise;3->1;n=1}, is not possible"},
		{"state", `{"Flags":"--algo mark2 --wype 3"}`, 422, "error", "explore has no flag --wype"},
		{"state", `{"Flags":"--algo mark2 --start '1=x"}`, 422, "error", "the flags cannot be read"},
		{"state", `{"Flags":"--algo mark2","Start":7}`, 422, "error", "there is no start state 7"},
		{"state", `{"Flags":"--help"}`, 422, "error", "explore --help"},
		{"state", `nonsense`, 422, "error", "the request cannot be read"},
		{"state", `{"Flags":"` + strings.Repeat("x", 2<<20) + `"}`, 422, "error", "too large"},
		{"find", `{"Flags":"--algo mark2 --wipe 3","To":"violation"}`, 200, "Path", "Wipe 3"},
		{"find", `{"Flags":"--algo mark2","To":"violation"}`, 200, "Says", "every property holds, in all 73 states; no faults were allowed: try --faults"},
		{"find", `{"Flags":"--algo raft-forgetsvote","To":"violation"}`, 200, "Says", "every property holds, in all 92 states"},
		{"find", `{"Flags":"--algo raft --max-timeouts 1","To":"violation"}`, 200, "Caveat", "rests on the limit of 1 timeout"},
		{"state", `{"Flags":"--algo mark4","Path":[{"Label":"{Prepare;1->3;n=1}"},{"Label":"{Promise;3->1;n=1}"}]}`, 200, "Path", "{Promise;3->1;n=1 -}"}, // a former label
		{"state", `{"Flags":"--algo mark4","Path":[{"Label":"{Prepare;1->3;n=1}"},{"Label":"{Promise;3->1;n=1 -}"}]}`, 200, "Agents", `"Changed":true`},
		{"find", `{"Flags":"--algo mark1","To":"violation"}`, 200, "Path", "{Accept;1->3;n=1}"},
		{"find", `{"Flags":"--algo mark1","To":"violation"}`, 200, "Others", "L1 on Promise n=1"},
		{"find", `{"Flags":"--algo mark1","To":"end"}`, 200, "Others", "I0 on Accept n=1"},
		{"find", `{"Flags":"--algo mark2","To":"end"}`, 200, "Says", "nothing more happens"},
		{"find", `{"Flags":"--algo mark2","To":"label","Label":"I1I1I1"}`, 200, "Says", "I1I1I1"},
		{"find", `{"Flags":"--algo mark2","To":"label","Label":"nowhere"}`, 200, "Says", "no state has the label nowhere"},
		{"find", `{"Flags":"--algo alternatingbit --param resends=0","To":"violation"}`, 200, "Run", `{"LoopFrom":0,"Property":"everything is confirmed"}`},
		{"state", `{"Flags":"--algo mark0","Path":[{"Label":"{Prepare;1->3;n=1}"}],"Run":{"LoopFrom":1}}`, 422, "error", "LoopFrom is 1, but the path has 1 move"},
		{"file", `{"Flags":"--algo mark0","Run":{"LoopFrom":-1},"As":"path"}`, 422, "error", "LoopFrom is -1"},
		{"find", `{"Flags":"--algo mark2","To":"the moon"}`, 422, "error", "To must be violation, end, label or random"},
		{"file", `{"Flags":"--algo mark2 --wipe 3","As":"dot"}`, 200, "Content", "digraph"},
		{"file", `{"Flags":"--algo twophase --param managers=5","As":"dot"}`, 200, "Content", "This is the part around the state that the page showed"},
		{"file", `{"Flags":"--algo mark0","Path":[{"Label":"{Prepare;1->3;n=1}"}],"As":"path"}`, 200, "Content", `"caulk/path/v1"`},
		{"file", `{"Flags":"--algo mark0","Path":[{"Label":"{Prepare;1->3;n=1}"}],"As":"test"}`, 200, "Content", "func Test"},
		{"file", `{"Flags":"--algo mark0","As":"test"}`, 422, "error", "nothing fails on this path"},
		{"file", `{"Flags":"--algo mark0","As":"cake"}`, 422, "error", "As must be path, test, dot or svg"},
	}
	if longtest.Enabled() { // drawings and large searches: under the race detector they exceed the time limit of a request
		rows = append(rows,
			row{"find", `{"Flags":"--algo twophase --param managers=9","To":"label","Label":"nowhere"}`, 200, "Says", "the limit of this page"},
			row{"diagram", `{"Flags":"--algo mark1"}`, 200, "SVG", "<svg"},
			row{"file", `{"Flags":"--algo mark2","Path":[{"Label":"{Prepare;1->3;n=1}"}],"As":"svg"}`, 200, "Content", `stroke-width="3"`},
			row{"diagram", `{"Flags":"--algo twophase --param managers=5"}`, 200, "Part", "true"},
			row{"file", `{"Flags":"--algo mark2 --wipe 3","As":"svg"}`, 200, "Content", "<title>L1I0I0</title>"},
		)
	}
	for _, tt := range rows {
		status, answer := ask(t, address+"api/"+tt.what, tt.body, nil)
		text, err := json.Marshal(answer[tt.key])
		if err != nil {
			t.Fatal(err)
		}
		if got := unescape(string(text)); status != tt.status || !strings.Contains(got, tt.want) {
			t.Errorf("%s %.80s: status %d, %s %s; want %d, with %s", tt.what, tt.body, status, tt.key, got, tt.status, tt.want)
		}
	}
}

// unescape undoes what JSON does to < and >, and to quotes.
func unescape(s string) string {
	return strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\"`, `"`).Replace(s)
}

// A name that somebody else may point at this machine is refused, and so is what a
// page of another site could post.
func TestStrangersAreRefused(t *testing.T) {
	address := serve(t, "--algo", "mark2")
	state := address + "api/state"
	const body = `{"Flags":"--algo mark2"}`
	for host, want := range map[string]int{"evil.example": 403, "evil.example:80": 403, "localhost": 200, "localhost:8080": 200, "127.0.0.1": 200, "[::1]:80": 200} {
		if status, _ := ask(t, state, body, func(r *http.Request) { r.Host = host }); status != want {
			t.Errorf("host %s: status %d, want %d", host, status, want)
		}
	}
	if status, _ := ask(t, state, body, func(r *http.Request) { r.Header.Set("Content-Type", "text/plain") }); status != 415 {
		t.Errorf("a form of another site is answered with status %d", status)
	}
	for _, path := range []string{"api/algorithms", "", "app.js", "style.css"} {
		response, err := http.Get(address + path)
		if err != nil {
			t.Fatal(err)
		}
		size, err := io.Copy(io.Discard, response.Body)
		response.Body.Close()
		if policy := response.Header.Get("Content-Security-Policy"); err != nil || response.StatusCode != 200 || size == 0 || size > 200_000 || !strings.HasPrefix(policy, "default-src 'none'") {
			t.Errorf("%s: %s, %d bytes, policy %q, %v", path, response.Status, size, policy, err)
		}
	}
}

// The handlers serve several pages at a time: the race detector sees them do it. That
// drawing is safe is tested in package graphviz.
func TestRequestsAtOnce(t *testing.T) {
	address := serve(t)
	var pages sync.WaitGroup
	for _, flags := range []string{"--algo mark1", "--algo mark1", "--algo mark2 --wipe 3"} {
		for what, key := range map[string]string{"state": "Sequence", "find": "Path", "file": "Content"} {
			pages.Go(func() {
				status, answer := ask(t, address+"api/"+what, `{"Flags":"`+flags+`","To":"violation","As":"dot"}`, nil)
				if status != http.StatusOK || answer[key] == nil {
					t.Errorf("%s of %s: status %d, %v", what, flags, status, answer)
				}
			})
		}
	}
	pages.Wait()
}

// A link of many moves is bounded.
func TestPathsAreBounded(t *testing.T) {
	address := serve(t)
	path := strings.Repeat(`{"Label":"Wipe 3"},`, 2001)
	status, answer := ask(t, address+"api/state", `{"Flags":"--algo mark2 --wipe 3","Path":[`+strings.TrimSuffix(path, ",")+`]}`, nil)
	if text, _ := answer["error"].(string); status != 422 || !strings.Contains(text, "up to 2000") {
		t.Errorf("status %d, %v", status, answer)
	}
}
