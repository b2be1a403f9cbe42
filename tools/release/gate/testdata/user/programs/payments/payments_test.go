package payments

import (
	"testing"
	"testing/synctest"
	"time"
)

// A node is stopped with a payment in its queue, and its peer is killed. The payment counts once.
func TestQueuedPaymentCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &pair{t: t, sys: banks(false)}
		two, one := p.start(2), p.start(1)
		pay(t, one, 1)
		time.Sleep(time.Second)
		kill(two)
		pay(t, one, 10)
		one.Stop()
		if err := one.Wait(); err != nil {
			t.Fatal(err)
		}
		two = p.start(2)
		p.start(1)
		time.Sleep(5 * time.Second)
		if got := call(t, two, "read"); got != 11 {
			t.Errorf("the balance is %d", got)
		}
	})
}
