package property

import (
	"cmp"

	"github.com/caulk-go/caulk/explorer/internal/global"
)

// Saved contains the results for a property in a checkpoint.
type Saved struct {
	Name            string `json:"name"`
	Kind            string `json:"kind"`
	Tested          int64  `json:"tested_states"`
	Settled         bool   `json:"settled"`
	Nearest         *Hit   `json:"nearest"`
	Depth           int    `json:"depth"`
	Growing         *Hit   `json:"growing"`
	ReadsNetwork    bool   `json:"reads_network"`
	BoundaryNetwork bool   `json:"boundary_reads_network"` // see Checker.BoundaryReadsNetwork

	AssumptionNetwork bool `json:"assumption_reads_network,omitempty"` // likewise
}

// Save returns the results for all properties.
func (c *Checker) Save() []Saved {
	saved := []Saved{}
	for i := range c.Properties {
		p := &c.Properties[i]
		saved = append(saved, Saved{p.Name, p.Kind.String(), p.Tested, p.settled, p.Nearest, p.Depth, p.growing, p.ReadsNetwork, c.BoundaryReadsNetwork, c.AssumptionReadsNetwork})
	}
	return saved
}

// Load restores the results of Save for the same properties. It returns false if they are invalid.
// known reports whether a state contains only known numbers.
func (c *Checker) Load(saved []Saved, known func(f *global.State) bool) (ok bool) {
	isWhole := func(f *global.State) bool { return known(f) && len(f.Extra) >= c.sys.QueuesAt() }
	for i, s := range saved {
		_, checksStarts := c.Properties[i].AtStart(c.sys.Model)
		for _, h := range []*Hit{s.Nearest, s.Growing} {
			if h != nil && (!isWhole(&h.At) || (h.To != nil) != c.Properties[i].ByMove() && !checksStarts || h.To != nil && !isWhole(h.To)) {
				return false
			}
		}
		p := &c.Properties[i]
		p.Tested, p.settled, p.Nearest, p.Depth, p.growing, p.ReadsNetwork = s.Tested, s.Settled, s.Nearest, s.Depth, s.Growing, s.ReadsNetwork
		c.BoundaryReadsNetwork, c.AssumptionReadsNetwork = s.BoundaryNetwork, s.AssumptionNetwork
		if s.Depth < 0 {
			return false
		}
	}
	return true
}

// HasHit reports whether the property is violated or reached, also in a level that is not complete.
func (p *Property) HasHit() bool { return p.Nearest != nil || p.growing != nil }

// RepeatsHit reports whether a property that HasHit gives the same answer there again.
func (c *Checker) RepeatsHit(i int) bool {
	hit := Property{Property: c.Properties[i].Property, Nearest: cmp.Or(c.Properties[i].Nearest, c.Properties[i].growing)}
	var a Answer
	if atStart, ok := hit.AtStart(c.sys.Model); ok && hit.Nearest.To == nil {
		a, c.Err = newEvaluation(c.sys).of(&atStart, &hit.Nearest.At, nil)
	} else {
		a, _, _ = c.EvaluateStep(i, &hit.Nearest.At, hit.Nearest.To)
	}
	return a == hit.HitAnswer()
}
