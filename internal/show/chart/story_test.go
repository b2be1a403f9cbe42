package chart

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/model"
)

// lostWrite returns a story in which all users' texts begin with a prefix.
func lostWrite(prefix string) *story.Story {
	replica := func(id model.ID, role, value string) story.Update {
		return story.Update{Agent: id, Local: story.Local{Fields: []story.Field{{Name: prefix + "Role", Text: prefix + role}, {Name: "Value", Text: value}}}}
	}
	agent := func(name string) story.Agent {
		return story.Agent{Name: prefix + name, Type: "replica", Deciding: []string{"Value"}, Decides: true}
	}
	s := &story.Story{
		Setting: prefix + "--network bag",
		Agents:  []story.Agent{agent("primary"), agent("backup"), agent("witness")},
		Start:   &story.Step{Updates: []story.Update{replica(1, "Primary", "0"), replica(2, "Backup", "0"), replica(3, "Backup", "0")}},
		Steps: []story.Step{
			{Kind: model.Partition.String(), Agent: 1, Who: "network", What: "cut between " + prefix + "primary and witness", Fault: true},
			{Agent: 1, What: prefix + "write", Sends: []string{"Copy"}, Changes: []string{"Value 0 → 1"}, Changed: []string{"Value"}, Updates: []story.Update{replica(1, "Primary", "1")}},
			{Agent: 2, What: prefix + "take over", Changes: []string{prefix + "Role Backup → Solo"}, Changed: []string{prefix + "Role"}, Updates: []story.Update{replica(2, "Solo", "0")}},
		},
		Messages: []story.Message{{From: 1, To: 2, Text: prefix + "Copy", Sent: 2}, {From: 1, To: 3, Text: prefix + "Copy", Sent: 2, Gone: 1}},
		End:      story.End{Property: "durable"},
	}
	return s.Clean()
}

var textElement = regexp.MustCompile(`<text[^>]*>([^<]*)</text>`)

func wordsOf(svg string) string {
	var texts []string
	for _, m := range textElement.FindAllStringSubmatch(svg, -1) {
		texts = append(texts, html.UnescapeString(m[1]))
	}
	return strings.Join(texts, " ")
}

func TestTheChartOfAStoryShowsTheCause(t *testing.T) {
	svg := Of(lostWrite("")).SVG()
	for _, want := range []string{
		"Copy (not delivered to backup)",
		"Copy to witness: lost by move 1, cut between primary and witness",
		"primary Value 0 → 1 Role Primary", // it sends, so its other fields are there
		"backup Role Backup → Solo Value 0",
		"in the end: primary Value 1, Role Primary backup Value 0, Role Solo",
		"Red: a fault, or a message that is lost",
		"Setting: --network bag",
	} {
		if got := wordsOf(svg); !strings.Contains(got, want) {
			t.Errorf("%q is not in %s", want, got)
		}
	}
	if colours := strings.Count(svg, "{color:"); colours != 2 || strings.Count(svg, ";background:") != colours {
		t.Errorf("each colour of the text needs its background:\n%s", svg)
	}
}

func TestALoopHasAnArrowBack(t *testing.T) {
	s := lostWrite("")
	const back = `class="back"`
	if strings.Contains(Of(s).SVG(), back) {
		t.Error("a path without a loop has one")
	}
	s.LoopFrom = new(1)
	if svg := Of(s).SVG(); !strings.Contains(svg, back) || strings.Contains(svg, "not delivered") {
		t.Errorf("want an arrow back, and no message that is missed:\n%s", svg)
	}
}

func TestUsersTextsStayTextAndAreCut(t *testing.T) {
	if svg := Of(lostWrite("<b>&")).SVG(); strings.Contains(svg, "<b>") || !strings.Contains(wordsOf(svg), "<b>&Copy") {
		t.Errorf("markup is not shown as text:\n%s", svg)
	}
	long := strings.Repeat("x", 40_000)
	told := Of(lostWrite(long))
	told.End = long
	plain := &Chart{Agents: []string{long}, Start: long, End: long, Rows: []Row{{Agent: 1, Label: long, State: long}}, Sends: []Arrow{{From: 1, To: 1, Label: long, Arrives: -1, Lost: -1}}}
	for _, c := range []*Chart{told, plain} {
		if size, width := len(c.SVG()), c.layout().width; size > 30_000 || width > 3000 {
			t.Errorf("with names of 40 kB, the drawing has %d bytes and a width of %d", size, width)
		}
	}
}

func TestTheDrawingGrowsLinearly(t *testing.T) {
	size := func(rounds int) int {
		s := lostWrite("")
		for n := 4; n < rounds; n++ {
			s.Steps = append(s.Steps, s.Steps[1])
			s.Messages = append(s.Messages, story.Message{From: 1, To: 2, Text: "Copy", Sent: n})
		}
		return len(Of(s).SVG())
	}
	if short, long := size(300), size(3000); long > 11*short {
		t.Errorf("the drawing has %d bytes for 300 moves, and %d for 3,000", short, long)
	}
}

func TestOnlyTheUnusualIsStressed(t *testing.T) {
	s := lostWrite("")
	s.Steps = append(s.Steps, story.Step{Agent: 2, What: "Ping", Receives: "Ping"}, story.Step{Agent: 2, What: "Stale", Sent: 2, Overtaken: 4})
	s.Messages = append(s.Messages, story.Message{From: 1, To: 2, Sent: 2, Arrives: 5}, story.Message{From: 1, To: 2, Sent: 2, Arrives: 4})
	svg := Of(s).SVG()
	var inRed []string
	for _, m := range textElement.FindAllStringSubmatch(svg, -1) {
		if strings.Contains(m[0], red) {
			inRed = append(inRed, m[1])
		}
	}
	const want = "Stale (sent in move 2; overtaken by the Ping of move 4) cut between primary and witness"
	if got := strings.Join(inRed, " "); got != want || strings.Contains(svg, amber) {
		t.Errorf("the red texts are %q, want %q and nothing orange", got, want)
	}
}

func TestLongNotesFitOnAScreen(t *testing.T) {
	s := lostWrite("")
	s.Agents[0].HasLabel = true
	for i := range s.Steps {
		s.Steps[i].What = strings.Repeat("long ", 7)
		s.Steps[i].State = "follower follower leader"
	}
	s.Steps[1].Changes = []string{strings.Repeat("Field 0 → 1, ", 20) + "Last 0 → 1"}
	c := Of(s)
	if words := wordsOf(c.SVG()); c.layout().width > screenWidth || !strings.Contains(words, "Last 0") || strings.Contains(words, "follower") {
		t.Errorf("the chart is %d pixels wide, and says %s", c.layout().width, words)
	}
}

func TestAnArrowDropsZerosBeforeAValue(t *testing.T) {
	s := lostWrite("")
	s.Messages[0].Text = "Copy" + strings.Repeat(` Entry.Client ""`, 20) + " Members [last]"
	if svg := Of(s).SVG(); !strings.Contains(svg, "[last]") {
		t.Errorf("the value is cut:\n%s", svg)
	}
}
