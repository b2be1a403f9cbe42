package runner

import (
	"net/http"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/link"
)

func TestStatusWithoutTheState(t *testing.T) {
	s := newShop(t, func(c *Config) { c.System.Wipe = nil })
	code, status := s.ask("GET", "/status?state=none", nil)
	if _, hasState := status["state"]; code != http.StatusOK || hasState || status["agent"] != 1.0 || status["unconfirmed"] == nil {
		t.Errorf("the status is %d %v", code, status)
	}
	s.shows("Total: 0,")
	if _, metrics := send(t, &http.Transport{}, s.clients+"/metrics", "", nil); !strings.Contains(metrics, "\ncaulk_unconfirmed_peers 2\n") {
		t.Errorf("the metrics are\n%s", metrics)
	}
}

// The status shows the state of its own moment, although the agent goes on while that is formatted.
func TestTheAgentGoesOnDuringAStatus(t *testing.T) {
	n, err := Start(Config{System: tallies(1, model.Of(tally{})), Self: 1, Storage: new(memory)})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Kill()
	var text func() string
	done := make(chan struct{})
	n.inbox.Request(link.Event{Done: func(error) {
		n.agent.status()
		text = n.agent.stateText()
		close(done)
	}})
	n.formatting.Lock() // as if it took long
	<-done
	if err := n.Send(t.Context(), "count"); err != nil {
		t.Fatal(err)
	}
	n.formatting.Unlock()
	if s, err := n.Status(t.Context()); err != nil || s.State != "1" || text() != "0" {
		t.Errorf("the state was %s, and then the status is %+v, %v", text(), s, err)
	}
}
