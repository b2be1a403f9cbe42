package story

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/caulk-go/caulk/internal/printable"
)

// longestMessage is the number of characters above which ShortTexts shortens a text.
const longestMessage = 80

// ShortTexts maps each long text of the story's messages to a shorter one. A long text loses the
// fields that all messages of its kind share, the longest first, until it fits. It then ends with "…".
// The other fields tell the messages apart, so they stay even if the text does not fit.
func ShortTexts(s *Story) map[string]string {
	kinds := map[string]*census{}
	isSeen := map[string]bool{}
	var long []Message
	for _, m := range s.Messages {
		if kinds[m.Kind] == nil {
			kinds[m.Kind] = &census{fields: map[string]int{}, cuts: map[string]int{}}
		}
		if isSeen[m.Text] {
			continue
		}
		isSeen[m.Text] = true
		kinds[m.Kind].add(m.Text)
		if utf8.RuneCountInString(m.Text) > longestMessage {
			long = append(long, m)
		}
	}
	short := map[string]string{}
	for _, m := range long {
		short[m.Text] = kinds[m.Kind].shorten(m.Text)
	}
	return short
}

// census counts the fields in the different texts of one kind of message.
type census struct {
	texts  int
	fields map[string]int // how many texts have a field with this value
	cuts   map[string]int // how many different fields look like this if their middle is cut out
}

func (c *census) add(text string) {
	c.texts++
	for _, field := range splitFields(text) {
		if c.fields[field] == 0 {
			c.cuts[printable.Shorten(field, longestMessage)]++
		}
		c.fields[field]++
	}
}

// shorten returns the short form of a text that the census has counted.
func (c *census) shorten(text string) string {
	fields := splitFields(text)
	var shared []string
	for i, field := range fields {
		if cut := printable.Shorten(field, longestMessage); c.cuts[cut] == 1 {
			fields[i] = cut
		}
		isShared := c.texts > 1 && c.fields[field] >= c.texts
		if i > 0 && isShared { // the first field begins with the kind
			shared = append(shared, fields[i])
		}
	}
	slices.SortStableFunc(shared, func(a, b string) int { return len(a) - len(b) })
	text = strings.Join(fields, ", ")
	for _, field := range slices.Backward(shared) {
		if utf8.RuneCountInString(text) <= longestMessage {
			break
		}
		i := 1 + slices.Index(fields[1:], field)
		fields = slices.Delete(fields, i, i+1)
		text = strings.Join(fields, ", ") + ", …"
	}
	return text
}

// splitFields splits the text of a message into its fields. The first one begins with the kind.
func splitFields(text string) (fields []string) {
	from := 0
	for _, comma := range commasBetweenFields(text) {
		fields = append(fields, text[from:comma])
		from = comma + len(", ")
	}
	return append(fields, text[from:])
}

// commasBetweenFields returns the offsets of each ", " that is outside brackets and quoted strings.
func commasBetweenFields(text string) (offsets []int) {
	depth, isQuoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case isQuoted && c == '\\':
			i++
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '(', c == '[', c == '{':
			depth++
		case c == ')', c == ']', c == '}':
			depth--
		case depth == 0 && strings.HasPrefix(text[i:], ", "):
			offsets = append(offsets, i)
		}
	}
	return offsets
}
