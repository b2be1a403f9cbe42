package foreign

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

type otherDriver struct{ driver.Driver }

var (
	ownPackage = reflect.TypeFor[otherDriver]().PkgPath()
	register   = sync.OnceFunc(func() {
		sql.Register("postgres", &otherDriver{})
		sql.Register("pg", otherDriver{})
	})
)

func TestLinked(t *testing.T) {
	register()
	if got := Linked(); !slices.Equal(got, []string{ownPackage}) {
		t.Errorf("%q among %q", got, sql.Drivers())
	}
}

type code string

// openError has the protocol's fields, with other names and types than pgx.
type openError struct {
	Severity, Message, Hint, Routine string
	Code                             code
	Constraint, Position, Line       string
	InternalPosition                 int
}

func (openError) Error() string { return "open" }

// closedError hides them.
type closedError struct{ fields map[byte]string }

func (e closedError) Error() string { return e.fields['M'] }

// embeddingError is no error of the server, though it has its fields.
type embeddingError struct{ *pgconn.PgError }

var duplicate = &pgconn.PgError{Severity: "ERROR", Code: "23505", Message: "duplicate", ConstraintName: "key", Position: 7, InternalPosition: 2}

func finds[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

func TestConversion(t *testing.T) {
	e := NewErrors(nil, nil)
	whole := fmt.Errorf("connect: %w", duplicate)
	err := e.wrap(whole)
	want := openError{Severity: "ERROR", Code: "23505", Message: "duplicate", Constraint: "key", Position: "7", InternalPosition: 2}
	if got, _ := errors.AsType[*openError](err); got == nil || *got != want {
		t.Errorf("as a pointer: %#v", got)
	}
	if got, _ := errors.AsType[openError](err); got != want {
		t.Errorf("as a struct: %#v", got)
	}
	if got, _ := errors.AsType[*pgconn.PgError](err); got != duplicate || err.Error() != whole.Error() {
		t.Errorf("as pgx's: %v, with the text %q", got, err)
	}
	if finds[closedError](err) || finds[embeddingError](err) || finds[*net.OpError](err) || finds[net.Error](err) {
		t.Error("it is converted to a type of something else")
	}
	if e.wrap(driver.ErrBadConn) != driver.ErrBadConn || e.wrap(nil) != nil {
		t.Error("an error of the client is wrapped")
	}
}

func TestWatch(t *testing.T) {
	type question = func(error) bool
	for _, c := range []struct {
		name     string
		asks     []question
		converts bool
		refusal  string
	}{
		{name: "nothing"},
		{name: "pgx's", asks: []question{finds[*pgconn.PgError], finds[*net.OpError]}},
		{name: "open", asks: []question{finds[closedError], finds[*openError], finds[*openError]}, converts: true},
		{name: "closed", asks: []question{finds[closedError]}, refusal: "the type foreign.closedError"},
		{name: "closed or pgx's", asks: []question{finds[closedError], finds[*pgconn.PgError]}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var events []string
			e := NewErrors([]string{ownPackage}, func(string) { events = append(events, "warns") })
			wraps := func() bool { return e.Connector(nil) != nil }
			if wraps() || !e.Start(func() { events = append(events, "learns") }) || !wraps() {
				t.Fatal("errors must be wrapped from the start of a watch")
			}
			for _, ask := range c.asks {
				ask(e.wrap(duplicate))
			}
			err := e.Stop()
			if (err != nil) != (c.refusal != "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
				t.Errorf("Stop returns %v, want %q", err, c.refusal)
			}
			var want []string
			if c.converts {
				want = []string{"warns", "learns"}
			}
			if wraps() != c.converts || !slices.Equal(events, want) || e.Start(func() {}) == c.converts {
				t.Errorf("wraps: %t, after %q", wraps(), events)
			}
		})
	}
	if NewErrors(nil, nil).Start(func() {}) {
		t.Error("a program without another driver is watched")
	}
}
