package runner

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/runner/internal/clientapi"
)

// Invalid requests are rejected, and nothing is stored.
func TestBodies(t *testing.T) {
	s := newShop(t, nil)
	for _, c := range []struct {
		path, body, says string
		status           int
	}{
		{"/put", `{"key":"a","value":""}`, "", 200},
		{"/put", `{"key":"a"}`, `"key" or "value" is missing`, 400},
		{"/put", `{"value":"a"}`, `"key" or "value" is missing`, 400},
		{"/put", `null`, `"key" or "value" is missing`, 400},
		{"/put", `{"key":"a","value":"b"} more`, "there is data after the JSON value", 400},
		{"/put", `{"key":"a","value":"b"}{}`, "there is data after the JSON value", 400},
		{"/put", ``, "invalid body", 400},
		{"/propose", `null`, `"value" is missing`, 400},
		{"/input", `null`, "has no input", 404},
	} {
		answer, err := http.Post(s.clients+c.path, "application/json", strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(answer.Body)
		answer.Body.Close()
		if said := strings.ReplaceAll(string(text), `\"`, `"`); err != nil || answer.StatusCode != c.status || !strings.Contains(said, c.says) {
			t.Errorf("%s %s is answered by %s, %s", c.path, c.body, answer.Status, said)
		}
	}
	if status, _ := s.ask("GET", "/get", nil); status != 400 {
		t.Errorf("a get without a key is answered by %d", status)
	}
	s.shows("Total: 1,")
}

func TestMaxState(t *testing.T) {
	s := newShop(t, func(c *Config) { c.MaxState = 1 })
	s.shows("Total: 0,")
	for range 2 {
		if status, answer := s.ask("POST", "/propose", map[string]any{"value": strings.Repeat("x", clientapi.SmallRequest)}); status != http.StatusInsufficientStorage {
			t.Errorf("a large request is answered by %d %v", status, answer)
		}
	}
	if status := s.dropIn(); status != http.StatusOK || s.logged("--max-state") != 1 {
		t.Errorf("a small request is answered by %d, and the limit is logged %d times", status, s.logged("--max-state"))
	}
}
