package oracle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/sqltext"
	"github.com/jackc/pgx/v5/pgtype"
)

// As a time, a constant such as 'today' reads the real clock. As a text or a value of an enum, it is harmless. Only the server
// knows its type, and tells it by the error for another word in the same place.

// doubt is such a constant in a statement.
type doubt struct {
	constant string
	probe    string // the statement with a word that is neither a time nor a value of an enum
	mayCast  bool   // the statement can turn a text into a time
}

func doubtsOf(sql string, tokens sqltext.Tokens) (doubts []doubt) {
	for _, t := range tokens {
		if t.Kind == sqltext.String && isSpecialTime(t.Text) {
			doubts = append(doubts, doubt{t.Text, sql[:t.Start] + "'caulk'" + sql[t.End:], castsToTime(tokens)})
		}
	}
	return doubts
}

// check refuses the constant, unless the SQLSTATE of the probe shows that it is no time.
func (d doubt) check(code string) error {
	const invalidText = "22P02" // an invalid time is 22007
	if code == invalidText || code == "" && !d.mayCast {
		return nil
	}
	return errSpecialTime(d.constant)
}

// checkConstants prepares the probes of a statement.
func (o *Oracle) checkConstants(a *Analysis, e *Event) error {
	for _, d := range a.doubts {
		probe := &Event{Settings: e.Settings, Statement: Statement{SQL: d.probe, Types: e.Statement.Types, OnlyDescribe: true}}
		t := o.transitions[transitionKey(o.start, 0, probe)]
		if t == nil {
			var err error
			t, err = o.step(o.start, 0, probe)
			if err != nil {
				return err
			}
		}
		if err := d.check(t.Result.Code); err != nil {
			return err
		}
	}
	return nil
}

// checkConstantsOfCode accepts only the constants that have a cast to an enum or to text. The server adds one in all
// definitions but those of functions.
func checkConstantsOfCode(tokens sqltext.Tokens, enums []string) error {
	for i, t := range tokens {
		if t.Kind != sqltext.String || !isSpecialTime(t.Text) {
			continue
		}
		name := tokens.At(i + 3)
		if tokens.At(i + 4).Is(".") {
			name = tokens.At(i + 5)
		}
		isText := isAny(name, "text", "varchar", "character") && !castsToTime(tokens)
		if !tokens.At(i+1).Is(":") || !isText && !isName(name, enums...) {
			return errSpecialTime(t.Text)
		}
	}
	return nil
}

func errSpecialTime(constant string) error {
	return fmt.Errorf("the constant '%s' can read the real clock: use now(); if it is no time, give it a cast or pass it as an argument", constant)
}

func castsToTime(tokens sqltext.Tokens) bool {
	for i, t := range tokens {
		isCast := isAny(tokens.At(i-1), ":", "as") || tokens.At(i+1).Is("(") && tokens.At(i+2).Kind != sqltext.Other
		if isCast && isName(t, "date", "time", "timetz", "timestamp", "timestamptz") {
			return true
		}
	}
	return false
}

// checkArguments refuses the arguments that read the real clock.
func checkArguments(s Statement) error {
	for i, oid := range s.Types {
		isTime := slices.Contains([]uint32{pgtype.DateOID, pgtype.TimeOID, pgtype.TimetzOID, pgtype.TimestampOID, pgtype.TimestamptzOID}, oid)
		if isTime && i < len(s.Arguments) && isSpecialTime(string(s.Arguments[i])) {
			return fmt.Errorf("the argument '%s' reads the real clock: use now()", s.Arguments[i])
		}
	}
	return nil
}

func isSpecialTime(text string) bool {
	word, rest, _ := strings.Cut(strings.ToLower(strings.TrimSpace(text)), " ")
	return slices.Contains([]string{"now", "today", "tomorrow", "yesterday"}, word) && (rest == "" || strings.Contains(rest, ":"))
}
