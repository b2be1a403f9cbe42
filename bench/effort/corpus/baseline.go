package main

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/bench/effort/corpus/baseline"
	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/model"
)

// wantsViolation reports whether a test passes by finding a bug, which is all that the baseline can do.
func wantsViolation(name string) bool {
	kind, _, _ := strings.Cut(name, "/")
	return kind == "recall" || kind == "violated" || kind == "smaller"
}

// mustFindByBaseline walks until the process has had the CPU time of the flag -baseline.
func mustFindByBaseline(t *testing.T, sys model.System) {
	var used float64
	var errClock error
	r, err := baseline.Run(sys, *seed, func(baseline.Result) bool {
		used, errClock = cpuSeconds()
		return errClock != nil || used >= *baselineSeconds
	})
	if err := cmp.Or(err, errClock); err != nil {
		printColumns("refused", 0, 0, err.Error())
		t.Fatal(err)
	}
	verdict, remark := explorer.Violated, fmt.Sprintf("baseline, %d moves", r.Moves)
	if r.Violation == "" {
		verdict = explorer.Incomplete
		t.Error("the bug is missed")
	}
	if r.Unconfirmed > 0 {
		remark += fmt.Sprintf(", %d walks unconfirmed", r.Unconfirmed)
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	printColumns(string(verdict), used / *baselineSeconds, int64(memory.Sys), remark)
	fmt.Println(r.Violation)
}
