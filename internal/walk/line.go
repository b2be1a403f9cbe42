package walk

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/connection"
	"github.com/caulk-go/caulk/internal/agent/engine"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/show/story"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace"
)

// unrepeated describes a move by its step in a path.
func unrepeated(sys *model.System, from trace.Step) story.Step {
	kind, isKnown := engine.Named(model.MoveKinds(), from.Move)
	action := ""
	if !isKnown {
		kind, action = model.Act, from.Move
	}
	step := stepOfKind(sys, model.Move{Kind: kind, Action: action, From: from.From, To: from.To})
	step.What, step.Label, step.State = labelText(from), from.Text(), from.State
	return step
}

// stepOfKind returns the step of a move, without what depends on its message.
func stepOfKind(sys *model.System, m model.Move) story.Step {
	step := story.Step{Kind: m.Kind.String(), Action: m.Action, Agent: m.To, Who: participants(sys, m.From, m.To), Fault: m.Kind.Fault()}
	step.Breaks = m.Kind.Fate(sys.Network) >= engine.Ends
	step.Gone = step.Breaks && m.Kind.Handler() == ""
	return step
}

// labelText returns the label of a step without sender and receiver: Prepare n=1 for
// {Prepare;1->3;n=1}. If the label has only the kind of a message, the body follows.
func labelText(step trace.Step) string {
	if label, chosen, ok := strings.Cut(step.Label, "} chooses "); ok {
		step.Label = label + "}"
		return labelText(step) + ", chooses " + choiceText(chosen)
	}
	if action, chosen, ok := strings.Cut(step.Label, fmt.Sprintf(" %d chooses ", step.To)); ok && !strings.Contains(action, "{") {
		return action + ", chooses " + choiceText(chosen)
	}
	before, message, _ := strings.Cut(strings.TrimSuffix(step.Label, "}"), "{")
	switch parts := strings.SplitN(message, ";", 3); len(parts) {
	case 2:
		return before + withBody(parts[0], step.Body)
	case 3:
		return before + parts[0] + " " + parts[2]
	}
	return strings.TrimSuffix(step.Label, fmt.Sprintf(" %d", step.To))
}

// longestContent limits the body of a message in a step, in characters.
const longestContent = 60

// withBody returns the kind of a message with its formatted body, unless that says no more.
func withBody(kind, body string) string {
	_, fields, _ := strings.Cut(body, "{")
	switch {
	case body == "", fields == "}", body == strconv.Quote(kind):
		return kind
	case strings.HasPrefix(body, kind):
		return printable.Shorten(body, longestContent)
	}
	return kind + " " + printable.Shorten(body, longestContent)
}

// nameOf returns the name of an agent. It is short, because each step repeats it.
func nameOf(sys *model.System, id model.ID) string {
	const longest = 60
	return printable.Shorten(sys.NameOf(id), longest)
}

// Namer shows each model.ID by the name of its agent. An agent without a role has no other name than its number.
func Namer(sys *model.System) canonical.Namer {
	return func(v reflect.Value) (string, bool) {
		if v.Type() != reflect.TypeFor[model.ID]() {
			return "", false
		}
		id := model.ID(v.Int())
		if sys.Has(id) != nil || sys.Node(id).Role() == "" {
			return "", false
		}
		return printable.Line(nameOf(sys, id)), true
	}
}

func participants(sys *model.System, from, to model.ID) string {
	if from == to {
		return nameOf(sys, to)
	}
	return nameOf(sys, from) + " → " + nameOf(sys, to)
}

// StepOf returns who does what in a move, without its effects.
func (w Words) StepOf(m model.Move) story.Step {
	l := stepOfKind(w.sys, m)
	l.What = m.Does()
	switch {
	case m.Kind == model.Tick:
		l.Who = "time"
	case m.Kind.Global():
		l.Who, l.What = "network", cutText(w.sys, m)
	case connection.IsSignal(m.Body):
		l.Who, l.What = nameOf(w.sys, m.To), signalText(w.sys, m)
	case m.Kind.OfMessage():
		l.What = strings.TrimSpace(w.textOf(messageOf(m)) + " " + l.What)
	}
	if m.Choice != "" {
		l.What += ", chooses " + choiceText(m.Choice)
	}
	l.Who, l.What = printable.Line(l.Who), printable.Line(l.What)
	return l
}

// cutText describes a partition or its healing: "cut between server 1 and server 2".
func cutText(sys *model.System, m model.Move) string {
	cuts := sys.AllCuts()
	i := slices.IndexFunc(cuts, func(c model.Cut) bool { return c.String() == m.Action })
	if i < 0 {
		return m.Label()
	}
	if m.Kind == model.Heal {
		return "healed " + Sides(sys, cuts[i])
	}
	return "cut " + Sides(sys, cuts[i])
}

// Sides says where a cut is: "between server 1 and server 2".
func Sides(sys *model.System, c model.Cut) string {
	side := func(ids []model.ID) string {
		var names []string
		for _, id := range ids {
			names = append(names, nameOf(sys, id))
		}
		if len(names) == 1 {
			return names[0]
		}
		return "{" + strings.Join(names, ", ") + "}"
	}
	if c.OneWay {
		return "from " + side(c.From) + " to " + side(c.To)
	}
	return "between " + side(c.From) + " and " + side(c.To)
}

// describeUnchanged describes the effect of a move that changes no field that is shown. hidden
// reports whether it changes others.
func describeUnchanged(sys *model.System, m model.Move, sends []Sent, restarts []string, hidden bool) []string {
	var texts []string
	for _, s := range sends {
		if !slices.Contains(texts, s.Text) {
			texts = append(texts, s.Text)
		}
	}
	recoversSilently := m.Kind == model.Recover && len(sends) == 0
	hasMessage := m.Kind.OfMessage() && m.Kind != model.Notice
	switch {
	case m.Kind.Fault() || m.Kind.Global() || m.Kind == model.Miss || m.Kind == model.Reconnect || recoversSilently:
		return nil
	case len(sends) > 0 && hasMessage && sends[0].To == m.From:
		texts[0] = "answers " + texts[0]
	case len(sends) == 1:
		texts[0] = "sends " + texts[0] + " to " + nameOf(sys, sends[0].To)
	case len(sends) > 0:
		texts[0] = "sends " + texts[0]
	case len(restarts) > 0:
		for _, name := range restarts {
			texts = append(texts, restartText(name))
		}
	case hidden:
		return []string{"changes fields that are not shown"}
	case hasMessage:
		return []string{"is ignored"}
	default:
		return []string{"changes nothing"}
	}
	return texts
}
