package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/caulk-go/caulk/explorer/internal/global"
	"github.com/caulk-go/caulk/explorer/internal/search"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// A path that a user has kept comes from an earlier version of the code. Messages can have gained a field since, and
// any name can have changed. So a move can play a step if it has the same kind, sender and receiver. Among such moves,
// the one whose text is most like that of the step comes first.

// ScriptOfKept returns the script of such a path. Only Vary can play it.
func ScriptOfKept(sys *model.System, p trace.Path) Script {
	script := Script{roles: rolesOf(sys), property: p.Property, keptNames: map[string]bool{}}
	for _, step := range p.Steps {
		// A list of labels names no agents.
		if sys.Has(step.From) != nil || sys.Has(step.To) != nil {
			continue
		}
		c := cue{like: likenessOfStep(step), terms: termsOf(step.Label, step.Body)}
		script.cues = append(script.cues, c)
		script.keptNames[c.like.name] = true
	}
	return script
}

// likenessOfStep is likenessOf for a step. It does not know the names of interrupted actions.
func likenessOfStep(step trace.Step) likeness {
	l := likeness{kind: model.Act, agent: step.To}
	isAction := strings.HasPrefix(step.Label, fmt.Sprint(step.Move, " ", step.To)) // an action can have the name of a kind
	if i := slices.IndexFunc(model.MoveKinds(), func(k model.MoveKind) bool { return k.String() == step.Move }); i >= 0 && !isAction {
		l.kind = model.MoveKinds()[i]
	}
	switch {
	case l.kind.OfMessage():
		_, message, _ := strings.Cut(step.Label, "{")
		message, _, _ = strings.Cut(message, ";")
		l.from = step.From
		l.name, _, _ = strings.Cut(message, " ")
	case l.kind.Global():
		l.agent = 0
	case l.kind == model.Act:
		l.name = strings.Map(keepLetter, step.Move)
	}
	return l
}

// terms contains the words and numbers of a text, and each pair of adjacent ones, sorted. A pair tells which field has
// a value, and the value alone still counts if its field is renamed.
type terms []string

func termsOf(label, body string) terms {
	words := strings.FieldsFunc(label+" "+body, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	all := slices.Clone(words)
	for i := 1; i < len(words); i++ {
		all = append(all, words[i-1]+" "+words[i])
	}
	slices.Sort(all)
	return all
}

// distanceTo returns the number of the terms that only one of two texts has.
func (t terms) distanceTo(other terms) (distance int) {
	for len(t) > 0 && len(other) > 0 {
		order := cmp.Compare(t[0], other[0])
		if order <= 0 {
			t = t[1:]
		}
		if order >= 0 {
			other = other[1:]
		}
		if order != 0 {
			distance++
		}
	}
	return distance + len(t) + len(other)
}

// moveText identifies the text of a move.
type moveText struct {
	kind           model.MoveKind
	agent, message int
	action, choice string
}

// distanceToKept returns how far a move with some likeness is from a cue of a kept path, if it can play that.
func (v *varier) distanceToKept(m global.Move, like likeness, c cue) (distance int, isSimilar bool) {
	const ofOtherName = 1 << 20 // more than any text
	hasSameSender := like.from == c.like.from || like.from == 0
	if like.kind != c.like.kind || like.agent != c.like.agent || !hasSameSender {
		return 0, false
	}
	if like.name != c.like.name {
		if v.script.keptNames[like.name] { // it is the name of something else, and not a new one
			return 0, false
		}
		distance = ofOtherName
	}
	key := moveText{m.Kind, m.Agent, m.Message, m.Action, m.Choice}
	if v.terms[key] == nil {
		v.terms[key] = termsOf(v.Sys.ModelMove(m).Label(), cueOf(v.Sys, m).body)
	}
	v.Charge(search.Number, len(c.terms)+len(v.terms[key]))
	return distance + c.terms.distanceTo(v.terms[key]), true
}
