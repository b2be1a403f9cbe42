//go:build unix

package main

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// usage is the time and memory that a process has used.
type usage struct {
	wall time.Duration
	cpu  time.Duration // user and system, all threads
	peak int64         // maximum resident set, in bytes
}

// measure runs a command in a folder. It fails if the exit status is neither 0 nor among the accepted ones.
//
// On Linux, the peak is at least the resident set of this program, about ten megabytes,
// because the child shares it until exec.
func measure(ctx context.Context, dir string, command []string, accepted ...int) (output string, u usage, err error) {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = dir
	var text bytes.Buffer
	cmd.Stdout, cmd.Stderr = &text, &text
	start := time.Now()
	err = cmd.Run()
	u.wall = time.Since(start)
	if err != nil && !slices.Contains(accepted, cmd.ProcessState.ExitCode()) {
		return "", u, fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, text.String())
	}
	u.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	u.peak = int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
	if runtime.GOOS != "darwin" { // macOS counts in bytes, the others in KiB
		u.peak <<= 10
	}
	return text.String(), u, nil
}

// commands runs commands in order, until one fails.
func commands(ctx context.Context, dir string, list ...[]string) error {
	for _, c := range list {
		if _, _, err := measure(ctx, dir, c); err != nil {
			return err
		}
	}
	return nil
}

// busyLoops returns the time of two parallel busy loops, divided by the time of one: 1 if
// two cores are available, and 2 if there is only one.
func busyLoops() float64 {
	alone := busy(1)
	return busy(2).Seconds() / alone.Seconds()
}

// busy returns the time of a number of parallel loops. Each computes for about a second,
// and uses no memory.
func busy(loops int) time.Duration {
	results := make([]uint64, loops)
	var wait sync.WaitGroup
	start := time.Now()
	for i := range loops {
		wait.Go(func() {
			x := uint64(i + 1)
			for range 1 << 29 {
				x ^= x << 13
				x ^= x >> 7
				x ^= x << 17
			}
			results[i] = x // otherwise the compiler could remove the loop
		})
	}
	wait.Wait()
	return time.Since(start)
}
