package property

import "github.com/caulk-go/caulk/explorer/internal/global"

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

// LoadEvidence restores the evidence of a checkpoint. If that is nil, the states of the checkpoint get the benefit of
// the doubt: they may have had every fault, and a move that a property compares.
func (c *Checker) LoadEvidence(saved *Evidence) {
	if saved == nil {
		saved = &Evidence{Properties: map[string]Looks{}, Permitted: allFaults}
		for i := range c.Properties {
			saved.Properties[c.Properties[i].Name] = Looks{HasRead: c.Properties[i].ByMove(), HasLookedAhead: true}
		}
	}
	c.AddEvidence(*saved)
}
