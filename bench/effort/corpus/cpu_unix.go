//go:build unix

package main

import (
	"syscall"
	"time"
)

// cpuSeconds returns the user and system time of this process.
func cpuSeconds() (float64, error) {
	var usage syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds(), err
}
