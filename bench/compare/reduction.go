//go:build unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

// allSettings returns the arguments of explore for every algorithm, and for some larger systems.
func allSettings(ctx context.Context, work string) (settings []string, err error) {
	list, _, err := measure(ctx, work, []string{filepath.Join(work, "caulk"), "algos", "--all"})
	for line := range strings.Lines(list) {
		name, _, _ := strings.Cut(line, " ")
		settings = append(settings, name)
	}
	return append(settings,
		"twophase --param managers=9",
		"mark7 --param calls=2",
		"mark4 --start 1=x --start 2=y --start 3=z",
		"paxosregister --param clients=4",
		"raft --param terms=4 --param entries=2",
		"mark6 --param proposers=2 --wipe 1 --max-wipes 1",
	), err
}

// search is one search, with the times of its runs in seconds.
type search struct {
	explorer.Report
	cpu, wall []float64
}

// compareReduction explores each setting with and without the reduction, in turns, and writes a table.
// It returns an error if the results differ. work is the folder that contains caulk.
func compareReduction(ctx context.Context, w io.Writer, work string, settings []string, rounds int) error {
	const patience = 5 * time.Second                        // no round of a setting starts later
	least := time.Duration(rounds) * 100 * time.Millisecond // short runs vary more, and get more rounds
	fmt.Fprint(w, "\n| system | result | states | CPU s | wall s | states, `--reduce none` | CPU s | CPU ÷ none |\n|:--|:--|--:|--:|--:|--:|--:|--:|\n")
	for _, setting := range settings {
		fmt.Fprintln(os.Stderr, " ", setting)
		var reduced, plain search
		began := time.Now()
		needsRound := func() bool {
			lacksRounds := len(plain.cpu) < rounds && time.Since(began) < patience
			return lacksRounds || time.Since(began) < least
		}
		for needsRound() {
			if err := reduced.run(ctx, work, setting); err != nil {
				return err
			}
			if err := plain.run(ctx, work, setting+" --reduce none --max-states 11000000"); err != nil {
				return err
			}
		}
		more, less := "", ""
		if plain.EndedBy().Name == explorer.BoundStates {
			more, less = "> ", "< "
		} else if reduced.result() != plain.result() {
			return fmt.Errorf("%s: %s, but without the reduction %s", setting, reduced.result(), plain.result())
		}
		fmt.Fprintf(w, "| %s | %s | %s | %.2f | %.2f | %s%s | %s%.2f | %s%.2f |\n",
			setting, reduced.result(), printable.Grouped(reduced.States), median(reduced.cpu), median(reduced.wall),
			more, printable.Grouped(plain.States), more, median(plain.cpu), less, median(reduced.cpu)/median(plain.cpu))
	}
	return nil
}

func (s *search) run(ctx context.Context, work, args string) error {
	const violated, incomplete = 1, 3
	command := append([]string{filepath.Join(work, "caulk"), "explore", "--quiet", "--json", "-"}, strings.Fields(args)...)
	output, u, err := measure(ctx, work, command, violated, incomplete)
	if err != nil {
		return err
	}
	s.cpu, s.wall = append(s.cpu, u.cpu.Seconds()), append(s.wall, u.wall.Seconds())
	return json.Unmarshal([]byte(output), &s.Report)
}

func (s *search) result() string {
	if s.Violation != nil {
		return "violated after " + printable.Plural(int64(s.Violation.Moves), "move")
	}
	return string(s.Verdict)
}
