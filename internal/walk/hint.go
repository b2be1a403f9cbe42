package walk

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
)

// addHint looks for a common mistake: an agent acts on a message without adopting its round or term. Correct agents also leave
// many numbers as they are, and a wrong hint sends the reader the wrong way. So all this must be true:
//
//   - the message has a greater number than the field of the same name in the receiver's state;
//   - the receiver changes other fields, but this one keeps its value to the end of the path;
//   - an agent of the same type takes this number into this field, somewhere on the path;
//   - the property holds at the end if the receiver's field has the number.
func (w *walker) addHint(q *question, s *story.Story) {
	tries := 0
	for i, e := range slices.Backward(w.effects) {
		if e.move.Kind != model.Deliver || len(e.fields) == 0 || !s.Agents[e.agent-1].Decides {
			continue
		}
		for _, number := range canonical.Brief(e.move.Body) {
			kept, isKept := w.keptBelow(i, number)
			if !isKept {
				continue
			}
			adopter, isAdopted := w.adopterOf(s, e.agent, number)
			if isAdopted && q.holds(withState(q.end, e.agent, canonical.With(q.end.Local(e.agent).State, adopter, number.Name))) {
				s.Steps[i].Hint = fmt.Sprintf("%s not updated (still %s)", number.Name, kept)
				return
			}
			tries++
			if tries == maxTries {
				return
			}
		}
	}
}

// keptBelow returns the value of the field with the name of a number, if it is less than the number,
// and the agent has it from before the move with an index to the end.
func (w *walker) keptBelow(move int, number canonical.Field) (text string, ok bool) {
	isNested := strings.Contains(number.Name, ".") // canonical.With would also replace its neighbours
	if number.Kind != canonical.Number || number.Name == "" || isNested {
		return "", false
	}
	e := w.effects[move]
	valueIn := func(at stepper.State) string {
		text, _ := textOf(canonical.Brief(w.stepper.Present(at, e.agent)), number.Name)
		return text
	}
	before := valueIn(e.before)
	own, ownErr := strconv.Atoi(before)
	carried, carriedErr := strconv.Atoi(number.Text)
	if ownErr != nil || carriedErr != nil || own >= carried {
		return "", false
	}
	findsOther := func(later effect) bool { return later.agent == e.agent && valueIn(later.before) != before }
	return before, valueIn(w.end) == before && !slices.ContainsFunc(w.effects[move+1:], findsOther)
}

// adopterOf returns the state after a move in which a peer of an agent takes a number into the field of its name.
func (w *walker) adopterOf(s *story.Story, id model.ID, number canonical.Field) (state any, ok bool) {
	isNumber := func(f story.Field) bool { return f.Name == number.Name && f.Text == number.Text }
	for i, e := range w.effects {
		u, _ := s.Steps[i].Update(e.agent)
		if slices.ContainsFunc(u.Fields, isNumber) && w.sys.Node(e.agent).StateType() == w.sys.Node(id).StateType() {
			after := w.end
			if i+1 < len(w.effects) {
				after = w.effects[i+1].before
			}
			return w.stepper.Local(after, e.agent).State, true
		}
	}
	return nil, false
}
