package oracle

import (
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
)

// findReads adds the columns that some code can read. It returns, for each token that is part of a time which is only
// stored, the column that gets it.
func (w walk) findReads(tokens sqltext.Tokens) (stamps map[int]int) {
	stamps = map[int]int{}
	isOpaque, readsSequences := false, false
	for i, t := range tokens {
		isOpaque = isOpaque || isUnclear(tokens, i) || isName(t, w.opaque...)
		readsSequences = readsSequences || isName(t, "nextval", "currval", "lastval", "setval", "restart", "pg_sequences", "pg_sequence_last_value", "pg_get_sequence_data")
	}
	var u *tableUse
	for index, c := range w.columns {
		if u == nil || u.table != c.table {
			u = useOfTable(tokens, c.table)
		}
		if isOpaque || u.reads(c.name) || c.isSerial() && (readsSequences || hasName(tokens, c.sequenceName)) {
			w.reads = union(w.reads, []int{index})
		}
		for _, i := range u.stamps[c.name] {
			if !c.isSerial() {
				stamps[i] = index
			}
		}
	}
	return stamps
}

// isUnclear reports whether a token can hide a name: it runs a string, gets the row from an error, or is an identifier that
// the server spells in another way.
func isUnclear(tokens sqltext.Tokens, i int) bool {
	const longestName = 63
	t := tokens[i]
	switch {
	case t.Is("execute"), t.Is("do") && i == 0, t.Is("pg_exception_detail"), t.Is("u") && tokens.At(i+1).Is("&"):
		return true
	case t.Kind == sqltext.Word:
		return len(t.Text) > longestName || len(t.Text) != t.End-t.Start || strings.ContainsFunc(t.Text, func(c rune) bool { return c > '~' })
	}
	return t.Kind == sqltext.Quoted && len(t.Text) > longestName
}

// tableUse is what some code does with a table. It knows a few forms that read no column but those that they name. Any other
// mention of the table or of an alias can be a reference to the whole row.
type tableUse struct {
	sqltext.Tokens
	table   *plainTable
	names   []string         // of its rows; nil if the code does not name the table
	isWhole bool             // the code can read all columns
	isKnown map[int]bool     // the tokens that introduce the table or an alias, or name a column that is assigned
	stamps  map[string][]int // for each column, the tokens of the times that are assigned to it
}

func useOfTable(tokens sqltext.Tokens, t *plainTable) *tableUse {
	u := &tableUse{Tokens: tokens, table: t}
	if !hasName(tokens, t.name) {
		return u
	}
	u.isKnown = map[int]bool{}
	u.stamps = map[string][]int{}
	u.names = []string{t.name, "excluded"}
	if hasName(tokens, "returning") {
		u.names = append(u.names, "old", "new")
	}
	for i, token := range tokens {
		if isName(token, t.name) && !tokens.At(i+1).Is(".") {
			u.introduce(i)
		}
	}
	for i, token := range tokens {
		isQualifier := tokens.At(i+1).Is(".") && isName(tokens.At(i+2), t.columns...) // t.f can also mean f(t)
		isRow := isName(token, u.names...) && !u.isKnown[i] && !isQualifier && !tokens.At(i-1).Is("of")
		u.isWhole = u.isWhole || isRow || token.Is("natural") || u.isWildcard(i)
	}
	return u
}

func (u *tableUse) reads(column string) bool {
	for i, t := range u.Tokens {
		if u.names != nil && isName(t, column) && !u.isKnown[i] {
			return true
		}
	}
	return u.isWhole
}

func (u *tableUse) isWildcard(i int) bool {
	before, after := u.At(i-1), u.At(i+1)
	if !u.At(i).Is("*") || before.Is("(") && after.Is(")") {
		return false
	}
	return isAny(before, ".", ",", "select", "returning") || isAny(after, ",", "from", "into", ")", ";") || i+1 == len(u.Tokens)
}

// followers are reserved words that can follow a table, so they are no aliases.
var followers = strings.Fields(`cross except fetch for full group having in inner intersect into join left limit natural offset on order
	returning right union using where window`)

// introduce looks at the name of the table. If that is where a table must stand, it reads the alias and the assignments.
func (u *tableUse) introduce(name int) {
	before := name - 1
	if u.At(before).Is(".") {
		before -= 2
	}
	if isAny(u.At(before), "only", "table") && isAny(u.At(before-1), "update", "lock", "truncate") || u.At(before).Is("only") && u.At(before-1).Is("from") {
		before--
	}
	keyword := u.At(before)
	isInsert := keyword.Is("into") && u.At(before-1).Is("insert")
	switch {
	case !isAny(keyword, "from", "join", "into", "update", "using", "lock", "truncate"), u.At(before - 1).Is("distinct"):
		return
	case name+1 < len(u.Tokens) && !isIdentifier(u.At(name+1)) && !isAny(u.At(name+1), ",", "(", ")", ";"): // trim(FROM t::text)
		return
	case keyword.Is("join") && u.isInJoinGroup(before):
		return
	}
	u.isKnown[name] = true
	next := name + 1
	isAlias := !isInsert && isIdentifier(u.At(next)) && !isAny(u.At(next), followers...) && !(keyword.Is("update") && u.At(next).Is("set"))
	if u.At(next).Is("as") {
		next++
		isAlias = true
	}
	if isAlias {
		u.names = append(u.names, u.At(next).Text)
		u.isKnown[next] = true
		next++
		u.isWhole = u.isWhole || !isInsert && u.At(next).Is("(") // the columns get other names
	}
	if isInsert {
		u.insert(next)
	} else if keyword.Is("update") && u.At(next).Is("set") {
		u.assign(next + 1)
	}
}

