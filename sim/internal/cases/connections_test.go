package cases

import (
	"fmt"
	"io"
	"net"
	"regexp"
	"testing"
	"time"

	"github.com/caulk-go/caulk/sim"
)

// The server marks its only client as absent whenever a connection ends, even if that has been replaced.
func TestAStoryHasTheLateEndOfAConnection(t *testing.T) {
	r, err := sim.Explore(t, sim.Options{Executions: 200, Without: sim.AllFaults &^ sim.PowerFailures}, func(w *sim.World) {
		var isPresent *bool
		w.Node(func(*sim.Node) {
			own := new(bool)
			isPresent = own
			listener, _ := net.Listen("tcp", ":80")
			go func() {
				for {
					c, _ := listener.Accept()
					*own = true
					go func() {
						io.Copy(io.Discard, c)
						*own = false
					}()
				}
			}()
		})
		w.Node(func(*sim.Node) {
			go func() {
				for {
					if c, err := net.Dial("tcp", "node1:80"); err == nil {
						io.Copy(io.Discard, c)
						c.Close()
					}
					time.Sleep(100 * time.Millisecond)
				}
			}()
		})
		w.Eventually("present", func() error {
			time.Sleep(20 * time.Second) // for the keep-alive
			if !*isPresent {
				return fmt.Errorf("the client is absent")
			}
			return nil
		})
	})
	want := regexp.MustCompile(`(?s)loses power.*node 2 +dials node 1.*node 1 +accepts connection.*node 1 +gets a reset of connection 1 .* ends after the new`)
	if err != nil || !want.MatchString(r.Text) {
		t.Errorf("the error is %v, and the story\n%s", err, r.Text)
	}
}
