package group

import (
	"errors"
	"testing"

	"github.com/caulk-go/caulk/internal/sys/natstest"
)

// NATS can lose messages while a connection breaks. No exchange waits for them for ever: a lost
// acknowledgement does not matter, and lost data ends the search.
func TestLostMessages(t *testing.T) {
	url := natstest.Start(t, "").Address
	for _, c := range []struct {
		name string
		lose func(p *peer)
		lost bool
	}{
		{"acknowledgement", func(p *peer) { p.unacked++ }, false},
		{"data", func(p *peer) { p.sent, p.unacked = p.sent+1, p.unacked+1 }, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var links []*link
			var ids []string
			for range 2 {
				l, err := connect(Options{Server: url, Secret: c.name})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(l.close)
				links, ids = append(links, l), append(ids, l.id)
			}
			members := []*member{newMember(links[0], 1, ids), newMember(links[1], 1, ids)}
			for _, m := range members {
				if err := m.begin(t.Context()); err != nil {
					t.Fatal(err)
				}
				defer m.leave(nil)
			}
			members[0].mu.Lock()
			c.lose(&members[0].peers[1])
			members[0].mu.Unlock()

			received := make(chan error, 1)
			go func() {
				_, err := members[1].Exchange(make([][]byte, 2))
				received <- err
			}()
			if !c.lost {
				if _, err := members[0].Exchange(make([][]byte, 2)); err != nil {
					t.Error(err)
				}
			}
			var lost *lostError
			if err := <-received; errors.As(err, &lost) != c.lost {
				t.Errorf("the error is %v", err)
			}
		})
	}
}