// isInJoinGroup reports whether a token is in parentheses that are no subquery. These can have an alias for all their columns.
func (u *tableUse) isInJoinGroup(i int) bool {
	for depth := 0; i >= 0; i-- {
		depth += nesting(u.At(i))
		if depth > 0 {
			return !isAny(u.At(i+1), "select", "with")
		}
	}
	return false
}

// insert reads [(columns)] [VALUES (values), …] … [DO UPDATE SET assignments].
func (u *tableUse) insert(i int) {
	targets := u.table.columns
	if u.At(i).Is("(") {
		items, end := u.list(i + 1)
		targets = nil
		for _, item := range items {
			if item.end != item.start+1 {
				return
			}
			u.isKnown[item.start] = true
			targets = append(targets, u.At(item.start).Text)
		}
		i = end + 1
	}
	if u.At(i).Is("values") {
		u.values(i+1, targets)
	}
	_, end := u.list(i, "do")
	if u.At(end).Is("do") && u.At(end+1).Is("update") && u.At(end+2).Is("set") {
		u.assign(end + 3)
	}
}

func (u *tableUse) values(i int, targets []string) {
	rows, _ := u.list(i, "on", "returning")
	var lists [][]span
	for _, row := range rows {
		items, end := u.list(row.start + 1)
		if !u.At(row.start).Is("(") || end+1 != row.end || len(items) > len(targets) { // ORDER BY or UNION would compare the values
			return
		}
		lists = append(lists, items)
	}
	for _, items := range lists {
		for k, item := range items {
			u.store(targets[k], item)
		}
	}
}

// assign reads column = value, ….
func (u *tableUse) assign(i int) {
	items, _ := u.list(i, "from", "where", "returning")
	for _, item := range items {
		if isIdentifier(u.At(item.start)) && u.At(item.start+1).Is("=") {
			u.isKnown[item.start] = true
			u.store(u.At(item.start).Text, span{item.start + 2, item.end})
		}
	}
}

func (u *tableUse) store(column string, value span) {
	if !isStamp(u.Tokens[value.start:value.end]) {
		return
	}
	for i := value.start; i < value.end; i++ {
		u.stamps[column] = append(u.stamps[column], i)
	}
}

// span is the tokens from start to before end.
type span struct{ start, end int }

// list splits at commas, up to one of some words, or the end of the parentheses or of the statement.
func (u *tableUse) list(start int, words ...string) (items []span, end int) {
	depth := 0
	for end = start; end < len(u.Tokens); end++ {
		t := u.At(end)
		depth += nesting(t)
		if depth < 0 || t.Is(";") || depth == 0 && isAny(t, words...) {
			break
		}
		if depth == 0 && t.Is(",") {
			items = append(items, span{start, end})
			start = end + 1
		}
	}
	return append(items, span{start, end}), end
}

func nesting(t sqltext.Token) int {
	switch {
	case isAny(t, "(", "["):
		return 1
	case isAny(t, ")", "]"):
		return -1
	}
	return 0
}

var stamp = regexp.MustCompile(`^(timezone ' , )?(now|(current|transaction|statement|clock)_timestamp|localtimestamp|current_date) (\d )?(at time zone ' )?$`)

// isStamp reports whether an expression is just the time, in some zone. Whether it fails does not depend on the time.
func isStamp(tokens sqltext.Tokens) bool {
	var text strings.Builder
	for _, t := range tokens {
		if t.Kind == sqltext.String {
			text.WriteString("' ")
		} else if !isAny(t, "(", ")") {
			text.WriteString(t.Text + " ")
		}
	}
	return stamp.MatchString(strings.ReplaceAll(text.String(), "' : : text ", "' "))
}

func isAny(t sqltext.Token, texts ...string) bool { return slices.ContainsFunc(texts, t.Is) }

func isIdentifier(t sqltext.Token) bool { return t.Kind == sqltext.Word || t.Kind == sqltext.Quoted }

func isName(t sqltext.Token, names ...string) bool {
	return isIdentifier(t) && slices.Contains(names, t.Text)
}

func hasName(tokens sqltext.Tokens, name string) bool {
	return slices.ContainsFunc(tokens, func(t sqltext.Token) bool { return isName(t, name) })
}
