package steps

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestText(t *testing.T) {
	at := []Frame{{File: "/shop/pay.go", Line: 7}, {File: "/shop/pay_test.go", Line: 20}}
	long := "db.Exec " + strings.Repeat("x", widest)
	s := Story{Start: Step{Logs: []Log{{"service", "starting"}}}, Steps: []Step{
		{Who: "a", What: "db.Get: 1", Stack: at, Logs: []Log{{"a", "got 1"}}},
		{Who: "a", What: "db.Put 2: ok", Stack: at},
		{Who: "a", What: long, Stack: at},
		{Who: "clock", What: "everything stalls for 1s"},
	}}
	want := `    service  | starting
 1  a        db.Get: 1     pay.go:7
    a        | got 1
 2  a        db.Put 2: ok  pay.go:7
 3  a        ` + long + `  pay.go:7
 4  clock    everything stalls for 1s
`
	if diff := cmp.Diff(want, s.Text()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestTextLeavesOutTheMiddleOfLongLogs(t *testing.T) {
	var s Story
	for i := range 1000 {
		s.Start.Logs = append(s.Start.Logs, Log{Who: "a", Text: fmt.Sprint("line ", i)})
	}
	text := s.Text()
	if strings.Count(text, "\n") != 41 || !strings.Contains(text, "(960 more lines)") || !strings.HasSuffix(text, "line 999\n") {
		t.Errorf("the text is\n%s", text)
	}
}
