package machine

import (
	"testing"

	"github.com/caulk-go/caulk/model"
)

// redialer sends only when it is told of a break, and chooses what.
type redialer struct{ chooser model.Chooser }

type redial struct{ Attempt int }

func (redialer) Fresh(model.ID, []model.ID, int) (int, []model.Message[any]) { return 0, nil }
func (redialer) Receive(int, model.Message[any]) (int, []model.Message[any]) { return 0, nil }
func (r redialer) Disconnected(_ int, b model.Break) (int, []model.Message[any]) {
	return 0, []model.Message[any]{{To: b.Peer, Body: redial{model.Choose(r.chooser, 1, 2)}}}
}

func TestATypeThatOnlyANoticeSends(t *testing.T) {
	node := model.Choosing(func(c model.Chooser) model.Node { return model.Of(redialer{c}) })
	sys := &model.System{Agents: []model.Node{node, node}, Network: model.TCP}
	sender, errSender := New(sys)
	receiver, errReceiver := New(sys)
	if errSender != nil || errReceiver != nil {
		t.Fatal(errSender, errReceiver)
	}
	step := Notice(2)
	step.Agent = 1
	_, o, err := sender.Advance(&step, 0)
	if err != nil || len(o.Chosen.Indexes) != 1 || step.Move != model.Notice.String() {
		t.Fatalf("the move %s gives %+v, %v", step.Move, o, err)
	}
	if _, err := receiver.Body.Decode(o.Sent[0].Body); err != nil {
		t.Error(err)
	}
}
