package value

import (
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"time"
)

// The clock of a test starts in the year 2000, so its readings can be recognized in values: as a time.Time, as
// a date in text, or as the number of seconds since 1970, or of their fractions. The pattern covers
// only the first weeks, and the day before in other time zones, so that it matches few other values.
var reading = regexp.MustCompile(`\b(1999-12-31|2000-01-\d\d)([T ]\d\d:\d\d(:\d\d(\.\d+)?)?)?|\b94(6[6-9]|[78]\d)\d{5}(\d{3}){0,3}(\.\d+)?\b`)

// UndatedKey is like the key of a plain value, but is the same for values that differ only in readings of the
// clock. Other forms of a time, and times in the keys of maps, make keys differ.
func UndatedKey(v any) string {
	e := encoder{sharing: true, undated: true}
	e.dynamic(reflect.ValueOf(v), 0)
	return string(e.key)
}

// Undate replaces the readings of the clock in a text.
func Undate(text string) string { return reading.ReplaceAllString(text, "\x00time") }

func canShowTime(v reflect.Value) bool {
	isBytes := v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 && !v.IsNil()
	return isBytes || v.Kind() == reflect.String || v.CanInt() || v.CanUint() || v.CanFloat() || v.Type() == timeType
}

// undated returns a text for a value that can show a time.
func undated(v reflect.Value) string {
	switch {
	case v.Kind() == reflect.String:
		return Undate(v.String())
	case v.Kind() == reflect.Slice:
		return Undate(string(v.Bytes()))
	case v.CanInt():
		return Undate(strconv.FormatInt(v.Int(), 10))
	case v.CanUint():
		return Undate(strconv.FormatUint(v.Uint(), 10))
	case v.CanFloat():
		return Undate(strconv.FormatFloat(v.Float(), 'f', -1, 64))
	}
	t := v.Interface().(time.Time)
	return fmt.Sprint(Undate(t.UTC().Format(time.RFC3339Nano)), t.Location())
}
