//go:build race

package bubble

// RandomScheduler reports whether goroutines run in a random order even on one processor, as they do
// with the race detector.
const RandomScheduler = true
