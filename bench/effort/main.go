// Command effort measures what an effort of 1 finds, and what it costs. Run it in the root of the repository:
//
//	go run ./bench/effort [-seeds N] [-effort N] [-half tuning|aside] [-run REGEXP] bugs|rounds|mistakes|stalls|cost
//
// bugs searches broken protocols that are too large for a complete search, and rounds those of package rounds. mistakes plants each
// of testdata/mistakes.json in an algorithm, and searches that. stalls does the same with mistakes that only break liveness.
// cost searches every algorithm with the usual faults, at its default size and with two more servers.
// Each search runs in a process of its own, whose CPU time and memory are printed.
//
// Half of the bugs of each suite are set aside, in testdata/aside.txt. Tune a hunt with -half tuning, and search the others only
// when you have finished. They then show what the change does for bugs that you have not seen.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/printable"
)

func main() {
	log.SetFlags(0)
	seeds := flag.Uint64("seeds", 1, "the number of seeds for each system")
	effort := flag.Int("effort", 1, "the effort of each search; a higher one shows whether a missed bug can be found at all")
	half := flag.String("half", "", "search only the bugs for tuning, or only those that are set aside")
	pattern := flag.String("run", "", "search only the systems whose names match")
	child := flag.String("child", "", "run one search, which this JSON describes")
	flag.Parse()
	var err error
	if *child != "" {
		err = runChild(*child)
	} else {
		err = measure(flag.Arg(0), *half, *pattern, *seeds, *effort)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func runChild(description string) error {
	var s subject
	if err := json.Unmarshal([]byte(description), &s); err != nil {
		return err
	}
	sys, algorithm, err := s.system()
	if err != nil {
		return err
	}
	r, err := explorer.Explore(context.Background(), sys, explorer.Options{Effort: s.Effort, Algorithm: algorithm, Seed: s.Seed, CheapLabels: true})
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

// measure prints a line for each system of a suite, and how often each step or order was the first to find a violation.
func measure(suite, half, pattern string, seeds uint64, effort int) error {
	subjects, err := halfOf(suite, half)
	if err != nil {
		return err
	}
	selects, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "effort")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	outcomes := map[string]int{}
	for _, s := range subjects {
		if !selects.MatchString(s.Name) {
			continue
		}
		program, err := s.program(dir)
		if err != nil {
			return err
		}
		fmt.Printf("%-36s", s.Name)
		s.Effort = effort
		for s.Seed = range seeds {
			outcome, cost, err := search(program, s)
			if err != nil {
				return err
			}
			outcomes[outcome]++
			fmt.Printf(" | %s, %s", outcome, cost)
		}
		fmt.Println()
	}
	fmt.Println(printable.Enumerate(printable.Assignments(outcomes), "and"))
	return nil
}

// search returns the verdict or what has found the violation, and the cost.
func search(program string, s subject) (outcome, cost string, err error) {
	description, err := json.Marshal(s)
	if err != nil {
		return "", "", err
	}
	cmd := exec.Command(program, "-child", string(description))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", "", err
	}
	var r explorer.Report
	if err := json.Unmarshal(out, &r); err != nil {
		return "", "", err
	}
	switch {
	case r.Effort != nil && len(r.Effort.Stalls) > 0:
		outcome = "suspected"
	case r.Violation == nil:
		outcome = string(r.Verdict)
	case r.Effort == nil:
		outcome = "breadth first"
	default:
		outcome = r.Effort.FoundBy
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return outcome, fmt.Sprintf("%.1f s, %d MB", cpu.Seconds(), r.PeakMemoryBytes/1e6), nil
}
