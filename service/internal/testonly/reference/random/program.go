// Package random generates small services from seeds, for tests of the rules and the search.
package random

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/caulk-go/caulk/service/internal/testonly/reference"
)

// Program is a test of a service, as data.
type Program struct {
	Settings
	jobs  []reference.Job
	codes [][]statement // of New, and then of each job
}

// Settings is all of a program but its jobs.
type Settings struct {
	Faults                          reference.Faults
	OneProcess, Tick, OnCrash       bool
	OnTime, Errors, Failures, Queue bool
	NewCanFail                      bool // otherwise, it ignores its error
	Messages                        int
	Results                         bool // the properties read them
	Never, NotAtEnd                 int  // the values of Measure that the properties forbid
}

// statement is a step of a goroutine, which has two variables: a number x, and the last error.
type statement struct {
	site     int
	when     condition
	op       op
	cell, n  int
	delay    time.Duration // of a call, its deadline or 0
	exact    bool
	command  bool
	detached bool        // an exact call is fake.Detached; a goroutine outlives the context of its job
	checked  bool        // an error of the call is returned
	body     []statement // of spawn and connect
}

type condition string

const (
	always    condition = ""
	ifZero    condition = "if x == 0: "
	ifNonzero condition = "if x != 0: "
	ifError   condition = "if err != nil: "
	ifTimeout condition = "if err is a timeout: "
	ifBusy    condition = "if err is errBusy: "
)

type op string

// The calls.
const (
	get     op = "get"     // x = cell
	peek    op = "peek"    // the same, by an assignment in the function of the call
	set     op = "set"     // cell = n
	put     op = "put"     // cell = x+1
	add     op = "add"     // x = cell; cell++
	mix     op = "mix"     // cell = a hash of cell and n, which reveals the order and the number of such calls
	claim   op = "claim"   // cell = n if it is 0; an error otherwise
	promote op = "promote" // cell = 3 if it is n
	swap    op = "swap"    // cell++ if it is x; ErrConflict otherwise
	await   op = "await"   // ErrWait while the cell is 0; cell--
	stamp   op = "stamp"   // cell = the caller's time in microseconds
	lease   op = "lease"   // cell = the fake's time in seconds + 30, if that in the cell is over; an error otherwise
	renew   op = "renew"   // the same, if it is not over
	publish op = reference.Publish
	receive op = reference.Receive
	remove  op = reference.Delete
)

// The other statements.
const (
	spawn  op = "go"
	join   op = "join"  // waits for the last goroutine, and takes its variables
	sleep  op = "sleep" // until the context ends
	age    op = "age"   // x = whether the attempt is older than the delay
	count  op = "count" // x = memory; memory++
	trade  op = "trade" // exchanges x and the memory
	expire op = "expire"
	stop   op = "return nil"
	fail   op = "return an error"
	reject op = "reject"
)

// Measure returns the number that the properties check.
func Measure(s reference.State) int {
	return s.Cells[0].Value + s.Cells[1].Value + s.Results[0].Response
}

// String returns a listing.
func (p Program) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%+v\nNew\n", p.Settings)
	list(&b, "  ", p.codes[0])
	for i, j := range p.jobs {
		fmt.Fprintf(&b, "job %+v\n", j)
		list(&b, "  ", p.codes[i+1])
	}
	return b.String()
}

func list(b *strings.Builder, indent string, code []statement) {
	for _, s := range code {
		fmt.Fprintf(b, "%s%s%s cell=%d n=%d delay=%v exact=%t command=%t detached=%t checked=%t\n", indent, s.when, s.op, s.cell, s.n, s.delay, s.exact, s.command, s.detached, s.checked)
		list(b, indent+"  ", s.body)
	}
}

// Shrink removes statements for as long as the program still fails.
func (p Program) Shrink(fails func(Program) bool) Program {
	for i, code := range p.codes {
		for k := range code {
			smaller := p
			smaller.codes = slices.Clone(p.codes)
			smaller.codes[i] = slices.Concat(code[:k], code[k+1:])
			if fails(smaller) {
				return smaller.Shrink(fails)
			}
		}
	}
	return p
}

// Features reports for each feature whether the program has it.
func (p Program) Features() map[string]bool {
	all := slices.Concat(p.codes...)
	for i := 0; i < len(all); i++ {
		all = append(all, all[i].body...)
	}
	some := func(f func(s statement) bool) bool { return slices.ContainsFunc(all, f) }
	uses := func(ops ...op) bool { return some(func(s statement) bool { return slices.Contains(ops, s.op) }) }
	times := slices.ContainsFunc(p.jobs, func(j reference.Job) bool { return j.Times > 1 })
	return map[string]bool{
		"branch on an answer":  some(func(s statement) bool { return s.when == ifZero || s.when == ifNonzero }),
		"branch on an error":   some(func(s statement) bool { return s.when == ifError || s.when == ifTimeout }),
		"deadline":             some(func(s statement) bool { return s.n > 0 && s.delay > 0 }),
		"exact call":           some(func(s statement) bool { return s.exact }),
		"inexact call":         some(func(s statement) bool { return s.n > 0 && !s.exact }),
		"goroutine":            uses(spawn),
		"timer":                uses(sleep, expire),
		"clock":                uses(age, stamp, lease, renew),
		"memory":               uses(count, trade),
		"queue":                uses(receive),
		"closure that assigns": uses(peek),
		"ErrWait":              uses(await),
		"ErrConflict":          uses(swap),
		"Command":              some(func(s statement) bool { return s.command }),
		"Command with ErrWait": some(func(s statement) bool { return s.command && (s.op == await || s.op == acquire || s.op == update) }),
		"ErrContinue":          uses(double, update),
		"Clock":                uses(mark),
		"Session":              uses(connect),
		"OnTime":               uses(keep),
		"branch on Errors":     some(func(s statement) bool { return s.when == ifBusy }),
		"Failures":             p.Failures,
		"call in New":          len(p.codes[0]) > 0,
		"New can fail":         p.NewCanFail,
		"concurrent jobs":      times || len(p.jobs) > 1 && !p.jobs[1].After,
		"Times":                times,
		"NoRetry":              slices.ContainsFunc(p.jobs, func(j reference.Job) bool { return j.NoRetry }),
		"After":                slices.ContainsFunc(p.jobs, func(j reference.Job) bool { return j.After }),
		"OneProcess":           p.OneProcess,
		"OnCrash":              p.OnCrash,
		"results":              p.Results,
	}
}
