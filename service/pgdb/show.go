package pgdb

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/jackc/pgx/v5/pgtype"
)

// The limits of what a path shows.
const (
	maxStatement = 120 // characters
	maxValue     = 40
	maxColumns   = 8
	maxRows      = 5
)

var sqlcName = regexp.MustCompile(`^\s*-- name: (\w+)`)

// title returns the statements of a request. One that sqlc has generated is shown by its name.
func (e *engine) title(r request) string {
	if r.goesOn {
		return "the waiting statement"
	}
	var titles []string
	for _, s := range r.statements {
		title := abridge(e.Analyze(s.SQL).Text)
		if match := sqlcName.FindStringSubmatch(s.SQL); match != nil {
			title = match[1]
		}
		if s.SQL == oracle.AbortSQL {
			title = "abort of the transaction by this error"
		}
		if s.SQL == repetitionSQL {
			title = "repeated definitions"
		}
		if s.OnlyDescribe {
			title = "prepare " + title
		}
		titles = append(titles, title)
	}
	return strings.Join(titles, "; ")
}

var (
	longList   = regexp.MustCompile(`((?:[\w."$]+, ?){2})(?:[\w."$]+,( ?)){3,}`)
	conditions = regexp.MustCompile(`(?i) (where|on conflict) `)
)

// abridge leaves out the middle of the lists of columns and arguments in a long statement. Its expressions and conditions stay.
func abridge(text string) string {
	if len(text) <= maxStatement {
		return text
	}
	end := len(text)
	if at := conditions.FindStringIndex(text); at != nil {
		end = at[0]
	}
	return longList.ReplaceAllString(text[:end], "$1…,$2") + text[end:]
}

// String returns the arguments.
func (r request) String() string {
	if r.goesOn {
		return ""
	}
	var lists []string
	for _, s := range r.statements {
		var values []string
		for i, a := range s.Arguments {
			values = append(values, showValue(a, at(s.Types, i), formatAt(s.Formats, i)))
		}
		if s.Input != "" {
			values = append(values, fmt.Sprint(len(s.Input), " bytes"))
		}
		if values != nil {
			lists = append(lists, "["+strings.Join(values, ", ")+"]")
		}
	}
	return strings.Join(lists, " ")
}

func at(types []uint32, i int) uint32 {
	if i >= len(types) {
		return 0
	}
	return types[i]
}

// formatAt returns the format of an argument. A single one applies to all.
func formatAt(formats []int16, i int) int16 {
	if len(formats) == 0 {
		return pgtype.TextFormatCode
	}
	return formats[min(i, len(formats)-1)]
}

func (a answer) String() string {
	var texts []string
	for _, r := range a.results {
		texts = append(texts, showResult(r))
	}
	if a.limits.Any() {
		texts = append(texts, "waits for a lock, with a timeout")
	}
	if a.notifications != nil {
		texts = append(texts, "receives "+a.notifications.String())
	}
	return strings.Join(texts, "; ")
}

func showError(r oracle.Result) string {
	return r.Code + ": " + decode[pgproto3.ErrorResponse](only(r.Wire, errorResponse)).Message
}

// showResult returns the error, the rows, or the tag.
func showResult(r oracle.Result) string {
	var columns []pgproto3.FieldDescription
	var rows []string
	for kind, frame := range frames(r.Wire) {
		switch kind {
		case errorResponse:
			if r.Code == oracle.AbortCode {
				return "ok"
			}
			return "error " + showError(r)
		case rowDescription:
			columns = decode[pgproto3.RowDescription](frame).Fields
		case dataRow:
			rows = append(rows, showRow(columns, decode[pgproto3.DataRow](frame).Values))
		}
	}
	switch {
	case len(rows) > maxRows:
		return fmt.Sprintf("%s and %d more", strings.Join(rows[:maxRows], " "), len(rows)-maxRows)
	case rows != nil:
		return strings.Join(rows, " ")
	case r.Tag == "SELECT 0":
		return "no rows"
	case slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "MERGE", "COPY"}, strings.Split(r.Tag, " ")[0]):
		count := r.Tag[strings.LastIndexByte(r.Tag, ' ')+1:]
		if count == "1" {
			return "1 row"
		}
		return count + " rows"
	case r.Tag == "ROLLBACK":
		return "rolled back"
	}
	return "ok"
}

// showRow leaves out the columns of a wide row that are NULL.
func showRow(columns []pgproto3.FieldDescription, values [][]byte) string {
	var fields []string
	for i, c := range columns {
		text := showValue(values[i], c.DataTypeOID, c.Format)
		if name := string(c.Name); name != "?column?" {
			text = name + "=" + text
		}
		if values[i] != nil || len(columns) <= maxColumns {
			fields = append(fields, text)
		}
	}
	return "(" + strings.Join(fields, ", ") + ")"
}

// showValue writes a value as SQL does.
func showValue(value []byte, oid uint32, format int16) string {
	if value == nil {
		return "NULL"
	}
	text := string(value)
	types := pgtype.NewMap()
	if t, ok := types.TypeForOID(oid); ok && format == pgtype.BinaryFormatCode {
		decoded, _ := t.Codec.DecodeValue(types, oid, format, value)
		encoded, _ := types.Encode(oid, pgtype.TextFormatCode, decoded, []byte{})
		text = string(encoded)
		if instant, ok := decoded.(time.Time); ok && oid != pgtype.DateOID {
			text = instant.UTC().Format("2006-01-02 15:04:05.999999")
		}
		if b, ok := decoded.([]byte); ok && !strings.ContainsFunc(string(b), func(c rune) bool { return c < ' ' || c > '~' }) {
			text = string(b)
		}
	} else if format == pgtype.BinaryFormatCode {
		text = fmt.Sprintf(`\x%x`, value)
	}
	switch oid {
	case pgtype.BoolOID:
		return fmt.Sprint(strings.HasPrefix(text, "t"))
	case pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.Float4OID, pgtype.Float8OID, pgtype.NumericOID:
		return text
	}
	return "'" + strings.ReplaceAll(shorten(text, maxValue), "'", "''") + "'"
}

// shorten cuts out the middle of a value, or of a statement that a message only has to identify.
func shorten(s string, limit int) string {
	runes := []rune(s)
	if len(runes) <= limit {
		return s
	}
	return string(runes[:limit/2]) + "…" + string(runes[len(runes)-limit/2+1:])
}

// show returns the committed rows of each table.
func (e *engine) show(d Data) any {
	tables := e.Tables(e.stateOf(&d))
	for name, t := range tables { //tidy:unordered each table is changed on its own
		t.Rows = slices.Clone(t.Rows)
		for i, row := range t.Rows {
			t.Rows[i] = slices.Clone(row)
			for j, value := range row {
				if value == cluster.Null {
					t.Rows[i][j] = "NULL"
				}
			}
		}
		tables[name] = t
	}
	return tables
}
