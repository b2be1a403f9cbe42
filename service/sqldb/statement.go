package sqldb

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// statement determines completely what a call does. It is shown as the name that sqlc gave the query,
// with the arguments, or as the SQL with the arguments inserted.
type statement struct {
	tx       string // the transaction ID; empty outside of transactions
	query    string
	args     []driver.NamedValue
	reads    bool // it returns rows
	level    sql.IsolationLevel
	readOnly bool // of the transaction
	broken   bool // the transaction that ends is broken
}

var (
	sqlcName    = regexp.MustCompile(`^-- name: (\w+) `)
	placeholder = regexp.MustCompile(`\?\d*|\$\d+`)
)

// name returns the sqlc name or the first word of the SQL.
func (s statement) name() string {
	if m := sqlcName.FindStringSubmatch(s.query); m != nil {
		return m[1]
	}
	return strings.Fields(s.query + " ;")[0]
}

// String returns the text after the name.
func (s statement) String() string {
	args := make([]string, len(s.args))
	for i, a := range s.args {
		switch a.Value.(type) {
		case string, []byte:
			args[i] = fmt.Sprintf("'%s'", a.Value)
		default:
			args[i] = fmt.Sprint(a.Value)
		}
	}
	if sqlcName.MatchString(s.query) {
		return strings.Join(args, " ")
	}
	_, rest, _ := strings.Cut(strings.Join(strings.Fields(s.query), " "), " ")
	next := 0
	return placeholder.ReplaceAllStringFunc(rest, func(p string) string {
		n, err := strconv.Atoi(p[1:])
		if err != nil { // a question mark without a number
			next++
			n = next
		}
		if n < 1 || n > len(args) {
			return p
		}
		return args[n-1]
	})
}
