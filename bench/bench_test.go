// Package bench_test measures complete searches of caulk's algorithms. The benchmarks of a
// single package are in that package.
package bench_test

import (
	"bytes"
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
	"testing"

	"github.com/caulk-go/caulk/algos"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// The systems, from small to large. In a small one most time goes into calling
// the handlers, in a large one into the search.
var systems = []struct {
	name   string
	algo   string
	config model.Config
	wipe   []model.ID
	states int64
}{
	// Messages that are consumed, and faults.
	{"Paxos/agents=3/wipe=3", "mark3", model.Config{}, []model.ID{3}, 105},
	{"Paxos/agents=4/wipe=all", "mark3", model.Config{Agents: 4}, []model.ID{1, 2, 3, 4}, 16_971},
	// Messages that stay.
	{"TwoPhase/managers=7", "twophase", managers(7), nil, 296_448},
	{"TwoPhase/managers=8", "twophase", managers(8), nil, 1_745_408},
	{"TwoPhase/managers=9", "twophase", managers(9), nil, 10_340_352},
	// An observer, many messages known and few in flight.
	{"Register/clients=2", "paxosregister", clients(2), nil, 301_099},
}

func managers(n int) model.Config { return model.Config{Params: map[string]int{"managers": n}} }

func clients(n int) model.Config { return model.Config{Params: map[string]int{"clients": n}} }

func BenchmarkExplore(b *testing.B) {
	for _, s := range systems {
		sys := made(b, s.algo, s.config)
		sys.Wipe = s.wipe
		for _, workers := range []int{1, 2} {
			b.Run(fmt.Sprintf("%s/workers=%d", s.name, workers), func(b *testing.B) { explore(b, sys, explorer.Options{Workers: workers, NoReduction: true}, s.states) })
		}
	}
}

func explore(b *testing.B, sys model.System, options explorer.Options, states int64) {
	debug.FreeOSMemory()
	measured := forgetPeak()
	var peak int64
	for b.Loop() {
		r, err := explorer.Explore(b.Context(), sys, options)
		if err != nil {
			b.Fatal(err)
		}
		if r.States != states {
			b.Fatalf("%d states were found where there are %d", r.States, states)
		}
		if measured && peak == 0 { // later searches would include the garbage of earlier ones
			peak = peakMemory(b)
		}
	}
	b.ReportMetric(float64(states)*float64(b.N)/b.Elapsed().Seconds(), "states/s")
	if measured {
		b.ReportMetric(float64(peak)/float64(states), "bytes/state")
	}
}

func made(b *testing.B, name string, c model.Config) model.System {
	a, err := model.FindAlgorithm(algos.All(), name)
	if err != nil {
		b.Fatal(err)
	}
	sys, err := a.System(c)
	if err != nil {
		b.Fatal(err)
	}
	return sys
}

// forgetPeak resets the peak memory of this process, and reports whether it succeeded.
// This works only on Linux.
func forgetPeak() bool {
	return os.WriteFile("/proc/self/clear_refs", []byte("5"), 0) == nil
}

// peakMemory returns the largest resident set since forgetPeak, in bytes. The figure in a
// report is the peak since the start of the process, or even of its parent.
func peakMemory(b *testing.B) int64 {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := bytes.Cut(status, []byte("VmHWM:"))
	size, _, _ := bytes.Cut(rest, []byte("kB"))
	kib, err := strconv.ParseInt(string(bytes.TrimSpace(size)), 10, 64)
	if err != nil {
		b.Fatal(err)
	}
	return kib << 10
}
