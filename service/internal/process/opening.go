package process

import "slices"

// opening is the inputs of a process until its New has returned. Another life has other random numbers, and so other calls. They
// are therefore known by their places among the open ones.
type opening struct {
	catalog *Catalog
	inputs  []Input
	places  []int
}

// add records an input before the process gets it.
func (o *opening) add(p *Process, in Input) {
	o.catalog = p.catalog
	o.inputs = append(o.inputs, in)
	o.places = append(o.places, slices.IndexFunc(p.status.Calls, func(open Open) bool { return open.Call == in.Call }))
}

// repeat gives a new life the same inputs, as far as they fit, and returns its memory.
func (o *opening) repeat(h *Host) (m memory) {
	p := h.Start(o.catalog)
	p.Run(func() {
		for i, in := range o.inputs {
			in, fits := adapt(in, o.places[i], &p.status)
			if !fits {
				return
			}
			if in.Kind == Boot {
				in.Life = h.Starts
			}
			p.Apply(in, nil)
		}
		m = memoryOf(p)
	})
	return m
}

// adapt returns an input with the call that has a place in a status.
func adapt(in Input, place int, s *Status) (adapted Input, fits bool) {
	switch {
	case s.Failure != nil || s.NewFailure != nil:
		return in, false
	case in.Kind == Choose:
		return in, s.Choice != nil && in.Choice < s.Choice.Options()
	case in.Kind == Run:
		return in, in.Choice < len(s.Ready)
	case in.Call == nil:
		return in, s.Choice == nil
	case place < 0 || place >= len(s.Calls):
		return in, false
	}
	was := in.Call
	in.Call = s.Calls[place].Call
	return in, in.Call.Fake == was.Fake && in.Call.Method == was.Method
}
