package script

import (
	"reflect"
	"testing"

	"github.com/caulk-go/caulk/trace"
)

// Package service tests judgeOld, on paths that the release has written.

const body = `Message{CallID: {Attempt: {Job: 2, Try: 1}, N: 3}, CallText: {Fake: "db", Name: "Put", Args: "\"a\";1->2"}, Process: 3}`

// steps are those of a test with two fakes and one process.
var steps = []struct {
	label, body string
	want        event
}{
	{`{Put;3->2;"a";1->2}`, body, event{kind: request, agent: 2, fake: 1, method: "Put", text: `db.Put "a";1->2`, id: &callID{1, 1, 3}}},
	{"{answer to Get;1->3;ok}", "", event{kind: answer, agent: 2, method: "Get"}},
	{"{connection closed;3->1}", "", event{kind: closed, agent: 2, method: "connection closed"}},
	{"Restart 3", "", event{kind: crash, agent: 2}},
	{"timeout of open call 2 3", "", event{kind: timeout, agent: 2, text: "open call 2", nth: 1}},
	{"acknowledgement lost of pay #1 3", "", event{kind: loseAck, agent: 2, text: "pay #1"}},
	{"timeout 2", "", event{kind: tick, agent: 1, text: "timeout"}},
	{"Wipe 3", "", event{}},
	{"Restart 4", "", event{}},
	{"{Get;2->1}", "", event{}},
}

func TestParse(t *testing.T) {
	for _, s := range steps {
		if got := parse(trace.Step{Label: s.label, Body: s.body}, 2, 1); !reflect.DeepEqual(got, s.want) {
			t.Errorf("%s is %+v, want %+v", s.label, got, s.want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range steps {
		f.Add(s.label, s.body)
	}
	f.Fuzz(func(t *testing.T, label, body string) {
		e := parse(trace.Step{Label: label, Body: body}, 2, 1)
		if e.nth < 0 || e.kind != unknown && e.kind != tick && e.agent != 2 {
			t.Errorf("%+v has an index that is out of range", e)
		}
	})
}
