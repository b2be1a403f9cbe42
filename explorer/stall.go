package explorer

import (
	"slices"

	"github.com/caulk-go/caulk/explorer/internal/advice"
	"github.com/caulk-go/caulk/explorer/internal/property"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// Stall is a suspected violation of a property of infinite runs. After its path, several long fair runs have all missed the goal. No
// state has come twice in a fair loop, so nothing proves that they would miss it for ever.
type Stall struct {
	Property string              `json:"property"`
	Start    map[model.ID]string `json:"start,omitzero"` // as in a Violation

	// Path is shortened, so that the goal was still within reach, or not yet due, before its last move. It can be empty.
	Path []trace.Step `json:"path"`

	Moves   int      `json:"moves"`   // of the longest of these runs
	Repeats []string `json:"repeats"` // the kinds of moves at its end, the most frequent first: "Vote to server 2"
	Growing []string `json:"growing"` // what keeps growing in it: "Term of server 2"

	// Advice is a sentence that says how a search could close a loop, or empty. Its wording can change.
	Advice string `json:"advice,omitempty"`
}

// stalls returns those of an effort, in the order of the properties.
func (r *reporter) stalls() (stalls []Stall, err error) {
	for _, q := range r.decision.Properties {
		s := r.answer.Stalls[q.Name]
		if s == nil {
			continue
		}
		i := slices.IndexFunc(s.Checker.Properties, func(p property.Property) bool { return p.Name == q.Name })
		found := s.Checker.Properties[i].Stall
		rep := r.of(s)
		path, _, err := rep.retrace(found.Path)
		if err != nil {
			return nil, err
		}
		growing := advice.GrowingIn(s.Sys, found.Later)
		stalls = append(stalls, Stall{
			Property: q.Name, Start: rep.startShown(found.Path), Path: path,
			Moves: found.Moves, Repeats: advice.KindsOfMoves(s.Sys, found.Recent), Growing: growing.Names(), Advice: growing.Cure(r.spender.opts.Shift),
		})
	}
	return stalls, nil
}
