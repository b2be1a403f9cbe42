//go:build linux

package hraft

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// BenchmarkRaft runs TestRaft in other processes, because a cluster needs a testing.T. The memory is that of the largest.
func BenchmarkRaft(b *testing.B) {
	for _, effort := range []int{1, 4} {
		b.Run(fmt.Sprint("effort=", effort), func(b *testing.B) {
			var executions, seconds float64
			var kilobytes int64
			for b.Loop() {
				cmd := exec.Command(must(os.Executable()), "-test.run=^TestRaft$", "-test.v", fmt.Sprint("-caulk.effort=", effort))
				output, err := cmd.Output()
				count := regexp.MustCompile(`no violation in ([\d,]+) executions, which`).FindSubmatch(output)
				if err != nil || count == nil {
					b.Fatalf("%v\n%s", err, output)
				}
				executions += must(strconv.ParseFloat(strings.ReplaceAll(string(count[1]), ",", ""), 64))
				seconds += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
				kilobytes = cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss
			}
			b.ReportMetric(executions/b.Elapsed().Seconds(), "executions/s")
			b.ReportMetric(executions/seconds, "executions/CPU-s")
			b.ReportMetric(float64(kilobytes)/1024, "MB")
		})
	}
}
