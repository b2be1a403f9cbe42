package validate

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
)

// translate converts the states and messages of one file, which an earlier build can have written,
// to their present encodings. A step whose message cannot be converted becomes a defect.
func (s *segment) translate(m *machine.Machine) error {
	local, err := m.WithLocalParams(s.head.Setting.Params)
	if err != nil {
		return err
	}
	t, err := local.Translate(&s.head)
	if err != nil {
		return err
	}
	for _, state := range []*[]byte{&s.head.State, &s.head.Kept} {
		if *state == nil {
			continue
		}
		*state, err = t.State(*state)
		if err != nil {
			return fmt.Errorf("the state in its head is invalid: %w", err)
		}
	}
	hasNotices := call.HasNotices(local.Sys)
	for i := range s.steps {
		r := &s.steps[i]
		r.translation = t
		r.machine, r.tick = local, s.head.Tick
		r.hasNotices = hasNotices
		if r.Message != nil && r.Move != machine.NoticeMove {
			r.Message.Body = r.presentBody(r.Message.Body)
		}
		for j := range r.Sent {
			r.Sent[j].Body = r.presentBody(r.Sent[j].Body)
		}
	}
	return nil
}

func (r *record) presentBody(recorded []byte) []byte {
	body, err := r.translation.Body(recorded)
	if err != nil {
		r.defect = "one of its messages is not of the algorithm's type: " + err.Error()
	}
	return body
}
