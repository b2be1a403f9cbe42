package nodelog

import (
	"fmt"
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
