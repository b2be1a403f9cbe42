package oracle

import "time"

// Kind is the kind of an event.
type Kind int

// The kinds.
const (
	Run              Kind = iota // starts a statement
	Resume                       // continues a statement whose lock has been granted
	Abort                        // makes a waiting statement the victim of a deadlock
	Close                        // ends the connection
	Cancel                       // interrupts a waiting statement, as its client has asked
	LockTimeout                  // the same, because lock_timeout has passed
	StatementTimeout             // the same, because statement_timeout has passed
)

// Event is something that a session does.
type Event struct {
	Kind      Kind
	Settings  Settings  // of the connection
	Presets   []string  // for the first event of a session: statements that the connection has run before; see Analysis.IsPreset
	Begin     string    // for Run: a statement that starts a transaction first, or empty. A Query must be in one
	Statement Statement // the one that starts or waits
	Times     Times     // zero unless the statement can read the clock
	Channels  []string  // for a commit: those whose notifications are wanted, sorted
	Sequences []int     // those that are set back afterwards; see unread.go

	isDryRun bool // its transaction is never committed
}

// Statement is one statement, with the fields of the protocol's messages Parse and Bind.
type Statement struct {
	SQL           string
	Types         []uint32 // of the arguments; nil if the server has not told them yet
	Arguments     [][]byte
	Formats       []int16
	ResultFormats []int16
	Input         string // of COPY FROM STDIN
	InputError    string // with which the client has ended that input; empty if it is complete
	OnlyDescribe  bool   // it is prepared, and not executed
}

// AbortSQL is a statement that fails with AbortCode.
const (
	AbortSQL  = "SELECT caulk.abort()"
	AbortCode = "CK001"
)

// Time is the number of microseconds since 1970.
type Time int64

// epoch is 2000-01-01, from which the server counts.
const epoch Time = 946684800e6

// TimeOf converts a time.
func TimeOf(t time.Time) Time { return Time(t.UnixMicro()) }

// Times are the results of now, statement_timestamp and clock_timestamp.
type Times struct{ Transaction, Statement, Clock Time }

// Status is the status of a session's transaction, as in the message ReadyForQuery.
type Status byte

// The statuses.
const (
	Idle          Status = 'I'
	InTransaction Status = 'T'
	Failed        Status = 'E'
)

// Result is the answer to a statement.
type Result struct {
	Wire string // the server's messages: descriptions, rows, notices, and the tag or the error
	Tag  string // such as "UPDATE 1"
	Code string // the SQLSTATE of the error, if there is one
}

// IsConflict reports whether the transaction has failed because of others, and should be tried again.
func (r Result) IsConflict() bool { return r.Code == "40001" || r.Code == "40P01" }

// Transition is the effect of an event. It must not be modified.
type Transition struct {
	To     *State
	Result Result // zero if the statement waits
	// Origins has, for each session of To, its index in the state before.
	Origins []int

	Limits        Limits // of a statement that waits
	Notifications []Notification
	Cost          Cost

	usesData bool // see picture
}
