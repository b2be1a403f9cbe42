package main

import (
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/explorer"
)

//go:embed releases.txt
var released string

// row is the result of one run of a test, and a line of releases.txt.
type row struct {
	name    string
	seed    uint64
	passes  bool
	seconds float64
	result  string // what the child has printed after resultPrefix; it can be empty
}

func (r row) String() string {
	outcome := "fails"
	if r.passes {
		outcome = "passes"
	}
	return strings.TrimSpace(fmt.Sprintf("%-32s seed %d  %-6s %5.1f s  %s", r.name, r.seed, outcome, r.seconds, r.result))
}

// isProved reports whether the system, or the fix of twins, is proved in its whole setting.
func (r row) isProved() bool {
	return strings.HasPrefix(r.result, string(explorer.Holds)) || strings.HasPrefix(r.result, string(provedWhole))
}

// needsAllowance reports whether a test passes only because its aim lets it go on to three times
// its effort. factor is that of the flag -effort.
func (r row) needsAllowance(factor int) bool {
	var verdict explorer.Verdict
	var work float64
	_, err := fmt.Sscan(r.result, &verdict, &work)
	kind, _, _ := strings.Cut(r.name, "/")
	isAimed := kind == "holds" || kind == "violated" || kind == "smaller"
	return err == nil && r.passes && isAimed && work > float64(factor*max(1, largerEfforts[r.name]))
}

// summary returns a line for each group of rows, which is their name up to its last slash, and one for all.
func summary(rows []row) string {
	groups := map[string][]row{}
	for _, r := range rows {
		groups[path.Dir(r.name)] = append(groups[path.Dir(r.name)], r)
	}
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintf(&text, "%-17s %s\n", name, total(groups[name]))
	}
	return text.String() + total(rows)
}

func total(rows []row) string {
	passes, seconds := 0, 0.0
	for _, r := range rows {
		seconds += r.seconds
		if r.passes {
			passes++
		}
	}
	return fmt.Sprintf("%d of %d pass, in %.0f CPU s", passes, len(rows), seconds)
}

// parseRows reads a record. Its first paragraph is for people.
func parseRows(record string) (rows []row, err error) {
	_, table, _ := strings.Cut(strings.ReplaceAll(record, "\r", ""), "\n\n")
	for line := range strings.Lines(table) {
		var r row
		var outcome string
		_, err := fmt.Sscanf(line, "%s seed %d %s %f s", &r.name, &r.seed, &outcome, &r.seconds)
		isKnown := outcome == "passes" || outcome == "fails"
		if err != nil || !isKnown {
			return nil, fmt.Errorf("releases.txt has a line that this command has not printed: %q", line)
		}
		r.passes = outcome == "passes"
		_, r.result, _ = strings.Cut(strings.TrimSpace(line), " s  ")
		rows = append(rows, r)
	}
	return rows, nil
}

// check repeats the selected runs that pass or have a proof in a record. It returns an error if one
// has lost either. Strict twins can fail although their fix is proved.
//
// Which seeds find a hard bug is a matter of luck. So a seed of the same test that has failed in the
// record, and passes now, makes up for one that has turned red. The designs that are set aside
// count as one test, because a check of their single rows would make them a target of tuning.
func check(record string, selects *regexp.Regexp, run func(name string, seed uint64) (row, error)) error {
	rows, err := parseRows(record)
	if err != nil {
		return err
	}
	var lost []string
	runs := 0
	failed := failedRuns{}
	for _, was := range rows {
		if !was.passes {
			failed[testOf(was.name)] = append(failed[testOf(was.name)], was)
		}
	}
	for _, was := range rows {
		hasResult := was.passes || was.isProved()
		if !hasResult || !selects.MatchString(was.name) {
			continue
		}
		now, err := run(was.name, was.seed)
		if err != nil {
			return err
		}
		runs++
		lacksProof := was.isProved() && !now.isProved()
		hasTurnedRed := was.passes && !now.passes
		if hasTurnedRed {
			isMadeUp, err := failed.findPass(testOf(was.name), run)
			if err != nil {
				return err
			}
			hasTurnedRed = !isMadeUp
		}
		if hasTurnedRed || lacksProof {
			lost = append(lost, fmt.Sprintf("-child %s -seed %d", was.name, was.seed))
		}
	}
	if runs == 0 {
		return errors.New("no passing run of releases.txt is selected: correct -run")
	}
	if lost != nil {
		return fmt.Errorf("%d of %d results are lost; to see why, run this command with %s", len(lost), runs, strings.Join(lost, ", or with "))
	}
	fmt.Printf("all %d results are kept\n", runs)
	return nil
}

// testOf returns the test for which a row counts in check.
func testOf(name string) string {
	if strings.HasPrefix(name, "recall/ledger/") || strings.HasPrefix(name, "recall/locktxn/") {
		return "set aside"
	}
	return name
}

// failedRuns contains, by test, the runs that have failed in a record and were not tried again.
type failedRuns map[string][]row

// findPass repeats the runs of a test until one passes, and reports whether one has.
func (f failedRuns) findPass(test string, run func(name string, seed uint64) (row, error)) (bool, error) {
	for len(f[test]) > 0 {
		was := f[test][0]
		f[test] = f[test][1:]
		now, err := run(was.name, was.seed)
		if err != nil || now.passes {
			return now.passes, err
		}
	}
	return false, nil
}
