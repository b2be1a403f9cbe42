package story

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/internal/show/steps"
)

func TestBarsEndWithWhatTheyShow(t *testing.T) {
	first, second, down := Span{Kind: steps.CallBar, ID: 1}, Span{Kind: steps.CallBar, ID: 2}, Span{Kind: steps.DownBar}
	events := []Event{
		{Kind: Action, At: 1, Node: 1, Span: first},
		{Kind: Action, At: 2, Node: 1, Span: second},
		{Kind: End, At: 3, Node: 1, Span: second},
		{Kind: Fault, At: 4, Node: 1, Span: Span{Kind: steps.PausedBar, For: 100}},
		{Kind: Fault, At: 5, Node: 1, Span: Span{Kind: steps.NetworkBar, For: 3}, With: []int{2}},
		{Kind: Crash, At: 6, Node: 1, Span: down},
		{Kind: End, At: 7, Node: 1, Span: down},
		{Kind: Crash, At: 8, Node: 2, Span: down},
		{Kind: Violation, At: 9},
	}
	want := []steps.Bar{
		{Kind: steps.CallBar, Step: 0, End: 6, IsOpen: true},
		{Kind: steps.CallBar, Step: 1, End: 3},
		{Kind: steps.PausedBar, Step: 2, End: 6},
		{Kind: steps.NetworkBar, Step: 3, End: 8},
		{Kind: steps.NetworkBar, Step: 3, Lane: 1, End: 8},
		{Kind: steps.DownBar, Step: 4, End: 7},
		{Kind: steps.DownBar, Step: 5, Lane: 1, End: 9, IsOpen: true},
	}
	told := Tell(events, 2, 0)
	if got := told.Timeline.Bars; !slices.Equal(got, want) {
		t.Errorf("the bars are\n%+v, want\n%+v", got, want)
	}
	if len(told.Steps) != 7 || len(told.Timeline.Marks) != 7 || len(TellBriefly(events, 2, 0).Steps) != 7 {
		t.Errorf("an end has become a step: %+v", told.Steps)
	}
}

func TestATimelineHasAllLogs(t *testing.T) {
	events := []Event{{Kind: Action, Node: 1, Text: "starts again"}, {Kind: Log, Node: 1, Text: "first\x1b"}}
	events = append(events, slices.Repeat([]Event{{Kind: Log, Node: 2}}, 500)...)
	logs := Tell(append(events, Event{Kind: Violation}), 2, 2).Timeline.Logs
	if len(logs) != 501 || logs[0] != (steps.TimedLog{After: 1, Text: "first\uFFFD"}) {
		t.Errorf("there are %d lines, and the first is %+v", len(logs), logs[0])
	}
}
