// Package sqltext splits PostgreSQL's SQL into tokens and statements. It follows the manual's section
// "Lexical Structure", and knows no grammar. Text that is not valid is left for the server to reject.
package sqltext

import (
	"iter"
	"regexp"
	"slices"
	"strings"
)

// Kind is the kind of a token.
type Kind int

// The kinds.
const (
	Other  Kind = iota // one character, a number or a parameter
	Word               // a keyword or an identifier
	Quoted             // an identifier in double quotes
	String             // a constant in single quotes
	Dollar             // a constant in dollar quotes
)

// Token is a part of a text.
type Token struct {
	Kind       Kind
	Text       string // a Word in lower case; for the kinds with quotes, what is between them
	Start, End int    // offsets, with the quotes
}

// Is reports whether the token is this word or character.
func (t Token) Is(text string) bool { return t.Text == text && (t.Kind == Word || t.Kind == Other) }

// Tokens are the tokens of a text, without spaces and comments.
type Tokens []Token

// At returns a token, or the zero Token if there is none at this index.
func (ts Tokens) At(i int) Token {
	if i < 0 || i >= len(ts) {
		return Token{}
	}
	return ts[i]
}

// Scan returns the tokens of a text.
func Scan(sql string) Tokens { return slices.Collect(tokensOf(sql)) }

func tokensOf(sql string) iter.Seq[Token] {
	return func(yield func(Token) bool) {
		for i := skipSpace(sql, 0); i < len(sql); {
			kind, text, length := scanToken(sql[i:])
			if !yield(Token{kind, text, i, i + length}) {
				return
			}
			i = skipSpace(sql, i+length)
		}
	}
}

var dollarTag = regexp.MustCompile(`^\$([A-Za-z_[:^ascii:]][\w[:^ascii:]]*)?\$`)

func scanToken(s string) (kind Kind, text string, length int) {
	switch c := s[0]; {
	case c == '\'':
		text, length = scanQuoted(s, false)
		return String, text, length
	case (c == 'e' || c == 'E') && strings.HasPrefix(s[1:], "'"):
		text, length = scanQuoted(s[1:], true)
		return String, text, length + 1
	case c == '"':
		text, length = scanQuoted(s, false)
		return Quoted, text, length
	case c == '$' && dollarTag.MatchString(s):
		tag := dollarTag.FindString(s)
		text, rest, _ := strings.Cut(s[len(tag):], tag)
		return Dollar, text, len(s) - len(rest)
	case isLetter(c):
		for length < len(s) && (isLetter(s[length]) || isDigit(s[length]) || s[length] == '$') {
			length++
		}
		return Word, strings.ToLower(s[:length]), length
	}
	length = 1
	for (s[0] == '$' || isDigit(s[0])) && length < len(s) && isDigit(s[length]) {
		length++
	}
	return Other, s[:length], length
}

// scanQuoted scans up to the next quote that is not doubled.
func scanQuoted(s string, hasEscapes bool) (text string, length int) {
	quote := s[:1]
	for i := 1; i < len(s); i++ {
		switch {
		case hasEscapes && s[i] == '\\', strings.HasPrefix(s[i:], quote+quote):
			i++
		case s[i] == s[0]:
			return strings.ReplaceAll(s[1:i], quote+quote, quote), i + 1
		}
	}
	return s[1:], len(s)
}

func isLetter(c byte) bool { return c == '_' || c >= 0x80 || 'a' <= c|0x20 && c|0x20 <= 'z' }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }

// skipSpace returns the offset of the first token at or after i. Comments nest.
func skipSpace(s string, i int) int {
	depth := 0
	for i < len(s) {
		switch rest := s[i:]; {
		case strings.HasPrefix(rest, "/*"):
			depth++
			i += 2
		case depth > 0 && strings.HasPrefix(rest, "*/"):
			depth--
			i += 2
		case depth > 0 || strings.IndexByte(" \t\n\r\f\v", s[i]) >= 0:
			i++
		case strings.HasPrefix(rest, "--"):
			end := strings.IndexAny(rest, "\r\n")
			if end < 0 {
				return len(s)
			}
			i += end
		default:
			return i
		}
	}
	return i
}

// Split returns the statements of a text, as Cut does.
func Split(sql string) (statements []string) {
	for {
		var statement string
		statement, sql = Cut(sql)
		if statement == "" {
			return statements
		}
		statements = append(statements, statement)
	}
}

// Cut returns the first statement that is not empty, with the comments before it and without its semicolon, or "". It does not
// look at the rest, which need not be SQL.
func Cut(sql string) (statement, rest string) {
	start, count, depth, blocks := 0, 0, 0, 0
	var before Token
	for t := range tokensOf(sql) {
		switch {
		case t.Is("("):
			depth++
		case t.Is(")"):
			depth--
		case t.Is("atomic") && before.Is("begin"), t.Is("case") && blocks > 0:
			blocks++
		case t.Is("end") && blocks > 0:
			blocks--
		case t.Is(";") && depth <= 0 && blocks == 0 && count > 0:
			return sql[start:t.Start], sql[t.End:]
		case t.Is(";") && count == 0:
			start = t.End
			continue
		}
		before = t
		count++
	}
	if count == 0 {
		return "", ""
	}
	return sql[start:], ""
}

// Compact returns a statement in one line, without comments.
func Compact(sql string) string {
	var b strings.Builder
	tokens := Scan(sql)
	for i, t := range tokens {
		if i > 0 && tokens[i-1].End < t.Start {
			b.WriteByte(' ')
		}
		b.WriteString(sql[t.Start:t.End])
	}
	return b.String()
}

// IsTimeKeyword reports whether the token at an index is a keyword such as CURRENT_TIMESTAMP, and no label.
func (ts Tokens) IsTimeKeyword(i int) bool {
	switch ts[i].Text {
	case "current_timestamp", "current_date", "current_time", "localtimestamp", "localtime":
		return ts[i].Kind == Word && !ts.At(i-1).Is(".") && !ts.At(i-1).Is("as")
	}
	return false
}

// IsCode reports whether the token at an index is the body of a function or of DO.
func (ts Tokens) IsCode(i int) bool {
	isConstant := ts[i].Kind == Dollar || ts[i].Kind == String
	return isConstant && (ts.At(i-1).Is("as") || ts.At(i-1).Is("do") || ts.At(i-3).Is("do") && ts.At(i-2).Is("language"))
}

// CallTimeKeywords turns each keyword such as CURRENT_TIMESTAMP into a call of the function with that name. It includes
// code in dollar quotes.
func CallTimeKeywords(sql string) string {
	var b strings.Builder
	copied := 0
	tokens := Scan(sql)
	for i, t := range tokens {
		var replacement string
		switch {
		case tokens.IsTimeKeyword(i) && tokens.At(i+1).Is("("):
			replacement = `"` + t.Text + `"`
		case tokens.IsTimeKeyword(i):
			replacement = `"` + t.Text + `"()`
		case t.Kind == Dollar && tokens.IsCode(i):
			tag := dollarTag.FindString(sql[t.Start:])
			replacement = tag + CallTimeKeywords(t.Text) + sql[t.Start+len(tag)+len(t.Text):t.End]
		default:
			continue
		}
		b.WriteString(sql[copied:t.Start] + replacement)
		copied = t.End
	}
	return b.String() + sql[copied:]
}
