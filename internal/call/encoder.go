package call

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
)

// encoder encodes the outcomes of handlers.
type encoder struct {
	*values
	sys   *model.System
	bytes []byte // the next states of the last outcomes
	ends  []int  // of each of them
}

// encodeAll encodes outcomes immediately, so that later changes of the values have no effect. Most next states
// are known already, and are dropped at once, so all share one allocation.
func (e *encoder) encodeAll(outcomes []Outcome, site *Site, values []model.Outcome) error {
	e.bytes, e.ends = e.bytes[:0], e.ends[:0]
	for i := range values {
		if err := e.encode(&outcomes[i], site, &values[i]); err != nil {
			return err
		}
		e.ends = append(e.ends, len(e.bytes))
	}
	all, start := string(e.bytes), 0
	for i, end := range e.ends {
		outcomes[i].Next = all[start:end]
		start = end
	}
	return nil
}

// encode encodes an outcome, but appends its next state to e.bytes.
func (e *encoder) encode(o *Outcome, site *Site, v *model.Outcome) error {
	next, err := e.appendLocal(e.bytes, site.Agent, v.Next)
	if err != nil {
		return &ValueError{*site, fmt.Errorf("the next state: %w", err)}
	}
	e.bytes = next
	o.Move, o.Spends, o.Fair, o.Timing = v.Move, v.Spends, v.Fair, v.Timing
	o.Sent, o.Value = nil, nil
	if e.exact[site.Agent-1] != nil {
		o.Value = v.Next.State
	}
	for _, m := range v.Sent {
		if m.To < 1 {
			return &ValueError{*site, NoReceiver(m)}
		}
		if err := e.sys.Has(m.To); err != nil {
			return &ValueError{*site, fmt.Errorf("it sends %s to %d: %w", canonical.Format(m.Body), m.To, err)}
		}
		body, err := e.body.Append(nil, m.Body)
		if err != nil {
			return &ValueError{*site, fmt.Errorf("a message to %d: %w", m.To, err)}
		}
		o.Sent = append(o.Sent, Envelope{e.sys.DistinctSender(m), m.To, string(body)})
	}
	return nil
}
