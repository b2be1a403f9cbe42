package setup

import (
	"slices"
	"testing"
	"time"

	"github.com/caulk-go/caulk/service/internal/bounds"
	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

func TestATickerShortensTheDelays(t *testing.T) {
	for _, c := range []struct {
		interval, want time.Duration
		isTimed        bool
	}{
		{10 * time.Second, 25 * time.Hour, false},
		{time.Second, time.Hour, false},
		{time.Millisecond, time.Minute, false}, // although that has too many ticks
		{time.Millisecond, 25 * time.Hour, true},
	} {
		test := Test{Host: &process.Host{TicksPerHour: float64(time.Hour / c.interval)}, Timed: c.isTimed}
		test.Assume = rules.Usual(25 * time.Hour)
		test.Bounds.Delays = bounds.UsualDelays()
		shorter, delays := test.UpTo(test.AffordableDelay())
		if slices.Max(delays) != c.want || shorter.Assume != rules.Usual(c.want) {
			t.Errorf("%+v: the delays are %v, with %+v", c, delays, shorter.Assume)
		}
	}
}
