package call_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/model"
)

func TestTheCauseComesBeforeALongState(t *testing.T) {
	dump := strings.Repeat("x", 200)
	site := call.Site{Agent: 1, What: "Receive", State: dump}
	for start, err := range map[string]error{
		"Receive of agent 1 panics: boom; in full: Receive of agent 1 in state " + dump + " panics: boom\n": &call.PanicError{Site: site, Value: "boom"},
		"Receive of agent 1 is not pure: why; in full: Receive":                                             &call.ImpureError{Site: site, Why: "why"},
		"Receive of agent 1 returns an invalid value: it sends a message to 0: set To to the receiver's ID; to reach your program": &call.ValueError{
			Site: site, Err: call.NoReceiver(model.Message[any]{Body: dump}),
		},
	} {
		if !strings.HasPrefix(err.Error(), start) {
			t.Errorf("the error is\n%v\nand does not begin with\n%s", err, start)
		}
	}
}
