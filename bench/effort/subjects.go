package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/bench/effort/rounds"
	"github.com/caulk-go/caulk/examples/protocols/fencing"
	"github.com/caulk-go/caulk/examples/protocols/percolator"
	"github.com/caulk-go/caulk/examples/protocols/splitbrain"
	"github.com/caulk-go/caulk/examples/protocols/splitlocks"
	"github.com/caulk-go/caulk/examples/protocols/staleisr"
	"github.com/caulk-go/caulk/examples/protocols/truncation"
	"github.com/caulk-go/caulk/examples/protocols/viewchange"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/transfer"
	"github.com/caulk-go/caulk/scenario/testdata/consensus/zyzzyva"
)

// subject is a system to search.
type subject struct {
	Name   string
	Seed   uint64
	Effort int

	Algo    string // empty for one of protocols or of package rounds
	Agents  int
	Params  map[string]int
	Restart bool // any agent can restart, once
	Faults  bool // see model.System.WithFaults

	// A mistake replaces the text Old in a file by New.
	File, Old, New string
}

// protocols returns the broken protocols, which have no algorithm.
func protocols() map[string]model.System {
	return map[string]model.System{
		"fencing":      fencing.System(false, 5, 3),
		"splitlocks":   splitlocks.System(false, -1),
		"staleisr":     staleisr.System(false, 4, 2, 3),
		"transfer":     transfer.System(false, 4, 2),
		"zyzzyva":      zyzzyva.System(false),
		"zyzzyva-lean": zyzzyva.Lean(false),
		"percolator":   percolator.System(false),
		"splitbrain":   splitbrain.System(false),
		"truncation":   truncation.System(false),
		"viewchange":   viewchange.System(false),
	}
}

func subjectsOf(suite string) (all []subject, err error) {
	switch suite {
	case "bugs":
		for _, name := range slices.Sorted(maps.Keys(protocols())) {
			all = append(all, subject{Name: name})
		}
		return append(all, subject{Name: "raft-oldterm", Algo: "raft-oldterm", Agents: 5}, subject{Name: "raft-reconfig", Algo: "raft-reconfig"}), nil
	case "rounds":
		for _, bug := range rounds.Bugs() {
			all = append(all, subject{Name: string(bug.Mistake)})
		}
		return all, nil
	case "mistakes", "stalls":
		text, err := os.ReadFile("bench/effort/testdata/" + suite + ".json")
		if err != nil {
			return nil, err
		}
		err = json.Unmarshal(text, &all)
		return all, err
	case "cost":
		for _, a := range algos.All() {
			all = append(all, sizesOf(a)...)
		}
		return all, nil
	}
	return nil, errors.New("name a suite: bugs, rounds, mistakes, stalls or cost")
}

// halfOf returns all subjects of a suite, those on which hunts may be tuned, or those that are set aside.
func halfOf(suite, half string) ([]subject, error) {
	subjects, err := subjectsOf(suite)
	if err != nil || half == "" {
		return subjects, err
	}
	if half != "tuning" && half != "aside" {
		return nil, errors.New("name a half: tuning or aside")
	}
	text, err := os.ReadFile("bench/effort/testdata/aside.txt")
	aside := strings.Fields(string(text))
	return slices.DeleteFunc(subjects, func(s subject) bool { return slices.Contains(aside, s.Name) != (half == "aside") }), err
}

// sizesOf returns an algorithm at its default size, and with two more servers if it has such a setting.
func sizesOf(a model.Algorithm) []subject {
	usual := subject{Name: a.Name, Algo: a.Name, Faults: true}
	larger := subject{Name: a.Name + "+2", Algo: a.Name, Faults: true}
	i := slices.IndexFunc(a.Params, func(p model.Param) bool {
		return slices.Contains([]string{"servers", "replicas", "acceptors", "managers", "nodes"}, p.Name)
	})
	switch {
	case a.Agents > 0:
		larger.Agents = a.Agents + 2
	case i >= 0:
		larger.Params = map[string]int{a.Params[i].Name: min(a.Params[i].Max, a.Params[i].Default+2)}
	default:
		return []subject{usual}
	}
	return []subject{usual, larger}
}

func (s subject) system() (model.System, *model.Algorithm, error) {
	for _, bug := range rounds.Bugs() {
		if s.Name == string(bug.Mistake) {
			return bug.Protocol(bug.Mistake), nil, nil
		}
	}
	if s.Algo == "" {
		return protocols()[s.Name], nil, nil
	}
	algorithm, err := model.FindAlgorithm(algos.All(), s.Algo)
	if err != nil {
		return model.System{}, nil, err
	}
	sys, err := algorithm.System(model.Config{Agents: s.Agents, Params: s.Params})
	if s.Restart {
		budgets := map[model.Budget]int{model.Restarts: 1}
		maps.Copy(budgets, sys.Budgets)
		sys.Restart, sys.Budgets = sys.Persistent(), budgets
	}
	if s.Faults {
		sys = sys.WithFaults()
	}
	return sys, algorithm, err
}

// program returns this program, or builds it in a folder with the subject's mistake.
func (s subject) program(dir string) (string, error) {
	if s.File == "" {
		return os.Executable()
	}
	source, err := s.plant(".")
	if err != nil {
		return "", err
	}
	changed, overlay, program := filepath.Join(dir, "changed.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "effort.exe")
	replacements, err := json.Marshal(map[string]map[string]string{"Replace": {s.File: changed}})
	if err := errors.Join(err, os.WriteFile(changed, []byte(source), 0o644), os.WriteFile(overlay, replacements, 0o644)); err != nil {
		return "", err
	}
	out, err := exec.Command("go", "build", "-overlay", overlay, "-o", program, "./bench/effort").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", s.Name, err, out)
	}
	return program, nil
}

// plant returns the source of the subject's file, with its mistake.
func (s subject) plant(root string) (string, error) {
	source, err := os.ReadFile(filepath.Join(root, s.File))
	if err != nil {
		return "", err
	}
	if n := strings.Count(string(source), s.Old); n != 1 {
		return "", fmt.Errorf("%s: %s has the text to replace %d times: correct the mistake in bench/effort/testdata", s.Name, s.File, n)
	}
	return strings.Replace(string(source), s.Old, s.New, 1), nil
}
