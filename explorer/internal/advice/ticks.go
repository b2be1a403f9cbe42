package advice

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// manyTicks is more than the proportions of real timeouts need, and what few milliseconds are.
const manyTicks = 100

// longCountdown names a countdown whose duration is probably in milliseconds, or returns "".
func longCountdown(sys *model.System) string {
	for _, id := range sys.Population() {
		for _, c := range model.Countdowns(sys.Node(id)) {
			if c.Ticks >= manyTicks {
				return fmt.Sprintf("the countdown %q of %s lasts %d ticks, and each tick adds states: "+
					"ticks are no milliseconds, so use the smallest numbers with the right proportions, such as 1 and 3", c.Name, sys.NameOf(id), c.Ticks)
			}
		}
	}
	return ""
}
