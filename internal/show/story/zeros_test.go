package story_test

import (
	"testing"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/show/story"
)

func TestZerosAreDroppedBeforeAValueIsCut(t *testing.T) {
	const text = `Put Index 0 Job.Name "" Rate 0.5 Note "a \" b 0 c" Peers []`
	for _, want := range []string{
		text,
		`Put Index 0 Job.Name "" Rate 0.5 Note "a \" b 0 c" …`,
		`Put Index 0 Rate 0.5 Note "a \" b 0 c" …`,
		`Put Rate 0.5 Note "a \" b 0 c" …`,
		`Put Rate 0.5 Note "…" b 0 c" …`,
	} {
		if got := story.ShortenMessage(text, utf8.RuneCountInString(want)); got != want {
			t.Errorf("the text is %s, want %s", got, want)
		}
	}
}

func TestAZeroIsDroppedWithItsComma(t *testing.T) {
	const text = `Put Index 0, Job.Name "", Nodes [Node 1, Node 0, Node 2], Peers []`
	for _, want := range []string{
		`Put Index 0, Job.Name "", Nodes [Node 1, Node 0, Node 2], …`,
		`Put Index 0, Nodes [Node 1, Node 0, Node 2], …`,
		`Put Nodes [Node 1, Node 0, Node 2], …`,
	} {
		if got := story.ShortenMessage(text, utf8.RuneCountInString(want)); got != want {
			t.Errorf("the text is %s, want %s", got, want)
		}
	}
}

func TestOwnWordsKeepTheirZeros(t *testing.T) {
	for _, text := range []string{"Put moves shard 0 from replica 0", "Bits [true false true false true]", "receives Ack 0 from agent 1"} {
		if got := story.DropZeros(text, func(string) bool { return false }); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}
