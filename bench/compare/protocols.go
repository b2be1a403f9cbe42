//go:build unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

// protocol is a system on ordered channels, as a command of caulk and as a model for SPIN.
type protocol struct {
	name    string
	command []string // its first word is a program in the folder of the comparison
	model   model

	// processes is the number of processes to which SPIN must be fair. It is 0 without a liveness property.
	processes int
}

// lamportMutex returns Lamport's mutual exclusion, in which any one process can crash.
func lamportMutex(agents int) protocol {
	all := strings.Join([]string{"1", "2", "3", "4"}[:agents], ",")
	return protocol{
		name: "Lamport's mutual exclusion, with a crash",
		command: []string{"caulk", "explore", "lamportmutex", "--agents", strconv.Itoa(agents), "--param", "entries=1",
			"--crash", all, "--max-crashes", "1", "--property", "mutual exclusion"},
		model: model{"Lamport", "N", agents},
	}
}

// dining returns the philosophers of the folder dining.
func dining(agents int) protocol {
	return protocol{
		name:      "hygienic philosophers, with liveness",
		command:   []string{"dining", "explore", "dining", "--agents", strconv.Itoa(agents)},
		model:     model{"Dining", "N", agents},
		processes: 3 * agents,
	}
}

// compareProtocols checks each protocol with SPIN and with caulk on one and two workers, in turns, and writes a table. It
// returns an error unless all find the same number of states, and no violation.
func compareProtocols(ctx context.Context, w io.Writer, work string, protocols []protocol, rounds int) error {
	fmt.Fprint(w, "\n| system | states | checker | wall s | CPU s | peak MB | wall ÷ SPIN |\n|:--|--:|:--|--:|--:|--:|--:|\n")
	for _, p := range protocols {
		fmt.Fprintln(os.Stderr, " ", p.name)
		states, command, err := p.buildSpin(ctx, work)
		if err != nil {
			return err
		}
		spin := &entry{checker: checker{name: "SPIN", read: readSpin}, command: command}
		entries := []*entry{p.caulk(work, 1), p.caulk(work, 2), spin}
		for range rounds {
			for _, e := range entries {
				output, u, err := measure(ctx, work, e.command)
				if err != nil {
					return err
				}
				c, err := e.read(work, output)
				if err != nil {
					return fmt.Errorf("%s, %s: %w", p.name, e.name, err)
				}
				if e != spin && c.states != states {
					return fmt.Errorf("%s: SPIN has %d states, and caulk %d", p.name, states, c.states)
				}
				e.results = append(e.results, result{c, u})
			}
		}
		for _, e := range entries {
			fmt.Fprintf(w, "| %s | %s | %s | %.1f | %.1f | %.0f | %s |\n",
				p.name, printable.Grouped(states), e.name, e.median(wall), e.median(cpu), e.median(peak)/1e6, spread(ratios(e, spin, wall)))
		}
	}
	return nil
}

// buildSpin returns the number of states that SPIN finds, and the command that checks all properties. With a liveness property, that
// command counts the states of a product with an automaton, so another search counts those of the system.
func (p protocol) buildSpin(ctx context.Context, work string) (states int64, command []string, err error) {
	command = []string{"./pan", "-m10000", "-w23"}
	if p.processes > 0 {
		command[1] = "-m2000000" // a depth-first search of a system with cycles goes through most of its states
	}
	if err := compileSpin(ctx, work, p.model, "-DSAFETY", "-DNOCLAIM"); err != nil {
		return 0, nil, err
	}
	output, _, err := measure(ctx, work, command)
	if err != nil {
		return 0, nil, err
	}
	c, err := readSpin(work, output)
	if err != nil || p.processes == 0 {
		return c.states, command, err
	}
	const beforeInit = 1                                    // the state in which no process runs yet
	fairBytes := fmt.Sprintf("-DNFAIR=%d", p.processes/4+2) // with init and the automaton, SPIN needs two bits for each
	return c.states - beforeInit, append(command, "-a", "-f"), compileSpin(ctx, work, p.model, fairBytes)
}

func (p protocol) caulk(work string, workers int) *entry {
	command := append([]string{filepath.Join(work, p.command[0])}, p.command[1:]...)
	command = append(command, "--reduce", "none", "--workers", strconv.Itoa(workers), "--json", "-", "--quiet")
	read := func(_, output string) (counts, error) {
		var r explorer.Report
		if err := json.Unmarshal([]byte(output), &r); err != nil {
			return counts{}, err
		}
		if r.Verdict != explorer.Holds {
			return counts{}, fmt.Errorf("the verdict is %s", r.Verdict)
		}
		return counts{states: r.States, transitions: r.Transitions}, nil
	}
	return &entry{checker: checker{name: caulkName(workers), read: read}, command: command}
}
