package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"time"
)

// measurement describes one process.
type measurement struct {
	result
	cpu, wall float64 // seconds
}

func measure(program, name string, workers int) (m measurement, err error) {
	cmd := command(program, name, workers)
	begun := time.Now()
	out, err := cmd.Output()
	if err != nil {
		return m, fmt.Errorf("%s: %w", name, err)
	}
	m.wall = time.Since(begun).Seconds()
	m.cpu = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	return m, json.Unmarshal(out, &m.result)
}

func command(program, name string, workers int) *exec.Cmd {
	cmd := exec.Command(program, "-only", name, "-workers", strconv.Itoa(workers), fmt.Sprint("-scale=", *scale), fmt.Sprint("-serial=", *serial))
	cmd.Env = append(os.Environ(), fmt.Sprint("GOMAXPROCS=", workers)) // or the garbage collector would use another core
	cmd.Stderr = os.Stderr
	return cmd
}
