package oracle

// Times and serial numbers that nobody reads
//
// A column such as created_at makes every order and every time of the same writes a state of its own. So a search guesses
// that nothing reads it, and then a statement gets
//
//   - FixedTimes, if it does nothing with the clock but store it in unread columns;
//   - the first numbers of the sequence of an unread serial column, which is set back afterwards.
//
// Take an execution in which nothing reads these columns, and the same one with true times and numbers. By induction, their
// databases differ only in these columns and sequences: the values have the same size, storing them cannot fail, and no
// answer, lock or other value is computed from them. So both executions have the same answers up to the first read, and
// the search gets to that read if the true database does. There the guess is wrong, and the search starts again with true
// values in that column.
//
// A true time also makes later ones a few microseconds later, so that they differ from it. That keeps their order.
//
// The rules of a search also notice whether data has changed: a loop that changes nothing is parked sooner. Here the guess has
// the executions of the table without the columns. If a path depends on that, the search goes on without the guess.
//
// It remains to see every read. columns.go leaves out the columns that the schema itself can read, reads.go finds those that
// a text can read, and an error can show a row. All three take a doubt for a read.

import (
	"slices"
	"sync/atomic"
)

// FixedTimes is the time of the script, so a row does not show whether it has been stamped again.
var FixedTimes = Times{epoch, epoch, epoch}

// maxWrongGuesses limits how often a search starts again. After that, all columns count as read.
const maxWrongGuesses = 5

// Guess is the guess that nothing reads some columns. It is safe for concurrent use, and never blocks.
type Guess struct {
	columns []column
	readers []atomic.Pointer[Analysis] // for each column, the first statement that can read it
	isFixed []atomic.Bool              // it can have got a value that is not the true one
	wrong   atomic.Int64
}

// NewGuess returns the guess that no statement reads any column.
func (o *Oracle) NewGuess() *Guess {
	n := len(o.columns)
	return &Guess{columns: o.columns, readers: make([]atomic.Pointer[Analysis], n), isFixed: make([]atomic.Bool, n)}
}

// Wrong returns how often the guess has been wrong. Each time voids all that was computed with Fix.
func (g *Guess) Wrong() int { return int(g.wrong.Load()) }

// Note records what a statement can read. Call it before Fix.
func (g *Guess) Note(a *Analysis) { g.read(a.reads, a) }

// NoteRow records that a statement has failed with an error that shows a row of a table.
func (g *Guess) NoteRow(a *Analysis, table string) {
	g.read(selectColumns(g.columns, func(c column) bool { return c.table.name == table }), a)
}

func (g *Guess) read(columns []int, reader *Analysis) {
	isWrong := false
	for _, last := range columns {
		first := last
		for !g.columns[last].table.hasKey && first > 0 && g.columns[first-1].table == g.columns[last].table {
			first-- // rows without a key are restored in the order of their text, which the earlier columns decide
		}
		for i := first; i <= last; i++ {
			isNew := g.readers[i].CompareAndSwap(nil, reader)
			isWrong = isWrong || isNew && g.isFixed[i].Load()
		}
	}
	if isWrong && g.Wrong() < maxWrongGuesses {
		g.wrong.Add(1)
	}
}

// Fixed is what some statements get in place of true values.
type Fixed struct {
	Clock     bool  // they get FixedTimes
	Sequences []int // see Event
}

// Fix returns what the statements of one request can do without.
func (g *Guess) Fix(statements []*Analysis) (f Fixed) {
	if g.Wrong() >= maxWrongGuesses {
		return f
	}
	var stamps, serials []int
	for _, a := range statements {
		stamps = union(stamps, a.stamps)
		serials = union(serials, a.serials)
	}
	isRead := func(i int) bool { return g.readers[i].Load() != nil }
	isUsed := slices.ContainsFunc(statements, func(a *Analysis) bool { return a.has(usesClock) })
	if isUsed || slices.ContainsFunc(stamps, isRead) {
		stamps = nil
	}
	serials = slices.DeleteFunc(serials, isRead)
	for _, i := range slices.Concat(stamps, serials) {
		g.isFixed[i].Store(true)
	}
	f.Clock = len(stamps) > 0
	for _, i := range serials {
		f.Sequences = append(f.Sequences, g.columns[i].sequence)
	}
	return f
}
