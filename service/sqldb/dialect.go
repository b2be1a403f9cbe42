package sqldb

import (
	"database/sql/driver"
	"regexp"
	"slices"
	"strings"
	"time"

	"modernc.org/sqlite"
)

// token matches a comment, a literal, a quoted name, a word or a single other character.
var token = regexp.MustCompile(`(?s)--[^\n]*|/\*.*?\*/|'(?:[^']|'')*'|"(?:[^"]|"")*"|` + "`[^`]*`" + `|\[[^\]]*\]|[\pL\w$:@]+|\S`)

// scriptToken is token for a script, whose lines can end in CR alone.
var scriptToken = regexp.MustCompile(`--[^\r\n]*\r|` + token.String())

// endCommentsAtCR adds LF to the comments of a script that end in CR. SQLite would take all that follows for a part of the comment.
func endCommentsAtCR(script string) string {
	return scriptToken.ReplaceAllStringFunc(script, func(word string) string {
		if strings.HasPrefix(word, "--") && strings.HasSuffix(word, "\r") {
			return word + "\n"
		}
		return word
	})
}

// clockFormats contains the SQL functions that read the clock of the test. SQLite's own read the real one.
var clockFormats = map[string]string{
	"current_timestamp": time.DateTime,
	"current_date":      time.DateOnly,
	"current_time":      time.TimeOnly,
	"now":               time.DateTime,
	"caulk_now":         time.DateTime + ".000",
}

// dateFunctions take 'now' for the present time, and also a missing time.
var dateFunctions = []string{"date", "time", "datetime", "julianday", "unixepoch", "strftime", "timediff"}

// newDriver returns an SQLite whose clock is a function.
func newDriver(now func() time.Time) *sqlite.Driver {
	d := &sqlite.Driver{}
	for name, format := range clockFormats {
		d.MustRegisterScalarFunction(name, 0, func(*sqlite.FunctionContext, []driver.Value) (driver.Value, error) {
			return now().UTC().Format(format), nil
		})
	}
	return d
}

// translation is SQL as SQLite gets it.
type translation struct {
	sql        string
	words      []string // the tokens of the original in lower case, without comments
	readsClock bool
	bindsDate  bool // a placeholder is an argument of a date function
	isRandom   bool
	locks      bool // it had FOR UPDATE
}

func (t *translation) has(words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(t.words, w) })
}

// word returns a word, or "" if there is none with this index.
func (t *translation) word(i int) string {
	if i < 0 || i >= len(t.words) {
		return ""
	}
	return t.words[i]
}

// translate removes FOR UPDATE, and replaces readings of the clock. It leaves other literals, names and
// comments alone.
func translate(query string) *translation {
	t := &translation{}
	var spans [][]int
	for _, span := range token.FindAllStringIndex(query, -1) {
		word := strings.ToLower(query[span[0]:span[1]])
		if !strings.HasPrefix(word, "--") && !strings.HasPrefix(word, "/*") {
			t.words = append(t.words, word)
			spans = append(spans, span)
		}
	}
	copied := 0
	replace := func(first, last int, text string) {
		t.sql += query[copied:spans[first][0]] + text
		copied = spans[last][1]
	}
	readClock := func(first, last int, text string) {
		t.readsClock = true
		replace(first, last, text)
	}
	open := []int{-1} // the indexes of the open parentheses
	for i, word := range t.words {
		start := open[len(open)-1]
		function := t.word(start - 1)
		isDate := slices.Contains(dateFunctions, function)
		switch {
		case word == "(":
			open = append(open, i)
			t.isRandom = t.isRandom || t.word(i-1) == "random" || t.word(i-1) == "randomblob"
		case word == "update" && t.word(i-1) == "for":
			t.locks = true
			replace(i-1, i, "")
		case strings.HasPrefix(word, "current_") && clockFormats[word] != "":
			t.readsClock = true
		case isDate && word == "'now'":
			readClock(i, i, "caulk_now()")
		case isDate && word == "'subsec'" && i == start+1:
			readClock(i, i, "caulk_now(), 'subsec'")
		case isDate && strings.ContainsAny(word[:1], "?$:@"):
			t.bindsDate = true
		case word != ")":
		case function == "now" && i == start+1:
			readClock(start-1, i, "(now())") // DEFAULT needs the parentheses
		case isDate && i == start+1:
			readClock(i, i, "caulk_now())")
		case function == "strftime" && i == start+2:
			readClock(i, i, ", caulk_now())")
		}
		if word == ")" && len(open) > 1 {
			open = open[:len(open)-1]
		}
	}
	t.sql += query[copied:]
	return t
}

func isNow(arg driver.NamedValue) bool {
	text, _ := arg.Value.(string)
	return strings.EqualFold(text, "now")
}
