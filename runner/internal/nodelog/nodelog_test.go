package nodelog

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A source that causes many different lines does not suppress the lines of others, nor its own for
// long.
func TestNobodyMutesTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said []string
		l := New(func(line string) { said = append(said, line) }, nil)
		for host := range 2 * maxSources {
			for i := range 100 {
				l.PrintOnce(fmt.Sprint("host", host), "host %d says %d\n%s", host, i, strings.Repeat("x", 1<<10))
			}
		}
		if most := (maxSources + 1) * maxBurst; len(said) != most {
			t.Errorf("%d lines are said, not %d", len(said), most)
		}
		for _, line := range said {
			if len([]rune(line)) > maxLine+1 || strings.Contains(line, "\n") {
				t.Fatalf("a line is %q", line)
			}
		}
		said = nil
		l.PrintOnce(ThisNode, "mind this")
		l.PrintOnce("host1", "mind host 1")
		<-time.After(linePause)
		l.PrintOnce("host1", "mind host 1")
		l.PrintOnce("host1", "and this")
		if fmt.Sprint(said) != "[mind this mind host 1]" {
			t.Errorf("afterwards it says %q", said)
		}
		said = nil
		l.Flush()
		if text := strings.Join(said, "\n"); !strings.Contains(text, "72 more lines about host1 were omitted") {
			t.Errorf("at the end it says %s", text)
		}
	})
}

func TestACountHasTheOriginOfItsWarning(t *testing.T) {
	var out strings.Builder
	l := New(nil, slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelWarn, AddSource: true})))
	l.Printf("below the level")
	for range 3 {
		l.With("peer", 2).PrintOnce("host", "it fails")
	}
	l.Flush()
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 2 || !strings.Contains(lines[1], "3 times in all") {
		t.Fatalf("the log is %q", lines)
	}
	for _, line := range lines {
		for _, want := range []string{"level=WARN", "peer=2", "nodelog_test.go:"} {
			if !strings.Contains(line, want) {
				t.Errorf("%q lacks %q", line, want)
			}
		}
	}
}
