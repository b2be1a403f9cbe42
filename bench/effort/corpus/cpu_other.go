//go:build !unix

package main

import "errors"

func cpuSeconds() (float64, error) {
	return 0, errors.New("-baseline reads the CPU time of its process, and so needs Unix")
}
