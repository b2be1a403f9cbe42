package viewer

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/caulk-go/caulk/internal/show/steps"
)

// The tests of package web show the page in a browser.

type order struct {
	Amount int
	at     time.Duration
}

type grid struct {
	Columns []string
	Rows    [][]any
}

func TestTables(t *testing.T) {
	for want, data := range map[string]any{
		"{ [] [[7]] 0}":                      7,
		"{ [] [[nil]] 0}":                    nil,
		"{ [] [] 0}":                         map[string]order{},
		"{ [ value] [[2 a] [10 \"\"]] 0}":    map[int]string{10: "", 2: "a"},
		"{ [ Amount at] [[o1 10 5]] 0}":      map[string]*order{"o1": {Amount: 10, at: 5}},
		"{ [ value] [[k [1, 2]]] 0}":         map[string][]int{"k": {1, 2}},
		"{ [value] [[1s] [no] [\"abc\"]] 0}": []any{time.Second, errors.New("no"), []byte("abc")},
		"{ [a b] [[1] [ 2]] 0}":              []map[string]any{{"a": 1}, {"b": 2}},

		"{Done [value] [[10]] 0} {Keys [] [] 0} { [ value] [[Last 3]] 0}": struct {
			Done []int
			Keys map[string]int
			Last int
		}{Done: []int{10}, Last: 3},
		"{empty [id] [] 0} {orders [id note] [[1 nil]] 0}": map[string]grid{
			"orders": {[]string{"id", "note"}, [][]any{{1, nil}}}, "empty": {Columns: []string{"id"}},
		},
		"{empty [] [] 0} {orders [id] [[1]] 0}": map[string][]map[string]any{"orders": {{"id": 1}}, "empty": nil},
	} {
		if got := strings.Trim(fmt.Sprint(Tables(data)), "[]"); got != want {
			t.Errorf("%#v is shown as %s, want %s", data, got, want)
		}
	}
	long := Tables(append(make([]string, maxRows+1), "x"))[0]
	if len(long.Rows) != maxRows || long.More != 2 {
		t.Errorf("%d rows are shown, and %d left out", len(long.Rows), long.More)
	}
}

func TestPageHasOnlyTheSourceAroundSteps(t *testing.T) {
	file := filepath.Join(t.TempDir(), "pay.go")
	source := "far away\n" + strings.Repeat("\n", around) + "the call // </script>\n"
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	data := []any{"</script>"}
	story := &steps.Story{Lanes: []string{"db", "pay"}, Start: steps.Step{Data: data}, Steps: []steps.Step{
		{Who: "pay", What: "db.Get </script>", Data: data, Stack: []steps.Frame{{File: file, Line: around + 2}, {File: "gone.go", Line: 1}}},
	}}
	content, err := StoryHTML("TestPay</script>", "</script>", story, "</script>")
	page := string(content)
	if err != nil || !strings.Contains(page, "the call") || strings.Contains(page, "far away") {
		t.Errorf("the page has other source than that of its step: %v", err)
	}
	if n := strings.Count(page, "</script>"); n != strings.Count(page, "<script") {
		t.Errorf("the page ends %d scripts, and starts %d", n, strings.Count(page, "<script"))
	}
	if n := len(NewStory(story, "").Data); n != 1 {
		t.Errorf("one value is on the page %d times", n)
	}
}
