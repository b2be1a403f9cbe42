// Package nodelog is the log of a node, which no peer or client can flood or forge.
package nodelog

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/caulk-go/caulk/internal/printable"
)

// Log writes lines for the operator. They contain no control characters. Repeated lines are
// written once, and counted.
type Log struct {
	out    func(line string)
	logger *slog.Logger
	*repeats
}

// repeats is shared by a Log and the results of its With.
type repeats struct {
	mu      sync.Mutex
	sources map[string]*source
}

// source is what lines are about: a host, or this node. A hostile peer can cause a new line each
// time, so each source has its own rate limit.
type source struct {
	counts     map[string]*count // by line
	suppressed int               // number of suppressed lines
	limit      *rate.Limiter
}

// count is the number of occurrences of a line, with the origin of the first.
type count struct {
	times  int
	log    *Log
	caller uintptr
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

// New returns a log that writes each line to out and to logger. Both can be nil.
func New(out func(line string), logger *slog.Logger) *Log {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	return &Log{out, logger, &repeats{sources: map[string]*source{}}}
}

// With returns the log with an attribute for its logger.
func (l *Log) With(key string, value any) *Log {
	return &Log{l.out, l.logger.With(key, value), l.repeats}
}

// Printf writes a line that needs no reaction.
func (l *Log) Printf(format string, args ...any) {
	l.write(caller(), slog.LevelInfo, "", fmt.Sprintf(format, args...))
}

// Warnf writes a warning. Without a level to show that, the line begins with the word.
func (l *Log) Warnf(format string, args ...any) {
	l.write(caller(), slog.LevelWarn, "warning: ", fmt.Sprintf(format, args...))
}

// Logf writes a line with a level.
func (l *Log) Logf(level slog.Level, format string, args ...any) {
	l.write(caller(), level, "", fmt.Sprintf(format, args...))
}

// caller returns the place that has called an exported method, which must call it directly.
func caller() uintptr {
	var pc [1]uintptr
	runtime.Callers(3, pc[:])
	return pc[0]
}

func (l *Log) write(caller uintptr, level slog.Level, prefix, line string) {
	line = printable.Line(line)
	if l.out != nil {
		l.out(prefix + line)
	}
	if ctx := context.Background(); l.logger.Enabled(ctx, level) {
		_ = l.logger.Handler().Handle(ctx, slog.NewRecord(time.Now(), level, line, caller)) // as slog.Logger does
	}
}

// PrintOnce writes a line with the level of a warning, unless it repeats an earlier one about the
// same source.
func (l *Log) PrintOnce(about, format string, args ...any) {
	line := Shorten(fmt.Sprintf(format, args...), maxLine)
	from := caller()
	isNew := l.allow(about, line, from)
	if isNew {
		l.write(from, slog.LevelWarn, "", line)
	}
}

// allow counts a line, and reports whether to write it now.
func (l *Log) allow(about, line string, caller uintptr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if about != ThisNode && l.sources[about] == nil && len(l.sources) >= maxSources {
		about = "others"
	}
	s := l.sources[about]
	if s == nil {
		s = &source{counts: map[string]*count{}, limit: rate.NewLimiter(rate.Every(linePause), maxBurst)}
		l.sources[about] = s
	}
	if s.counts[line] != nil {
		s.counts[line].times++
		return false
	}
	if !s.limit.Allow() {
		s.suppressed++
		return false
	}
	if len(s.counts) == maxCounted {
		clear(s.counts)
	}
	s.counts[line] = &count{1, l, caller}
	return true
}

// Flush writes how often each repeated line occurred, with the level and attributes of that line.
func (l *Log) Flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(l.sources)) {
		s := l.sources[name]
		for _, line := range slices.Sorted(maps.Keys(s.counts)) {
			if c := s.counts[line]; c.times > 1 {
				c.log.write(c.caller, slog.LevelWarn, "", fmt.Sprintf("%s (%d times in all)", line, c.times))
			}
		}
		if s.suppressed > 0 {
			l.write(caller(), slog.LevelWarn, "", fmt.Sprintf("%d more lines about %s were omitted", s.suppressed, name))
		}
	}
}

// Shorten returns the beginning of untrusted text, without control characters.
func Shorten(text string, most int) string { return printable.Line(fmt.Sprintf("%.*s", most, text)) }
