// Command users measures searches of models like those that users write, beside another build of itself. bench/users.sh
// builds both. Each search runs in a process of its own, once with one worker and once with two.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"regexp"
	"slices"
)

var (
	before      = flag.String("before", "", "another build of this `program`, to compare with")
	run         = flag.String("run", "", "measure only the models that match this `pattern`")
	rounds      = flag.Int("rounds", 3, "repeat each search so often, and take the best figures")
	scale       = flag.Float64("scale", 1, "multiply the limit of a million states by this `factor`")
	serial      = flag.Bool("serial", false, "do not set System.Concurrent")
	only        = flag.String("only", "", "search this `model` in this process, and print the result as JSON")
	workers     = flag.Int("workers", 1, "the workers for -only")
	profilePath = flag.String("cpuprofile", "", "write a CPU profile of -only to this `file`")
)

func main() {
	log.SetFlags(0)
	flag.Parse()
	do := compare
	if *only != "" {
		do = searchOnly
	}
	if err := do(); err != nil {
		log.Fatal(err)
	}
}

func searchOnly() error {
	i := slices.IndexFunc(subjects, func(s subject) bool { return s.name == *only })
	if i < 0 {
		return fmt.Errorf("there is no model %q: see subjects.go", *only)
	}
	r, err := search(subjects[i], *workers, *scale, *profilePath)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

// compare prints a table in Markdown.
func compare() error {
	pattern, err := regexp.Compile(*run)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	programs := []string{self}
	if *before != "" {
		programs = append(programs, *before)
	}
	fmt.Println("| model | build | states | CPU s | states/s | wall s, 2 workers | gain of 2 workers | on one goroutine | bytes/state |")
	fmt.Println("|:--|:--|--:|--:|--:|--:|--:|--:|--:|")
	logRatios, compared := 0.0, 0
	for _, s := range subjects {
		if !pattern.MatchString(s.name) {
			continue
		}
		best, err := measureInTurns(programs, s.name)
		if err != nil {
			return err
		}
		for i, f := range best {
			fmt.Printf("| %s | %s | %d | %.2f | %.0f | %.2f | %.2f | %.0f%% | %.0f |\n", s.name, [...]string{"now", "before"}[i],
				f.States, f.cpu, float64(f.States)/f.cpu, f.wallOfTwo, f.wallOfOne/f.wallOfTwo, 100*f.Serial, f.peak/float64(f.States))
		}
		if len(best) == 2 {
			logRatios += math.Log(best[0].cpu / best[1].cpu)
			compared++
		}
	}
	if compared > 0 {
		fmt.Printf("\nThe geometric mean of the CPU time is %.2f of that before.\n", math.Exp(logRatios/float64(compared)))
	}
	return nil
}

// figures describes the searches of a model by one program. The CPU time and the memory are those with one worker.
type figures struct {
	result
	cpu, wallOfOne, wallOfTwo float64 // seconds
	peak                      float64 // bytes
}

// measureInTurns returns the best figures of each program. They take turns, so that other work disturbs them alike.
func measureInTurns(programs []string, name string) ([]figures, error) {
	inf := math.Inf(1)
	best := slices.Repeat([]figures{{cpu: inf, wallOfOne: inf, wallOfTwo: inf, peak: inf}}, len(programs))
	for range *rounds {
		for i, program := range programs {
			one, err := measure(program, name, 1)
			if err != nil {
				return nil, err
			}
			two, err := measure(program, name, 2)
			if err != nil {
				return nil, err
			}
			if one.States != two.States || one.Transitions != two.Transitions || one.Verdict != two.Verdict {
				return nil, fmt.Errorf("%s: one worker finds %v, and two find %v", name, one.result, two.result)
			}
			b := best[i]
			best[i] = figures{two.result, min(b.cpu, one.cpu), min(b.wallOfOne, one.wall), min(b.wallOfTwo, two.wall), min(b.peak, float64(one.Peak))}
		}
	}
	return best, nil
}
