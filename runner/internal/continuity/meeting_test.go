package continuity

import "testing"

// The model has only agents with persistent state and without a start value. This table has the others.
func TestRemedyOfANewFolder(t *testing.T) {
	earlier := Stamp{}.Begin(Start{Folder: 1, Run: 1})
	blank := Stamp{}.Begin(Start{Folder: 2, Run: 2})
	written := blank
	written.Durable.Seq++
	for name, c := range map[string]struct {
		agent          Agent
		blank, written Remedy
	}{
		"no state":                   {Agent{}, CarryOn, CarryOn},
		"no state, an incarnation":   {Agent{IsIncarnated: true}, Wipe, Wipe},
		"no state, a start value":    {Agent{HasStartValue: true}, CarryOn, CarryOn},
		"wipes, and a start value":   {Agent{MayBeWiped: true, HasStartValue: true}, Wipe, Wipe},
		"a state":                    {Agent{Persists: true}, Refuse, End},
		"a state, and wipes":         {Agent{Persists: true, MayBeWiped: true}, CarryOn, CarryOn},
		"a state, wipes and a value": {Agent{Persists: true, MayBeWiped: true, HasStartValue: true}, Wipe, Wait},
	} {
		for own, want := range map[Stamp]Remedy{blank: c.blank, written: c.written} {
			d := Meeting{Self: c.agent, Own: own, Ours: earlier, Theirs: earlier, IsAlone: true}.Decide()
			if d.Remedy != want || d.Known != (Stamp{}) {
				t.Errorf("%s, at step %d: the decision is %+v, and not remedy %d", name, own.Durable.Seq, d, want)
			}
		}
	}
}

// Agents without a disk get a new folder with each start, so late packets can make both know the wrong one.
func TestAgentsWithoutDataKnowStrangersOnlyAfterMeetingThePeer(t *testing.T) {
	folder := func(id int) Stamp { return Stamp{}.Begin(Start{Folder: id, Run: id}) }
	for _, hasMet := range []bool{false, true} {
		d := Meeting{Own: folder(1), Ours: folder(2), Theirs: folder(3), Known: folder(4), HasMet: hasMet}.Decide()
		if d.IsStranger != hasMet || d.Delivers == hasMet {
			t.Errorf("if it has met the peer is %t, the decision is %+v", hasMet, d)
		}
		restarted := Meeting{Own: folder(1), Theirs: folder(3), Known: folder(4), HasMet: hasMet}.Decide()
		if restarted.IsStranger || !restarted.Delivers {
			t.Errorf("the decision about a restarted peer is %+v", restarted)
		}
	}
}
