package story

import (
	"cmp"
	"maps"
	"strings"

	"github.com/caulk-go/caulk/service/internal/fake"
	"github.com/caulk-go/caulk/service/internal/rules"
)

// A command can take several effects, such as a write and its commit. A reader must not take them for several commands. So
// they are one step if nothing comes between them, and otherwise the later ones only refer to the command.

// request is an open call, or with the process -1 a stray.
type request struct {
	openCall
	stray int // its number
}

// lastEffect is how far a command has been told.
type lastEffect struct {
	step int
	call string // its text there
}

// effectText returns the text of the next step, in which a request has had an effect. It removes a step that this replaces.
func (t *Teller) effectText(r request, e fake.Effect) string {
	text := short(r.call.Text, longestCall)
	last := len(t.Story.Steps) - 1
	switch before, goesOn := t.unfinished[r]; {
	case !goesOn:
	case before.step == last && t.Story.Steps[last].Logs == nil:
		text = before.call
		t.Story.Steps = t.Story.Steps[:last]
	default:
		text = "goes on with " + beginning(text)
	}
	delete(t.unfinished, r)
	if e.Answer == nil {
		t.unfinished[r] = lastEffect{len(t.Story.Steps), text}
	}

	text = t.connections[r.call.Session] + text
	switch {
	case e.Answer != nil:
		return text + ": " + short(e.Answer.String(), longestAnswer)
	case t.State.Failure == nil:
		return text + ": " + cmp.Or(e.Note, "not finished yet")
	}
	return text // its function has panicked
}

// beginning returns the first words of a text.
func beginning(text string) string {
	const most = 3
	words := strings.SplitN(text, " ", most+1)
	if len(words) <= most {
		return text
	}
	return strings.Join(words[:most], " ") + " " + ellipsis
}

// forgetAbandoned forgets the commands that have lost their caller, because an equal one can follow.
func (t *Teller) forgetAbandoned() {
	maps.DeleteFunc(t.unfinished, func(r request, _ lastEffect) bool {
		return r.process >= 0 && t.State.Processes[r.process].Open(r.call).Call == nil
	})
}

// mayContinue reports whether the next move can be a further effect of a command.
func (t *Teller) mayContinue() bool {
	kind := t.moves[t.made].Kind
	return len(t.unfinished) > 0 && (kind == rules.Effect || kind == rules.Land)
}
