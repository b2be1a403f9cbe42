package web

import (
	"fmt"

	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/model"
)

// This file describes the ends of tcp that have not noticed a break.

// lateEnds returns agentAnswer.Late.
func (p *position) lateEnds(id model.ID) (sentences []string) {
	for _, peer := range p.sys.Population() {
		if breaks := len(p.at.Connections(id, peer)) - 1; breaks > 0 {
			sentences = append(sentences, fmt.Sprintf("has not noticed %s of its connection to %s", printable.Plural(int64(breaks), "break"), p.sys.NameOf(peer)))
		}
	}
	return sentences
}

// remarkOnBreak returns messageAnswer.Remark for a message that is behind a number of others between the same agents.
func (p *position) remarkOnBreak(m model.Message[any], ahead int) string {
	counts := p.at.Connections(m.To, m.From)
	switch {
	case len(counts) == 1:
		return ""
	case ahead < counts[0]:
		return "on a broken connection"
	}
	return "waits until " + p.sys.NameOf(m.To) + " notices the break"
}
