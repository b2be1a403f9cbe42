package pgdb

import (
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/service/pgdb/internal/oracle"
)

// timestamp matches a time in a column of any type, also in JSON. The groups are its day and its time of day.
var timestamp = regexp.MustCompile(`(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d(?:\.\d+)?)`)

// realTimes returns a warning if the function of Build has stored times of Go's clock, or "". In a search, such a row is newer than
// all that the jobs write, and never expires.
func realTimes(tables map[string]oracle.Table, now time.Time) string {
	const most = 4
	var names []string
	for _, name := range slices.Sorted(maps.Keys(tables)) {
		table := tables[name]
		for i, column := range table.Columns {
			if slices.ContainsFunc(table.Rows, func(row []string) bool { return hasRealTime(row[i], now) }) {
				names = append(names, name+"."+column)
			}
		}
	}
	if names == nil {
		return ""
	}
	if len(names) > most {
		names = append(names[:most-1], "others")
	}
	return "Build has stored the real time in " + printable.Enumerate(names, "and") +
		", but a search starts in the year 2000; if the service compares these times, set them to now() with SQL at the end of Build"
}

// hasRealTime reports whether a value has a time near the present. People write whole minutes, so those are taken for constants.
func hasRealTime(value string, now time.Time) bool {
	const near = 400 * 24 * time.Hour
	return slices.ContainsFunc(timestamp.FindAllStringSubmatch(value, -1), func(match []string) bool {
		t, err := time.Parse(time.DateTime, match[1]+" "+match[2])
		return err == nil && t.Sub(now).Abs() < near && !t.Equal(t.Truncate(time.Minute))
	})
}
