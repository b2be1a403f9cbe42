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
