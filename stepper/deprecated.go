package stepper

// Starts returns a start state for each of System.AllStarts.
//
// Deprecated: Use StartAt.
func (s *Stepper) Starts() ([]State, error) {
	var all []State
	for i := range s.sys.AllStarts() {
		st, err := s.StartAt(i)
		if err != nil {
			return nil, err
		}
		all = append(all, st)
	}
	return all, nil
}

// Named reports whether all agents have labels of their own in a state.
//
// Deprecated: Use model.Node.CanLabel.
func (s *Stepper) Named(st State) bool {
	for _, id := range s.sys.Population() {
		if _, own := s.call.Label(id, st.Local(id)); !own {
			return false
		}
	}
	return true
}
