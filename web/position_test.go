package web

import (
	"slices"
	"testing"

	"github.com/caulk-go/caulk/trace"
)

func TestSplitFlagsReadsCommandLines(t *testing.T) {
	words := []string{"--start", "1=a\u00a0\"b\"", "it's\n\\", "a $", "b", `$'\033'`, "", "ü\x1b\xff"}
	got, err := splitFlags(trace.CommandLine(words...))
	if err != nil || !slices.Equal(got, words) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestAStateShowsItsZeroFields(t *testing.T) {
	state := struct{ N int }{}
	if got := fields(state, state, nil); len(got) != 1 || got[0].Value != "0" {
		t.Errorf("the fields are %+v", got)
	}
}
