package search

import (
	"errors"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/local"
	"github.com/caulk-go/caulk/explorer/internal/stateset"
	"github.com/caulk-go/caulk/model"
)

// Sizes computes how large a layout must be.
type Sizes struct {
	Copies   map[uint32]int // see stateset.Demand
	InFlight int            // see stateset.Demand
	sys      global.System
}

// NewSizes returns the sizes for a system without messages in flight.
func NewSizes(sys global.System) Sizes { return Sizes{Copies: map[uint32]int{}, sys: sys} }

// ErrOutgrown means that the layout is too small for what is known now.
var ErrOutgrown = errors.New("the layout is outgrown")

// Demand returns what a layout must be able to represent now.
func (z *Sizes) Demand() stateset.Demand {
	d := stateset.Demand{Bag: z.sys.Model.Network == model.Bag, Copies: z.Copies, InFlight: z.InFlight}
	for a := range z.sys.Agents {
		d.Agents = append(d.Agents, len(z.sys.Agents[a].States))
	}
	for _, budget := range z.sys.Budgets {
		d.Fixed = append(d.Fixed, z.sys.Model.Budgets[budget])
	}
	if z.sys.Env != nil {
		d.Fixed = append(d.Fixed, z.sys.Env.Limits...)
	}
	if o := z.sys.Observer; o != nil {
		d.Extra = append(d.Extra, len(o.States))
	}
	for i := range z.sys.Queues {
		d.Extra = append(d.Extra, len(z.sys.Queues[i].Contents))
	}
	if !z.sys.Model.Network.Ordered() {
		d.Messages = len(z.sys.Messages)
	}
	return d
}

// DemandNetwork increases the demand for the network of a state.
func (z *Sizes) DemandNetwork(f *global.State) {
	if z.InFlight > 0 { // it stays 0 until all states have been surveyed
		z.InFlight = max(z.InFlight, f.Net.Total())
	}
	for _, c := range f.Net {
		if m, more := c.Message(), c.Count()-1; more > 0 {
			z.Copies[m] = max(z.Copies[m], stateset.BitsFor(more))
		}
	}
}

// DemandMoves increases the demand for the successors of a state. It calls user code.
func (z *Sizes) DemandMoves(f global.State) error {
	moves, err := z.sys.AllMoves(nil, f)
	if err != nil {
		return err
	}
	for _, m := range moves {
		if z.sys.IsPaused() {
			return local.ErrPaused
		}
		next := z.sys.After(f, m)
		z.DemandNetwork(&next)
	}
	return nil
}
