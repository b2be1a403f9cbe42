package resend

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/caulk-go/caulk/model"
)

func TestOnlyUnansweredCommandsAreSentAgain(t *testing.T) {
	_, sent := client{}.Disconnected(pipeline{Issued: 3, Answered: 1}, model.Break{Peer: serverID})
	want := []message{{To: serverID, Body: add{2}}, {To: serverID, Body: add{3}}}
	if diff := cmp.Diff(want, sent); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
