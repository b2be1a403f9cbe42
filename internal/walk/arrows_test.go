package walk

import "testing"

// A label cannot break a line of a diagram.
func TestLabelOfAnArrow(t *testing.T) {
	messages := arrows{open: map[link]map[Sent][]int{}}
	messages.send([]Sent{{Text: "a\nb", From: 1, To: 1}}, -1)
	if got := messages.all[0].Label; got != "a\uFFFDb" {
		t.Errorf("the label is %q", got)
	}
}
