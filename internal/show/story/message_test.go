package story_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/show/story"
)

// undelivered returns the rows that list messages of one kind, which never arrive.
func undelivered(terminal int, texts ...string) []string {
	s := &story.Story{
		Agents: []story.Agent{{Name: "a"}, {Name: "b"}},
		Steps:  []story.Step{{Agent: 2, Who: "b"}},
		End:    story.End{Property: "p"},
	}
	for _, text := range texts {
		s.Messages = append(s.Messages, story.Message{From: 1, To: 2, Kind: "Put", Text: text})
	}
	return s.Ending(terminal)[1:]
}

func TestUndeliveredMessagesKeepTheirDifferences(t *testing.T) {
	const peers = "Peers [server 1, server 2, server 3, server 4]"
	const note = `Note "a, \" b, c"`
	long := strings.Repeat("x", 60)
	for name, c := range map[string]struct{ texts, want []string }{
		"a short text is whole": {
			[]string{"Put Term 1, " + peers},
			[]string{"Put Term 1, " + peers},
		},
		"the only text of its kind is whole": {
			[]string{"Put Term 1, " + peers + ", Version 2, " + note},
			[]string{"Put Term 1, " + peers + ", Version 2, " + note},
		},
		"the longest shared field goes": {
			[]string{"Put Term 1, " + peers + ", Version 2, " + note, "Put Term 1, " + peers + ", Version 3, " + note},
			[]string{"Put Term 1, Version 2, " + note + ", …", "Put Term 1, Version 3, " + note + ", …"},
		},
		"different fields stay, even if they do not fit": {
			[]string{"Put Key 1" + long + ", Term 1, Value 1" + long, "Put Key 2" + long + ", Term 1, Value 2" + long},
			[]string{"Put Key 1" + long + ", Value 1" + long + ", …", "Put Key 2" + long + ", Value 2" + long + ", …"},
		},
		"a long value is cut": {
			[]string{"Put " + long + long},
			[]string{"Put " + long[:49] + "…" + long[:26]},
		},
		"but not where it differs": {
			[]string{"Put " + long + "1" + long, "Put " + long + "2" + long},
			[]string{"Put " + long + "1" + long, "Put " + long + "2" + long},
		},
	} {
		var want []string
		for _, text := range c.want {
			want = append(want, "    a → b  "+text+"  (sent at the start)")
		}
		if got := undelivered(0, c.texts...); !slices.Equal(got, want) {
			t.Errorf("%s: the rows are\n%s\nwant\n%s", name, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

func TestATerminalWrapsAnUndeliveredMessage(t *testing.T) {
	const width = 50
	rows := undelivered(width, "Put Term 1, Peers [server 1, server 2, server 3], Version 2")
	if !strings.Contains(strings.Join(rows, "\n"), "Version 2") {
		t.Errorf("the last field is missing: %q", rows)
	}
	if slices.ContainsFunc(rows, func(row string) bool { return utf8.RuneCountInString(row) > width }) {
		t.Errorf("a row is wider than the terminal: %q", rows)
	}
}
