package story

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/rules"
	"github.com/caulk-go/caulk/service/internal/schedule"
)

// A word is a path on a command line. Each move is a letter for its kind, and its numbers without the zeros at
// the end: a digit, _ for -1, or digits between two dots. Unlike the names in path files, a word is valid only for
// one version of caulk, but following it runs no code that is not on the path.

// numbers are those of a move, with its span in milliseconds. That of an Answer is 1 for a Moment.
type numbers [8]int

func numbersOf(m rules.Move) numbers {
	n := numbers{m.Process, m.Job, m.Call, m.Fake, m.Choice, int(m.Span.Length.Milliseconds()), m.Span.WakeUps}
	if m.Span.Exact {
		n[7] = 1
	}
	if m.Span == rules.Moment {
		n[5] = 1
	}
	return n
}

func (n numbers) move(kind rules.Kind) rules.Move {
	span := rules.Span{Length: time.Duration(n[5]) * time.Millisecond, WakeUps: n[6], Exact: n[7] == 1}
	if kind == rules.Answer && n[5] == 1 {
		span = rules.Moment
	}
	return rules.Move{Kind: kind, Process: n[0], Job: n[1], Call: n[2], Fake: n[3], Choice: n[4], Span: span}
}

// Path is what a word stands for.
type Path struct {
	Moves []rules.Move
	Extra schedule.Extra
}

// extraMarks begin the word of a path, by its Extra. No move begins with one.
var extraMarks = []string{schedule.NoExtra: "", schedule.LibrarySwitches: "_", schedule.IndirectRanges: "__"}

// Word returns the word for a path.
func (p Path) Word() string {
	var b strings.Builder
	b.WriteString(extraMarks[p.Extra])
	for _, m := range p.Moves {
		word := string(rune('a' + m.Kind))
		for _, n := range numbersOf(m) {
			switch {
			case n < 0:
				word += "_"
			case n > 9:
				word += fmt.Sprintf(".%d.", n)
			default:
				word += strconv.Itoa(n)
			}
		}
		b.WriteString(strings.TrimRight(word, "0"))
	}
	return b.String()
}

var (
	wordMove   = regexp.MustCompile(`[a-z][^a-z]*`)
	wordNumber = regexp.MustCompile(`[0-9_]|\.\d{1,11}\.`)
)

// ParseWord returns the path of a word. It reports false if Word does not return such a text.
func ParseWord(word string) (p Path, ok bool) {
	for extra, mark := range extraMarks {
		if strings.HasPrefix(word, mark) {
			p.Extra = schedule.Extra(extra)
		}
	}
	for _, text := range wordMove.FindAllString(word, -1) {
		var n numbers
		for i, part := range wordNumber.FindAllString(text, len(n)) {
			n[i] = -1
			if part != "_" {
				n[i], _ = strconv.Atoi(strings.Trim(part, "."))
			}
		}
		p.Moves = append(p.Moves, n.move(rules.Kind(text[0]-'a')))
	}
	return p, p.Word() == word
}
