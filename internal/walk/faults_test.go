package walk_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/walk"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

func TestFaultNote(t *testing.T) {
	sys := model.System{
		Agents: []model.Node{model.Named("boss", model.Of(worker{})), model.Of(worker{})},
		Wipe:   []model.ID{1}, Crash: []model.ID{1},
		Properties: []model.Property{
			model.Eventually("done", func(model.View) bool { return false }),
			model.Always("safe", func(model.View) error { return nil }),
		},
	}
	for _, c := range []struct {
		property, moves string
		loopFrom        *int
		want            string
	}{
		{"done", "order by 1,Wipe 1", new(0), "try --max-wipes 2"},
		{"done", "Wipe 1,order by 1", new(1), ""},
		{"done", "Crash 1", nil, "boss never comes back"},
		{"safe", "Crash 1", nil, ""},
	} {
		var path []trace.Step
		for label := range strings.SplitSeq(c.moves, ",") {
			path = append(path, trace.Step{Label: label})
		}
		got := walk.Along(&sys, nil, trace.Path{Steps: path, Property: c.property, LoopFrom: c.loopFrom}, "").End.Note
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s after %s: %q, want %q", c.property, c.moves, got, c.want)
		}
	}
}

func TestAPropertyIsNotToldToAskWhatItAsks(t *testing.T) {
	never := func(model.View) bool { return false }
	isGone := func(v model.View) bool { return v.Crashed(2) }
	for _, c := range []struct {
		property model.Property
		asks     bool
	}{
		{model.Eventually("does not ask", never), false},
		{model.Eventually("asks in its goal", isGone), true},
		{model.LeadsTo("asks in its condition", func(v model.View) bool { return !isGone(v) }, never), true},
		{model.LeadsTo("asks only at the start", func(v model.View) bool { return len(v.InFlight()) == 0 && !isGone(v) }, never), true},
	} {
		sys := model.System{Agents: []model.Node{model.Of(worker{}), model.Of(worker{})}, Crash: []model.ID{1}}
		sys.Properties = []model.Property{c.property}
		note := along(&sys, stepsOf("order by 1", "Crash 1"), c.property.Name).End.Note
		if !strings.Contains(note, "agent 1 never comes back") || strings.Contains(note, "View.Crashed") == c.asks {
			t.Errorf("the property %s, and the note is %q", c.property.Name, note)
		}
	}
}
