package delivery

import "testing"

// The model has no clock that is ahead.
func TestAClockThatWasAheadSilencesNoLaterRun(t *testing.T) {
	var r Receiver
	for i, c := range []struct{ incarnation, number, now int }{{0, 9000, 10}, {1, 20, 20}, {1, 30, 30}, {0, 40, 40}} {
		var fate Fate
		r, fate, _ = r.Receive(Packet{Sender: Sender{Number: c.number}, Incarnation: c.incarnation}, Run{Now: c.now})
		if fate != Taken {
			t.Errorf("packet %d has the fate %d", i+1, fate)
		}
	}
}
