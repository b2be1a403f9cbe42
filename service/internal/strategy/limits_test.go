package strategy

import (
	"testing"
	"time"

	"github.com/caulk-go/caulk/explorer"
)

func TestHasUsedHalf(t *testing.T) {
	now := time.Now()
	for maxTime, want := range map[time.Duration]bool{0: false, 7 * time.Hour: true, 9 * time.Hour: false} {
		l := Limits{Options: explorer.Options{MaxTime: maxTime}, Began: now.Add(-6 * time.Hour)}
		if got := l.hasUsedHalf(now.Add(-2 * time.Hour)); got != want {
			t.Errorf("after 4 hours of searching and 2 of shrinking, with a limit of %v: got %t", maxTime, got)
		}
	}
}
