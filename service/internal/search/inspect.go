package search

// inspect shows the states of the last round to Test.Inspect. A property cannot collect them: it also sees
// the rounds with wrong guesses, whose states need not be reachable.
func (r *round) inspect() {
	if r.Inspect == nil {
		return
	}
	reader := &judge{test: &r.Test, hasRead: make([]bool, 1)}
	for _, v := range r.graph.vertices {
		r.Inspect(&View{judge: reader, snapshot: v.snapshot}, v.over)
	}
}
