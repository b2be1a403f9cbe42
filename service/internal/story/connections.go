package story

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/service/internal/process"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// nameConnections returns, by the name of a session, a prefix for its steps. Only a process that has several sessions with
// one fake at the same time needs them. They are numbered in the order in which they start.
func nameConnections(r *rules.Rules, moves []rules.Move) map[string]string {
	type peers struct{ process, fake int }
	sessions := map[peers][]string{}
	prefixes := map[string]string{}
	overlaps := map[peers]bool{}
	s := r.Start()
	for made := 0; s != nil; made++ {
		for i, p := range s.Processes {
			for k, end := range p.Sessions {
				key := peers{i, end.Fake}
				if !slices.Contains(sessions[key], end.Session) {
					sessions[key] = append(sessions[key], end.Session)
				}
				hasSameFake := func(other *process.Call) bool { return other.Fake == end.Fake }
				overlaps[key] = overlaps[key] || slices.ContainsFunc(p.Sessions[:k], hasSameFake)
			}
		}
		if made == len(moves) {
			break
		}
		s = r.Apply(s, moves[made])
	}
	for key, names := range sessions { //tidy:unordered they go into a map
		for i := 0; overlaps[key] && i < len(names); i++ {
			prefixes[names[i]] = fmt.Sprintf("connection %d: ", i+1)
		}
	}
	return prefixes
}
