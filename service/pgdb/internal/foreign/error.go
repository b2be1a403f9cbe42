package foreign

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// serverError is an error of pgx that comes from the server. It has the fields and the methods of the server's.
type serverError struct {
	*pgconn.PgError
	whole  error
	errors *Errors
}

// wrap gives an error of the server a method As, and returns any other as it is.
func (e *Errors) wrap(err error) error {
	if cause, ok := errors.AsType[*pgconn.PgError](err); ok {
		return &serverError{cause, err, e}
	}
	return err
}

func (e *serverError) Error() string { return e.whole.Error() }
func (e *serverError) Unwrap() error { return e.whole }

// As fills the error type of another driver. errors.As finds pgx's own through Unwrap.
func (e *serverError) As(target any) bool {
	to := reflect.ValueOf(target).Elem()
	isOwn := to.Type() == reflect.TypeOf(e.PgError)
	isFilled := !isOwn && fill(to, e.PgError)
	e.errors.note(to.Type(), isFilled, isOwn)
	return isFilled
}

// fill sets a struct, or a pointer to a new one, to the fields of an error. It reports false unless the struct is made for the
// protocol's ErrorResponse: many errors have a code and a message, but not these other fields.
func fill(to reflect.Value, from *pgconn.PgError) bool {
	t := to.Type()
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return false
	}
	made := reflect.New(t)
	for _, name := range []string{"Severity", "Code", "Message", "Hint", "Routine"} {
		if ownField(made.Elem(), name).Kind() != reflect.String {
			return false
		}
	}
	for field, value := range reflect.ValueOf(from).Elem().Fields() {
		set(ownField(made.Elem(), field.Name), value)
		set(ownField(made.Elem(), strings.TrimSuffix(field.Name, "Name")), value)
	}
	if to.Kind() != reflect.Pointer {
		made = made.Elem()
	}
	to.Set(made)
	return true
}

// ownField returns a field of a struct, or the zero Value. One that is promoted belongs to an error that the service wraps itself.
func ownField(v reflect.Value, name string) reflect.Value {
	if field, ok := v.Type().FieldByName(name); ok && len(field.Index) == 1 {
		return v.Field(field.Index[0])
	}
	return reflect.Value{}
}

// set copies a string or a number, unless the server has not sent it.
func set(to, from reflect.Value) {
	switch {
	case from.IsZero():
	case to.Kind() == reflect.String:
		to.SetString(fmt.Sprint(from))
	case to.CanInt() && from.CanInt():
		to.SetInt(from.Int())
	}
}
