package call

import "github.com/caulk-go/caulk/model"

// Resumed returns the start of an agent in a system with a Snapshot: its state there, and the
// messages from it that are in flight.
func Resumed(s *model.System, id model.ID) model.Outcome {
	o := model.Outcome{Next: s.Snapshot.Locals[id-1]}
	for _, m := range s.Snapshot.InFlight {
		if m.From == id {
			o.Sent = append(o.Sent, m)
		}
	}
	return o
}
