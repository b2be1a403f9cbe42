package oracle

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/caulk-go/caulk/service/pgdb/internal/cluster"
	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// FileMark starts a comment that names the file from which the following lines of a script come.
const FileMark = "-- file: "

// Lines can end in LF, CR LF or CR.
var (
	psqlGuard = regexp.MustCompile(`(?m)(^|\r)\\(un)?restrict [^\r\n]*`) // pg_dump writes these commands
	fileMark  = regexp.MustCompile(`(?m)^` + FileMark + `(.*)$`)
	endOfRows = regexp.MustCompile(`(?m)(?:^|\r)(\\\.)(?:\r|$)`)
	endOfLine = regexp.MustCompile(`\r\n?|\n|$`)
)

// runScript runs each statement on its own, as psql does. Some cannot run in a transaction.
func runScript(conn *cluster.Conn, script string) error {
	place := ""
	for rest := psqlGuard.ReplaceAllString(script, "$1"); ; {
		var sql string
		sql, rest = sqltext.Cut(rest)
		if sql == "" {
			return nil
		}
		for _, mark := range fileMark.FindAllStringSubmatch(sql, -1) {
			place = " of " + mark[1]
		}
		var err error
		if copyDirection(sqltext.Scan(sql)) == "stdin" {
			rest, err = runCopy(conn, sql, rest)
		} else {
			err = runStatement(conn, sqltext.CallTimeKeywords(sql))
		}
		if err != nil {
			return fmt.Errorf("the statement %.80q%s fails: %w", sqltext.Compact(sql), place, err)
		}
	}
}

// runCopy takes the rows from the lines after a COPY, and returns what follows them.
func runCopy(conn *cluster.Conn, sql, after string) (rest string, err error) {
	lines := after[endOfLine.FindStringIndex(after)[1]:]
	end := endOfRows.FindStringSubmatchIndex(lines)
	if end == nil {
		return "", errors.New(`its rows must follow it, and end with \. on a line of its own`)
	}
	return lines[end[3]:], conn.Copy(sql, lines[:end[2]])
}

func runStatement(conn *cluster.Conn, sql string) error {
	tokens := sqltext.Scan(sql)
	for _, d := range doubtsOf(sql, tokens) {
		code, err := tryProbe(conn, d.probe, slices.Contains([]string{"create", "alter", "comment"}, tokens[0].Text))
		if err == nil {
			err = d.check(code)
		}
		if err != nil {
			return err
		}
	}
	_, err := conn.Exec(sql)
	return err
}

// tryProbe returns the SQLSTATE of a probe, and undoes it. The server looks at a definition only when it runs it. Anything
// else is only prepared, because no rollback gives back the numbers of a sequence.
func tryProbe(conn *cluster.Conn, sql string, isDefinition bool) (code string, err error) {
	undo := "ROLLBACK TO caulk; RELEASE caulk"
	if _, err := conn.Exec("SAVEPOINT caulk"); err != nil { // the script is in no transaction
		undo = "ROLLBACK"
		if _, err := conn.Exec("BEGIN"); err != nil {
			return "", err
		}
	}
	if isDefinition {
		conn.Queue(sql)
	} else {
		conn.Send(&pgproto3.Describe{ObjectType: 'S', Name: conn.Prepare("", sql, nil)})
	}
	_, err = conn.Results()
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
		code = failure.Code
	} else if err != nil {
		return "", err
	}
	_, err = conn.Exec(undo)
	return code, err
}
