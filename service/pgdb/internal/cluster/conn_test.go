//go:build unix

package cluster

import (
	"testing"

	"github.com/caulk-go/caulk/internal/longtest"
)

// A notification can come with the answer to any query, also one whose caller does not look for it.
func TestNotificationsAreKept(t *testing.T) {
	longtest.Require(t)
	c, err := Start()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Stop()
	conn, err := c.Connect("postgres")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, sql := range []string{"LISTEN jobs", "NOTIFY jobs, 'one'", "SELECT"} {
		if _, err := conn.Exec(sql); err != nil {
			t.Fatal(err)
		}
	}
	if got := conn.Notifications; len(got) != 1 || got[0].Payload != "one" {
		t.Errorf("the notifications are %v", got)
	}
}
