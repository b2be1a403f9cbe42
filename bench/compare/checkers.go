//go:build unix

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// checker is a program that explores two-phase commit.
type checker struct {
	name  string   // in the table
	tool  string   // in -tools
	needs []string // the commands that must be installed
	most  int      // the maximum number of managers

	// build builds the checker in dir, and returns the command that runs it.
	build func(ctx context.Context, dir string, m model) ([]string, error)

	// read parses the counts from its output, or from its files in dir.
	read func(dir, output string) (counts, error)
}

// model names a model in the folder models, and the constant that sets its size.
type model struct {
	name     string
	constant string
	value    int
}

// file is the model's source in a language, as an absolute path.
func (m model) file(extension string) (string, error) {
	return filepath.Abs(filepath.Join("models", m.name+extension))
}

// counts contains the results that a checker reports.
type counts struct {
	states, transitions int64
	own                 string // other figures from its report, for a line below the table
}

// checkers lists the checkers in the order in which they run and are shown.
func checkers(caulkCommand string) []checker {
	return []checker{
		caulk(caulkCommand, 1),
		caulk(caulkCommand, 2),
		{name: "SPIN", tool: "spin", needs: []string{"spin", "gcc"}, most: 10, build: buildSpin, read: readSpin},
		{name: "rumur, 2 threads", tool: "rumur", needs: []string{"rumur", "gcc"}, most: 16, build: buildRumur, read: readRumur},
	}
}

func caulk(command string, workers int) checker {
	c := checker{name: caulkName(workers), tool: "caulk", most: 16, read: readCaulk}
	c.build = func(_ context.Context, _ string, m model) ([]string, error) {
		return []string{command, "explore", "--algo", "twophase", "--param", fmt.Sprintf("managers=%d", m.value),
			"--reduce", "none", "--workers", strconv.Itoa(workers), "--json", "report.json", "--quiet"}, nil
	}
	return c
}

func caulkName(workers int) string {
	if workers == 1 {
		return "caulk, 1 worker"
	}
	return fmt.Sprintf("caulk, %d workers", workers)
}

func readCaulk(dir, _ string) (counts, error) {
	data, err := os.ReadFile(filepath.Join(dir, "report.json"))
	if err != nil {
		return counts{}, err
	}
	var r struct {
		Verdict       string
		States        int64
		Transitions   int64
		Depth         int
		Seconds       float64
		Peak          int64   `json:"peak_memory_bytes"`
		BytesPerState float64 `json:"bytes_per_state"`
		Properties    []struct{}
	}
	if err := json.Unmarshal(data, &r); err != nil {
		return counts{}, err
	}
	// All three properties must hold. Two are sometimes properties, for which caulk also finds paths.
	if r.Verdict != "holds" || len(r.Properties) != 3 {
		return counts{}, fmt.Errorf("caulk's verdict on %d properties is %q, not that three hold", len(r.Properties), r.Verdict)
	}
	return counts{r.States, r.Transitions,
		fmt.Sprintf("%.2f s, %.1f MB, %.1f bytes a state, depth %d", r.Seconds, float64(r.Peak)/1e6, r.BytesPerState, r.Depth)}, nil
}

func buildSpin(ctx context.Context, dir string, m model) ([]string, error) {
	return []string{"./pan", "-m10000", fmt.Sprintf("-w%d", spinHashBits(m.value))}, compileSpin(ctx, dir, m, "-DSAFETY")
}

// compileSpin makes the program pan in a folder, with further flags for gcc.
func compileSpin(ctx context.Context, dir string, m model, flags ...string) error {
	source, err := m.file(".pml")
	if err != nil {
		return err
	}
	// In the models for SPIN constants are macros, in capitals.
	define := fmt.Sprintf("-D%s=%d", strings.ToUpper(m.constant), m.value)
	return commands(ctx, dir,
		[]string{"spin", define, "-a", source},
		append([]string{"gcc", "-O3", "-march=native", "-DMEMLIM=18000", "-DNOREDUCE", "-o", "pan", "pan.c"}, flags...))
}

// spinHashBits returns the size of SPIN's hash table, as a power of two, with two to seven
// slots for each state. A smaller table costs time, and a larger one memory.
func spinHashBits(managers int) int {
	switch {
	case managers <= 8:
		return 22
	case managers == 9:
		return 25
	default:
		return 27
	}
}

func readSpin(_, output string) (counts, error) {
	if !strings.Contains(output, "errors: 0") {
		return counts{}, errors.New("SPIN does not say that there are no errors")
	}
	if strings.Contains(output, "max search depth too small") {
		return counts{}, errors.New("SPIN has cut its search at a depth")
	}
	return found(output, `(\S+) states, stored`, `(\S+) transitions `)
}

func buildRumur(ctx context.Context, dir string, m model) ([]string, error) {
	return buildRumurWith(ctx, dir, m, "--symmetry-reduction", "off", "-t", "2")
}

func buildRumurWith(ctx context.Context, dir string, m model, flags ...string) ([]string, error) {
	source, err := m.file(".m")
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(source)
	if err != nil {
		return nil, err
	}
	// rumur has no flag for constants: they are in the first lines of the model.
	constant := regexp.MustCompile(`\b` + m.constant + `( *): \d+;`)
	if len(constant.FindAll(text, -1)) != 1 {
		return nil, fmt.Errorf("%s does not set %s exactly once", source, m.constant)
	}
	text = constant.ReplaceAll(text, fmt.Appendf(nil, "%s: %d;", m.constant, m.value))
	if err := os.WriteFile(filepath.Join(dir, "sized.m"), text, 0o644); err != nil {
		return nil, err
	}
	err = commands(ctx, dir,
		append([]string{"rumur", "--deadlock-detection", "off", "-o", "sized.c", "sized.m"}, flags...),
		[]string{"gcc", "-O3", "-march=native", "-std=c11", "-mcx16", "-o", "sized", "sized.c", "-lpthread", "-latomic"})
	return []string{"./sized"}, err
}

func readRumur(_, output string) (counts, error) {
	if !strings.Contains(output, "No error found.") {
		return counts{}, errors.New("rumur does not say that no error was found")
	}
	// Progress lines do not match, because they have a time between the two numbers.
	return found(output, `(\d+) states, \d+ rules fired`, `\d+ states, (\d+) rules fired`)
}

// found reads the numbers that the patterns' groups match.
func found(output, states, transitions string) (c counts, err error) {
	if c.states, err = number(output, states); err != nil {
		return c, err
	}
	c.transitions, err = number(output, transitions)
	return c, err
}

// number parses a number. SPIN prints eight digits, as in 1.2345678e+09. This is precise
// enough for transitions, and exact for states with up to 10 managers.
func number(output, pattern string) (int64, error) {
	m := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if m == nil {
		return 0, fmt.Errorf("there is no %q in what it printed", pattern)
	}
	f, err := strconv.ParseFloat(m[1], 64)
	return int64(f), err
}
