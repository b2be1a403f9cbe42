package bounds

import (
	"slices"

	"github.com/caulk-go/caulk/service/internal/rules"
)

// A session whose connection is gone keeps its locks until its end arrives, and every step of the others can come before
// that. But they can only wait for these locks, which hardly differs from coming a little later. It does differ for a deadlock
// with the dead session, a wait that begins with an old snapshot, and a number that it draws from a sequence.

// comesAtOnce reports whether a move is the end of a session that can no longer commit, and whose locks nobody can notice.
func (b *Rules) comesAtOnce(s *rules.State, m rules.Move) bool {
	if b.DeadSessions || m.Kind != rules.Land {
		return false
	}
	end := s.Stray(m)
	if !end.EndsSession() || !b.Table.Host.Fakes[end.Call.Fake].HidesLocks() {
		return false
	}
	data := s.Data[end.Call.Fake]
	canCommit := func(request rules.Stray) bool {
		if request == end || request.Call.Session != end.Call.Session {
			return false
		}
		o := b.LateOutcome(request, data, s.Now)
		return o.Answer == nil || b.LateOutcome(end, o.Data, s.Now).Data != b.LateOutcome(end, data, s.Now).Data
	}
	return !slices.ContainsFunc(s.Strays, canCommit)
}
