package report

import (
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/cli/internal/terminal"
	"github.com/caulk-go/caulk/internal/show/figure"
	"github.com/caulk-go/caulk/internal/show/reported"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/sequence"
)

var recordedSamples = []string{
	`{"schema": "caulk/diff/v1", "broke": true, "newer": {"verdict": "holds", "states": 1}}`,
	`{"schema": "caulk/twins/v1", "broken": {"verdict": "violated", "violation": {"moves": 1}}, "fixed": {"verdict": "holds"}, "proof": {"broken_moves": 1}}`,
	`{"schema": "caulk/path/v1", "property": "p", "loop_from": 1, "path": [{"move": "deliver", "label": "{A;1->2}", "from": 1, "to": 2}, {"move": "crash", "from": 2, "to": 2}]}`,
	`{"schema": "caulk/report/v1", "verdict": "violated", "violation": {"moves": 2, "loop_from": 1, "path": [], "story": {
		"agents": [{"name": "a", "deciding": ["N"], "decides": true}, {"name": "b"}], "start": {"updates": [{"agent": 1, "fields": [{"name": "N", "text": "x"}]}]},
		"steps": [{"agent": 1, "sent": 0, "changes": ["N"], "changed": ["N"], "essential": 1, "updates": [{"agent": 1}]}, {"agent": 2, "panics": true, "breaks": true}],
		"messages": [{"from": 1, "to": 2, "sent": 1, "arrives": 2}, {"from": 2, "to": 2, "sent": 0, "copied": 1, "lost": 1}, {"from": 2, "to": 1, "sent": 1, "gone": 2}, {"from": 2, "to": 1, "sent": 1, "held": 1}],
		"loop_from": 1, "end": {"property": "p", "stuck": {}}}}}`,
}

// Whatever can be read can also be shown, without a panic. The seeds have each number of the samples changed.
func FuzzRecorded(f *testing.F) {
	for _, sample := range recordedSamples {
		if _, err := ReadRecorded([]byte(sample)); err != nil {
			f.Fatal(err)
		}
		for _, at := range regexp.MustCompile(`: \d`).FindAllStringIndex(sample, -1) {
			for _, number := range []string{"-1", "0", "1", "2", "3", "999999999"} {
				f.Add([]byte(sample[:at[1]-1] + number + sample[at[1]:]))
			}
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := ReadRecorded(text)
		if err != nil || r.Story == nil {
			return
		}
		r.Write(new(terminal.Page), "")
		r.Write(&terminal.Page{Verbose: true}, "")
		figure.OfPath(r.Story)
		figure.RolesOfPath(r.Story)
		chart := sequence.New(&model.System{}, nil, r.Story)
		if chart.Text() == "" || chart.Mermaid() == "" || (reported.Page{Story: r.Story}).Sequence() == "" {
			t.Error("a sequence diagram is empty")
		}
	})
}

func TestWhatARecordedResultSays(t *testing.T) {
	const (
		holds    = `"schema": "caulk/report/v1", "verdict": "holds"`
		violated = `"verdict": "violated", "violation": {"property": "p", "moves": 0, "path": []}`
		replay   = "To run today's code on the path: replay it"
	)
	for _, c := range []struct{ fields, has, lacks string }{
		{holds + `, "states": 1234, "effort": {"proved": ["p"]}`, "size of the proof: 1,234 states of a simpler system", "itself"},
		{holds + `, "states": 1234, "effort": {"proved": ["p"], "of_system": true}`, "size of the proof: 1,234 states of the system itself", "simpler"},
		{holds + `, "complete": true, "states": 4611686018427387904, "effort": {"proved": ["p"], "symbolic": true}`, "states or more of a simpler system", "itself"},
		{holds + `, "notes": ["it was slow"]`, "Note: it was slow", replay},
		{`"schema": "caulk/report/v1", "algo": "a", "agents": 1, ` + violated, replay, "size of the proof"},
		{`"schema": "caulk/diff/v1", "newer": {"timeout_limit": 2, ` + violated + `}`, "this rests on the limit of 2 timeouts", replay},
		{`"schema": "caulk/twins/v1", "broken": {` + violated + `}, "fixed": {"verdict": "holds", "assumptions": ["it rains"]}`, "assuming: it rains", replay},
	} {
		r, err := ReadRecorded([]byte("{" + c.fields + "}"))
		if err != nil {
			t.Fatal(err)
		}
		var page terminal.Page
		r.Write(&page, "replay it")
		if text := page.String(); !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("{%s} must have %q, and lack %q:\n%s", c.fields, c.has, c.lacks, text)
		}
	}
}
