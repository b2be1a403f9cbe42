package connection

import (
	"slices"
	"testing"
)

func TestPathFilesKeepTheirLabels(t *testing.T) {
	var got []string
	for s := range Signal(Signals) {
		got = append(got, s.Kind())
	}
	if want := []string{"broken connection", "idle connection", "waiting messages", "old connection", "next connection", "old messages"}; !slices.Equal(got, want) {
		t.Errorf("the kinds are %q, want %q", got, want)
	}
}

func TestANumberIsNoSignal(t *testing.T) {
	if IsSignal(uint8(Notice)) || IsSignal(nil) || !IsSignal(Notice) {
		t.Error("only the type may decide")
	}
}
