package pgdb

import (
	"fmt"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
	"github.com/jackc/pgx/v5/pgproto3"
)

// A search guesses that nobody reads times and serial numbers: see the oracle's unread.go. Every statement of a job or a
// property passes a connection, which checks the guess. The exported methods are the Guesser of service.Engine.
// TestUnreadColumnsCostNothing shows what the guess saves.

// AllowGuesses says whether the process that runs next may rest on guesses. Paths that users see never do.
func (e *engine) AllowGuesses(isAllowed bool) { e.mayGuess.Store(isAllowed) }

// WrongGuesses returns a number that grows when the search must start again.
func (e *engine) WrongGuesses() int {
	if e.readsBeginTime.Load() {
		return e.guess.Wrong() + 1
	}
	return e.guess.Wrong()
}

// Largest names the column with the most values, and a statement that needs the clock. It can be empty.
func (e *engine) Largest() string {
	var causes []string
	if column, reader := e.MostValues(e.guess); reader != nil {
		causes = append(causes, fmt.Sprintf("the column %s has the most values (%q can read it)", column, shorten(reader.Text, maxStatement)))
	} else if column != "" {
		causes = append(causes, fmt.Sprintf("the column %s has the most values", column))
	}
	if a := e.clockReader.Load(); a != nil {
		causes = append(causes, fmt.Sprintf("%q needs the clock", shorten(a.Text, maxStatement)))
	}
	return strings.Join(causes, ", and ")
}

// fix notes what the statements of a request read, and returns what they get in place of true values.
func (e *engine) fix(statements []statement) (fixed oracle.Fixed) {
	var analyses []*oracle.Analysis
	for _, s := range statements {
		a := e.Analyze(s.SQL)
		e.guess.Note(a)
		analyses = append(analyses, a)
	}
	if !e.mayGuess.Load() {
		return fixed
	}
	if e.Merges() {
		fixed = e.guess.Fix(analyses)
	}
	if i := slices.IndexFunc(analyses, (*oracle.Analysis).ReadsClock); i >= 0 && !fixed.Clock {
		e.clockReader.CompareAndSwap(nil, analyses[i])
	}
	return fixed
}

// noteError notes the row that the violation of a NOT NULL or CHECK constraint shows in its detail.
func (e *engine) noteError(statements []statement, results []oracle.Result) {
	for i, r := range results {
		if r.Code != "23502" && r.Code != "23514" {
			continue
		}
		a := e.Analyze(statements[min(i, len(statements)-1)].SQL) // the last result can be that of the commit
		for kind, frame := range frames(r.Wire) {
			if kind == errorResponse {
				e.guess.NoteRow(a, decode[pgproto3.ErrorResponse](frame).TableName)
			}
		}
	}
}
