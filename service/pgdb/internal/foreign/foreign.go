// Package foreign serves a service that was written for another driver of database/sql than pgx v5, and gets pgx v5 in its test.
//
// Such a service never finds its driver's type in an error, so the test would miss its handling of errors. An error with a method As
// can show and cure that. But it is no *pgconn.PgError any more, which other services assert. So errors get the method only while
// the service is watched, and keep it only if the service has asked for another type then.
package foreign

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5/stdlib"
)

// Linked returns the import paths of the program's other drivers for PostgreSQL, in the order of their registered names.
func Linked() (packages []string) {
	for _, name := range sql.Drivers() {
		if !ofPostgres.MatchString(name) {
			continue
		}
		pool, err := sql.Open(name, "postgres://postgres@127.0.0.1/postgres?sslmode=disable") // does not connect
		path := name
		if err == nil {
			path = packageOf(reflect.TypeOf(pool.Driver()))
			pool.Close()
		}
		if path != reflect.TypeFor[stdlib.Driver]().PkgPath() && !slices.Contains(packages, path) {
			packages = append(packages, path)
		}
	}
	return packages
}

var ofPostgres = regexp.MustCompile(`(?i)^p[gq]|postgres`)

func packageOf(t reflect.Type) string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.PkgPath()
}

// Errors decides which errors the connections of one database return. It is safe for concurrent use.
type Errors struct {
	drivers []string
	warn    func(text string)

	mu       sync.Mutex
	learned  func()       // nil unless the service is watched
	converts bool         // it has asked for another type that can be filled
	knowsPgx bool         // it has asked for a type that pgx's errors have
	unfilled reflect.Type // of another driver, for which it has asked in vain; or nil
}

// NewErrors returns Errors for a program with these other drivers. It calls warn at most once, when it begins to convert for good.
func NewErrors(drivers []string, warn func(text string)) *Errors {
	return &Errors{drivers: drivers, warn: warn}
}

// Start begins to watch the service, and reports whether there is anything to learn. If so, it calls learned when it has.
func (e *Errors) Start(learned func()) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.drivers) == 0 || e.converts {
		return false
	}
	e.learned = learned
	e.knowsPgx = false
	e.unfilled = nil
	return true
}

// Stop ends the watch. It returns an error if the service knows only errors that it cannot get.
func (e *Errors) Stop() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.learned = nil
	if e.unfilled == nil || e.converts || e.knowsPgx {
		return nil
	}
	return fmt.Errorf("the service looks for errors of the type %v, but Open uses pgx v5, which never returns them: "+
		"give the driver of %s the Dialer or the DSN of the database", e.unfilled, packageOf(e.unfilled))
}

// Connector returns pgx's connector, or one whose errors can be converted.
func (e *Errors) Connector(ofPgx driver.Connector) driver.Connector {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.learned == nil && !e.converts {
		return ofPgx
	}
	return connector{ofPgx, e}
}

// note records that the service has asked an error for a type.
func (e *Errors) note(asked reflect.Type, isFilled, isOwn bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.learned == nil || e.converts:
	case isFilled:
		e.converts = true
		e.warn(fmt.Sprintf("the service looks for errors of the type %v, so errors.As converts those of pgx, and no type assertion matches them", asked))
		e.learned()
	case isOwn:
		e.knowsPgx = true
	case e.unfilled == nil && slices.Contains(e.drivers, packageOf(asked)):
		e.unfilled = asked
	}
}
