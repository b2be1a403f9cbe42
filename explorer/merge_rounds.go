package explorer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/caulk-go/caulk/explorer/internal/rounds"
	"github.com/caulk-go/caulk/internal/printable"
)

// Each shard of AimAtDeepBugs makes the same first effort. So the report of one machine is that of the
// shard with the lowest round that has found something, with the counts of all.

// isShardOfEffort reports whether a report can be that of a shard of AimAtDeepBugs. It lacks an Effort if
// the first search has soon ended.
func (r *Report) isShardOfEffort() bool {
	isNumbered := r != nil && r.Shard.Number >= 1 && r.Shard.Number <= r.Shard.Of && r.Seed != nil
	return isNumbered && r.Walks == nil && ((r.Effort == nil && r.Search == BFS.String()) || (r.Effort != nil && r.Effort.Amount > 0))
}

// mergeRounds is Merge for such reports.
func mergeRounds(reports []*Report) (*Report, error) {
	best := slices.MinFunc(reports, func(a, b *Report) int {
		return cmp.Or(slices.Compare(a.rankInMerge(), b.rankInMerge()), cmp.Compare(a.Shard.Number, b.Shard.Number))
	})
	reports, err := inOrder(reports)
	if err != nil {
		return nil, err
	}
	all := new(*best)
	all.Shard, all.Notes, all.Bounds = Shard{}, slices.Clone(best.Notes), slices.Clone(best.Bounds)
	if best.Effort == nil {
		all.Seed = nil
	}
	for _, r := range reports {
		if !r.agreesWith(best) {
			return nil, fmt.Errorf("shards %s and %s belong to different searches: use the same effort and the same program", best.Shard, r.Shard)
		}
	}
	if best.rounds() == nil { // the first effort has decided, so one shard has all that the others can have
		return all, nil
	}
	all.Effort = new(*best.Effort)
	all.Effort.Rounds = new(*best.Effort.Rounds)
	for _, r := range reports {
		if r != best {
			all.addShard(r)
		}
	}
	all.addMissing(reports)
	return all, nil
}

// agreesWith reports whether a shard can have made the same first effort as the best one. A limit can have
// ended it before it has decided.
func (r *Report) agreesWith(best *Report) bool {
	switch {
	case r.Effort != nil && best.Effort != nil && r.Effort.Amount != best.Effort.Amount:
		return false
	case best.rounds() != nil:
		return r.rounds() != nil
	}
	return r.EndedBy().IsEarly() || (r.rounds() == nil && r.Verdict == best.Verdict)
}

// rounds returns Effort.Rounds, or nil.
func (r *Report) rounds() *Rounds {
	if r.Effort == nil {
		return nil
	}
	return r.Effort.Rounds
}

// rankInMerge is lowest for the shard whose report says most. A violation always comes first, so none
// is lost even if a limit has ended the first effort of some shards.
func (r *Report) rankInMerge() []int {
	orLast := func(n *int) int {
		if n == nil {
			return math.MaxInt
		}
		return *n
	}
	made := r.rounds()
	switch {
	case made == nil && r.Violation != nil:
		return []int{0}
	case made != nil && r.Violation != nil:
		return []int{1, orLast(made.Found)}
	case made == nil:
		return []int{2}
	}
	return []int{3, orLast(made.Stalled)}
}

// addShard adds the rounds and the costs of another shard.
func (r *Report) addShard(shard *Report) {
	r.Effort.addRounds(*shard.Effort.Rounds, shard.Effort.SampledDepth)
	r.Workers += shard.Workers
	r.Seconds, r.PeakMemoryBytes = max(r.Seconds, shard.Seconds), max(r.PeakMemoryBytes, shard.PeakMemoryBytes)
	for _, note := range shard.Notes { // one can say that a round has found a bug
		if !slices.Contains(r.Notes, note) {
			r.Notes = append(r.Notes, note)
		}
	}
	if r.Violation != nil {
		if shard.EndedBy().IsEarly() && !slices.Contains(r.Notes, rounds.NoteOfGap) {
			r.Notes = append(r.Notes, rounds.NoteOfGap)
		}
		return
	}
	r.addStallsOf(shard)
	r.Effort.LacksMemory = r.Effort.LacksMemory || shard.Effort.LacksMemory
	if early := shard.EndedBy(); early.IsEarly() && !r.EndedBy().IsEarly() {
		r.Bounds = append(r.Bounds, early)
	}
}

// addStallsOf adds the stalls of another shard, for each property that has none from a lower round.
func (r *Report) addStallsOf(shard *Report) {
	e, rounds := r.Effort, r.Effort.Rounds
	rank := func(property string) int {
		return slices.IndexFunc(r.Properties, func(p PropertyReport) bool { return p.Name == property })
	}
	for _, s := range shard.Effort.Stalls {
		known := slices.IndexFunc(e.Stalls, func(own Stall) bool { return own.Property == s.Property })
		round, isOfRound := shard.Effort.Rounds.Stalls[s.Property]
		if known >= 0 && (!isOfRound || rounds.Stalls[s.Property] <= round) {
			continue
		}
		if isOfRound {
			all := map[string]int{}
			maps.Copy(all, rounds.Stalls)
			all[s.Property], rounds.Stalls = round, all
		}
		e.Stalls = slices.Clone(e.Stalls)
		if known >= 0 {
			e.Stalls[known] = s
			continue
		}
		e.Stalls = append(e.Stalls, s)
		slices.SortFunc(e.Stalls, func(a, b Stall) int { return cmp.Compare(rank(a.Property), rank(b.Property)) })
		isLater := func(c Caveat) bool { // than this stall, in the report of one machine
			isOfLiveness := c.Kind == CaveatStall || c.Kind == CaveatUnprovedLiveness
			return isOfLiveness && rank(c.Property) >= rank(s.Property) || c.Kind == CaveatSmallerViolation
		}
		at := slices.IndexFunc(r.Caveats, isLater)
		if at < 0 {
			at = len(r.Caveats)
		}
		isOther := func(c Caveat) bool { return c.Kind != CaveatStall || c.Property != s.Property }
		r.Caveats = slices.Concat(r.Caveats[:at], slices.DeleteFunc(slices.Clone(shard.Caveats), isOther), r.Caveats[at:])
	}
}

// addMissing names the shards that have no report.
func (r *Report) addMissing(reports []*Report) {
	const mostNamed = 8
	of := reports[0].Shard.Of
	count := of - len(reports)
	if count == 0 {
		return
	}
	var names []string
	for n := 1; len(names) < min(count, mostNamed); n++ {
		if !slices.ContainsFunc(reports, func(r *Report) bool { return r.Shard.Number == n }) {
			names = append(names, Shard{n, of}.String())
		}
	}
	if count > len(names) {
		names = append(names, strconv.Itoa(count-len(names))+" more")
	}
	missing := printable.Enumerate(names, "and")
	if r.Violation != nil {
		r.Notes = append(r.Notes, "there is no report of shard "+missing+", so an earlier round can have another violation")
		return
	}
	r.Bounds = append(r.Bounds, Bound{Name: BoundShards, Limit: missing})
}
