package knob

import "testing"

func TestEachReaderGetsItsOwnName(t *testing.T) {
	for _, k := range all {
		text := "use " + k.String() + " now"
		if got := Command.Own(text); got != "use "+k.flag+" now" {
			t.Errorf("the command: %s", got)
		}
		if got := Test.Own(text); got != "use "+k.field+" now" {
			t.Errorf("a test: %s", got)
		}
	}
}
