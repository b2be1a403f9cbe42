package validate

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// ParseStep parses the name of a step in a trace, FILE@SEQ.
func ParseStep(text string) (file string, seq int, err error) {
	at := strings.LastIndexByte(text, '@')
	if at > 0 {
		seq, err = strconv.Atoi(text[at+1:])
	}
	if at <= 0 || err != nil || seq < 1 {
		return "", 0, fmt.Errorf("%q is not a step: write the file of a trace, @, and the number of a step in it, such as traces/agent-2.jsonl@57", text)
	}
	return text[:at], seq, nil
}

// Snapshot returns the system state after a step in one of the files, in the order in
// which Check evaluates properties. It returns a one-line error if there is no such
// durable step, if a step before it is invalid, or if the traces do not contain the
// whole state.
func Snapshot(sys *model.System, files []string, file string, seq int) (*model.Snapshot, error) {
	c, err := newChecker(sys, files)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprintf("%s@%d", file, seq)
	if len(c.result.Outside) > 0 {
		return nil, fmt.Errorf("%s: the traces do not contain the whole state: the agents %v are stand-ins, which have none", name, c.result.Outside)
	}
	for _, id := range c.ids {
		for _, s := range c.cursors[id].segments {
			if r := s.step(seq); r != nil && r.defect == "" && r.place.File == file {
				if seq > s.durable {
					return nil, fmt.Errorf("%s: the step is not durable, so the other agents never noticed it", name)
				}
				c.stopAfter = r
			}
		}
	}
	if c.stopAfter == nil {
		return nil, fmt.Errorf("%s: there is no such step in that file", name)
	}
	c.run(nil)
	p := c.properties
	if !p.begun && p.result.NotJudged == "" && len(p.begins) > 0 {
		c.network.clock++ // begin evaluates the state before the current step
		p.begin()
	}
	switch f := c.result.FirstInvalid; {
	case f != nil:
		return nil, fmt.Errorf("%s: an earlier step is invalid: %s: %s", name, f.Place, f.Reason)
	case p.misuse != nil:
		return nil, p.misuse
	case p.result.NotJudged != "":
		return nil, fmt.Errorf("%s: the traces do not contain the whole state: %s", name, p.result.NotJudged)
	case c.network.connections.hasBroken:
		return nil, fmt.Errorf("%s: the traces do not contain the whole state: %s; choose a step before the first notice or restart", name, hiddenBreaks)
	}
	sender := func(m model.Message[any]) model.ID { return m.From }
	snapshot := &model.Snapshot{From: name, Memory: p.traced.memory, InFlight: p.inFlight(c.network.clock, nil, sender)}
	for _, id := range c.ids {
		l := model.Local{State: p.traced.states[id-1]}
		if cur := c.cursors[id]; sys.Node(id).Incarnated() {
			l.Incarnation = cur.segments[cur.index].head.Incarnation
		}
		snapshot.Locals = append(snapshot.Locals, l)
	}
	return snapshot, nil
}
