package explorer_test

import (
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	searching "github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
)

// activities contains the actions and the messages that the reference explorer has seen.
type activities map[searching.Activity]bool

func (all activities) addMove(s *model.System, m moved) {
	all.addMessages(s, m.Sent)
	if m.Move.Kind == model.Act {
		all[searching.Activity{Agent: m.id, Action: m.Move.Action}] = true
	}
}

func (all activities) addMessages(s *model.System, messages []model.Message[any]) {
	for _, m := range messages {
		all[searching.Activity{Agent: distinct(s, m).From, To: m.To, Kind: model.MessageKind(m.Body)}] = true
	}
}

// compareUnused checks that nothing happens that is said to be unused.
func (all activities) compareUnused(t *testing.T, what string, unused searching.Unused) {
	t.Helper()
	kinds, actions := set{}, set{}
	for a := range all {
		kinds.add(a.Kind)
		actions.add(a.Action)
	}
	for _, kind := range unused.Messages {
		if kinds[kind] {
			t.Errorf("%s: a message %q is said never to be sent", what, kind)
		}
	}
	for _, name := range unused.Actions {
		if actions[name] {
			t.Errorf("%s: the action %q is said never to be possible", what, name)
		}
	}
}

// compareNote is compareUnused for Report.NeverHappened.
func (all activities) compareNote(t *testing.T, what string, r *explorer.Report) {
	t.Helper()
	var unused searching.Unused
	for clause := range strings.SplitSeq(r.NeverHappened, "; ") {
		switch title, names, _ := strings.Cut(clause, ": "); title {
		case "messages never sent":
			unused.Messages = strings.Split(names, ", ")
		case "actions never possible":
			unused.Actions = strings.Split(names, ", ")
		case "":
		default:
			t.Errorf("%s: the note has the clause %q", what, clause)
		}
	}
	all.compareUnused(t, what, unused)
}

// compareSeen checks that a complete search has seen all that happens. Twins are compared by that.
func (all activities) compareSeen(t *testing.T, what string, seen map[searching.Activity]bool) {
	t.Helper()
	for a := range all {
		if !seen[a] {
			t.Errorf("%s has missed %+v", what, a)
		}
	}
}
