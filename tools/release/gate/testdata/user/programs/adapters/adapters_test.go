package adapters

import (
	"context"
	"testing"
	"time"
)

// The node tells its application of each request. The adapter does not listen, so it gives the channel ample room: a run of the
// model has two messages. It relies on a node getting few repeated events.
func TestUnreadAuditChannel(t *testing.T) {
	checkRegister(t, "", func(*testing.T) adapter {
		audit := make(chan int, 16)
		highest := 0
		receive := func(number int) {
			audit <- number
			highest = max(highest, number)
		}
		return adapter{receive, func() int { return highest }}
	})
}

// The node admits ten requests in a second, and the adapter asserts that each is admitted. It relies on getting no burst of
// repeated events while the clock stands still.
func TestRateLimitIsNeverMet(t *testing.T) {
	checkRegister(t, "", func(t *testing.T) adapter {
		const rate = 10
		tokens, last := float64(rate), time.Now()
		highest := 0
		receive := func(number int) {
			tokens = min(rate, tokens+rate*time.Since(last).Seconds())
			last = time.Now()
			if tokens < 1 {
				t.Fatal("too many requests")
			}
			tokens--
			highest = max(highest, number)
		}
		return adapter{receive, func() int { return highest }}
	})
}

// The adapter waits a while for each request, under one timeout for the whole node. It reports errors to the t of the test, and not
// to that of the node. It relies on its waits not adding up to the timeout.
func TestTimeoutIsReportedToTheOuterTest(t *testing.T) {
	checkRegister(t, "", func(ofNode *testing.T) adapter {
		ctx, cancel := context.WithTimeout(ofNode.Context(), 30*time.Second)
		ofNode.Cleanup(cancel)
		highest := 0
		receive := func(number int) {
			select {
			case <-time.After(800 * time.Millisecond):
				highest = max(highest, number)
			case <-ctx.Done():
				t.Errorf("request %d: %v", number, ctx.Err())
			}
		}
		return adapter{receive, func() int { return highest }}
	})
}

// The node forgets a session after half a minute, without a timer, and the model leaves that out. The adapter waits a second
// for each request. It relies on its waits not adding up to the life of a session.
func TestSessionOutlivesASequence(t *testing.T) {
	checkRegister(t, "", func(*testing.T) adapter {
		end := time.Now().Add(30 * time.Second)
		highest := 0
		receive := func(number int) {
			time.Sleep(time.Second)
			if time.Now().After(end) {
				highest, end = 0, time.Now().Add(30*time.Second)
			}
			highest = max(highest, number)
		}
		return adapter{receive, func() int { return highest }}
	})
}
