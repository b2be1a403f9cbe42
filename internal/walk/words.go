package walk

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/caulk-go/caulk/internal/agent/version"
	"github.com/caulk-go/caulk/internal/printable"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/stepper"
	"github.com/caulk-go/caulk/trace"
)

// Words describes the messages and moves of a system.
//
// All kinds of messages often share one struct, of which each kind uses a few fields. The zeros in
// the other fields are left out. A zero is shown if it can be a value: another message of its kind
// has something else there, or the message is an answer to a client.
type Words struct {
	sys   *model.System
	namer canonical.Namer
	used  map[fieldOfKind]bool // they are not zero in some message
}

type fieldOfKind struct{ kind, field string }

// WordsOf returns the words for a system of which no message is known yet.
func WordsOf(sys *model.System) Words { return Words{sys, Namer(sys), map[fieldOfKind]bool{}} }

// wordsOfPath returns words that know all messages of a replay.
func wordsOfPath(sys *model.System, o trace.Outcome) Words {
	w, envelopes := WordsOf(sys), o.Start.Envelopes()
	for _, choice := range o.Made {
		envelopes = append(envelopes, choice.Sent...)
	}
	for i := range envelopes {
		w.learn(o.Stepper.Messages(envelopes[i : i+1])[0].Body)
	}
	return w
}

func (w Words) learn(body any) {
	kind := kindOf(body)
	for _, f := range w.namer.Brief(body) {
		if !isZero(f) {
			w.used[fieldOfKind{kind, f.Name}] = true
		}
	}
}

// isZero is false for a constant with a name, which says something even if it is 0.
func isZero(f canonical.Field) bool {
	return slices.Contains([]string{"0", `""`, "false", "[]", "{}"}, f.Text)
}

func kindOf(body any) string {
	defer func() { _ = recover() }() // Kind is user code
	return model.MessageKind(version.Own(body))
}

// isAnswer reports whether a message is for an agent that is called a client, or a server says so.
func (w Words) isAnswer(m model.Message[any]) bool {
	if w.sys.Has(m.To) == nil && strings.Contains(strings.ToLower(RoleOf(w.sys.Node(m.To))), "client") {
		return true
	}
	server := slices.IndexFunc(w.sys.Agents, model.Node.Serves)
	if server < 0 {
		return false
	}
	defer func() { _ = recover() }() // Answer is user code
	_, isAnswer := w.sys.Agents[server].Answer(m.Body)
	return isAnswer
}

// textOf returns the kind and detail of a message. If it has no Detail method, its fields are added,
// except one that repeats the kind; names do not repeat it either. A body without fields, such as a
// string, is shown with its content.
func (w Words) textOf(m model.Message[any]) (text string) {
	body := version.Own(m.Body)
	defer func() { // Kind and Detail are user code, and can panic
		if recover() != nil {
			text = canonical.Format(body)
		}
	}()
	text = model.MessageLabel(body)
	kind := model.MessageKind(body)
	if _, detailed := body.(model.Detailer); detailed || text != kind {
		return text
	}
	fields := w.namer.Brief(body)
	if len(fields) == 1 && fields[0].Name == "" {
		return contentText(kind, body, w.namer)
	}
	const few = 3
	showsAll := len(fields) <= few || w.isAnswer(m)
	for _, f := range fields {
		repeatsKind := f.Text == kind || f.Text == strconv.Quote(kind)
		matters := showsAll || !isZero(f) || w.used[fieldOfKind{kind, f.Name}]
		if f.Name != "" && matters && !repeatsKind {
			text += " " + strings.TrimPrefix(f.Name, kind+".") + " " + f.Text
		}
	}
	return text
}

// skipped returns the clause about the optional fields that the receiver of a move skips in a state,
// or "". The message of a stand-in has the version of its receiver.
func (w *walker) skipped(m model.Move, at stepper.State) string {
	isHandled := m.Kind.Handler() != "" && w.sys.Has(m.To) == nil
	if !isHandled {
		return ""
	}
	receiver, hasVersions := w.sys.Node(m.To).Versions().(version.Agent)
	if !hasVersions {
		return ""
	}
	if w.sys.Has(m.From) == nil && w.sys.Node(m.From).Versions().(version.Agent).IsStandIn() {
		return ""
	}
	fields := receiver.Skips(w.stepper.Local(at, m.To).State, m.Body)
	if fields == nil {
		return ""
	}
	return ", skips " + printable.Enumerate(fields, "and")
}

// contentText returns the text of a body that is no struct. It leaves out the names of predeclared types,
// and content that the kind repeats.
func contentText(kind string, body any, namer canonical.Namer) string {
	v := reflect.ValueOf(body)
	if !v.IsValid() {
		return kind
	}
	if _, named := body.(model.Kinder); named && v.Kind() != reflect.String && v.Kind() != reflect.Slice {
		return kind // a constant with a name
	}
	content := namer.BriefText(body)
	switch {
	case v.Kind() == reflect.String:
		content = strconv.Quote(v.String())
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		content = strconv.Quote(string(v.Bytes()))
	}
	if content == strconv.Quote(kind) {
		return kind
	}
	if runes := []rune(content); len(runes) > longestContent {
		content = string(runes[:longestContent-1]) + "…"
	}
	if v.Type().PkgPath() == "" || strings.HasPrefix(content, kind) {
		return content
	}
	return kind + " " + content
}
