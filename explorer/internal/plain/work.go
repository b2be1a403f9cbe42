package plain

import "github.com/caulk-go/caulk/explorer/internal/search"

// The prices of a sample. They are higher than those of a search, because a stepper remembers nothing. BenchmarkSample shows how well
// they fit.
const (
	priceOfCall        search.Work = 2500 // of a handler; see call.Usage
	priceOfLibraryCall search.Work = 200_000
	priceOfByte        search.Work = 150 // of its arguments and results

	priceOfSource     search.Work = 500  // listing a source of moves
	priceOfChoice     search.Work = 5000 // a possible move, with its label and its next state
	priceOfEvaluation search.Work = 2000 // of a property in a state
	priceOfByteRead   search.Work = 25   // of the agents in that state
)

// work returns the work that the sample has done.
func (s *sampler) work() search.Work {
	u := &s.caller.Usage
	return s.overhead + priceOfCall*search.Work(u.Calls) + priceOfLibraryCall*search.Work(u.LibraryCalls) + priceOfByte*search.Work(u.Bytes)
}

// chargeProperties counts that all properties are evaluated in the current state.
func (r *run) chargeProperties() {
	each := priceOfEvaluation
	for _, id := range r.sys.Population() {
		each += priceOfByteRead * search.Work(len(r.caller.NeutralLocal(id, r.at.Local(id))))
	}
	r.overhead += each * search.Work(1+len(r.sys.Properties))
}
