package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"regexp"
	"runtime/pprof"
	"slices"

	"github.com/caulk-go/caulk/explorer"
	"github.com/google/pprof/profile"
)

// result is what a process reports about its search.
type result struct {
	States, Transitions int64
	Verdict             string
	Peak                int64   // bytes of resident memory
	Serial              float64 // the share of the CPU time that more workers cannot divide
}

// search searches a subject in this process. If profilePath is not empty, it writes a CPU profile there.
func search(s subject, workers int, scale float64, profilePath string) (result, error) {
	sys, err := s.system()
	if err != nil {
		return result{}, err
	}
	o := s.options
	o.Workers = workers
	o.MaxStates = int64(float64(o.MaxStates) * scale)

	var samples bytes.Buffer
	if err := pprof.StartCPUProfile(&samples); err != nil {
		return result{}, err
	}
	r, err := explorer.Explore(context.Background(), sys, o)
	pprof.StopCPUProfile()
	if err != nil {
		return result{}, err
	}
	if profilePath != "" {
		if err := os.WriteFile(profilePath, samples.Bytes(), 0o666); err != nil {
			return result{}, err
		}
	}
	p, err := profile.Parse(&samples)
	if err != nil {
		return result{}, err
	}
	return result{States: r.States, Transitions: r.Transitions, Verdict: fmt.Sprint(r.Verdict), Peak: r.PeakMemoryBytes, Serial: serialShare(p)}, nil
}

// serialShare returns the share of the samples in which caulk runs, but not a worker. Unlike a ratio of wall times, it does not
// depend on other work on the machine.
func serialShare(p *profile.Profile) float64 {
	var all, serial int64
	for _, s := range p.Sample {
		all += s.Value[0]
		if isIn(s, ofCaulk) && !isIn(s, ofWorker) {
			serial += s.Value[0]
		}
	}
	return float64(serial) / float64(max(all, 1))
}

var (
	ofCaulk = regexp.MustCompile(`caulk-go`)

	// User code that a worker calls runs on yet another goroutine, which has one of the last two functions.
	ofWorker = regexp.MustCompile(`^sync\.\(\*WaitGroup\)\.Go|stateset\.\(\*Filling\[.*\.Run|local\.\(\*Table\)\.callOnFork`)
)

func isIn(s *profile.Sample, function *regexp.Regexp) bool {
	return slices.ContainsFunc(s.Location, func(l *profile.Location) bool {
		return slices.ContainsFunc(l.Line, func(line profile.Line) bool { return function.MatchString(line.Function.Name) })
	})
}
