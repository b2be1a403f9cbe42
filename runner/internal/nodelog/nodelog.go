// Package nodelog is the log of a node, which no peer or client can flood or forge.
package nodelog

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/caulk-go/caulk/internal/printable"
)

// Log writes lines for the operator. They contain no control characters. Repeated lines are
// written once, and counted.
type Log struct {
	out func(line string)

	mu      sync.Mutex
	sources map[string]*source
}

// source is what lines are about: a host, or this node. A hostile peer can cause a new line each
// time, so each source has its own rate limit.
type source struct {
	counts     map[string]int // number of occurrences of each line
	suppressed int            // number of suppressed lines
	limit      *rate.Limiter
}

// A source can write maxBurst lines at once, and then one line in each linePause.
const (
	maxBurst   = 30
	linePause  = 10 * time.Second
	maxSources = 64 // further sources share one limit
	maxCounted = 200
	maxLine    = 400 // maximum length in characters
)

// ThisNode is the source of lines about this node.
const ThisNode = "this node"

// New returns a log that calls out with each line, unless that is nil.
func New(out func(line string)) *Log {
	return &Log{out: out, sources: map[string]*source{}}
}

// Printf writes a line.
func (l *Log) Printf(format string, args ...any) {
	if l.out != nil {
		l.out(printable.Line(fmt.Sprintf(format, args...)))
	}
}

// PrintOnce writes a line, unless it repeats an earlier one about the same source.
func (l *Log) PrintOnce(about, format string, args ...any) {
	line := Shorten(fmt.Sprintf(format, args...), maxLine)
	if l.allow(about, line) {
		l.Printf("%s", line)
	}
}

// allow counts a line, and reports whether to write it now.
func (l *Log) allow(about, line string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if about != ThisNode && l.sources[about] == nil && len(l.sources) >= maxSources {
		about = "others"
	}
	s := l.sources[about]
	if s == nil {
		s = &source{counts: map[string]int{}, limit: rate.NewLimiter(rate.Every(linePause), maxBurst)}
		l.sources[about] = s
	}
	if s.counts[line] > 0 {
		s.counts[line]++
		return false
	}
	if !s.limit.Allow() {
		s.suppressed++
		return false
	}
	if len(s.counts) == maxCounted {
		clear(s.counts)
	}
	s.counts[line] = 1
	return true
}

// Flush writes how often each repeated line occurred.
func (l *Log) Flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(l.sources)) {
		s := l.sources[name]
		for _, line := range slices.Sorted(maps.Keys(s.counts)) {
			if times := s.counts[line]; times > 1 {
				l.Printf("%s (%d times in all)", line, times)
			}
		}
		if s.suppressed > 0 {
			l.Printf("%d more lines about %s were omitted", s.suppressed, name)
		}
	}
}

// Shorten returns the beginning of untrusted text, without control characters.
func Shorten(text string, most int) string { return printable.Line(fmt.Sprintf("%.*s", most, text)) }
