package walk

import (
	"reflect"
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
type Words struct {
	sys   *model.System
	namer canonical.Namer
	usage usage // nil if it is unknown

	// senderState returns the state in which an agent has sent its messages. It can be nil.
	senderState func(model.ID) any
}

// WordsOf returns words that know no path, and so show all fields of a message.
func WordsOf(sys *model.System) Words { return Words{sys: sys, namer: Namer(sys)} }

// WordsOfPath returns words that leave out the fields which a kind of message does not use. They use
// the stepper of the replay.
func WordsOfPath(sys *model.System, o trace.Outcome) Words {
	w := WordsOf(sys)
	w.usage = usageOf(o)
	return w
}

// wordsAfter returns the words for the messages that a step has sent.
func (w *walker) wordsAfter(step int) Words {
	at := w.end
	if step < len(w.effects) {
		at = w.effects[step].before
	}
	words := w.Words
	words.senderState = func(id model.ID) any { return w.stepper.Local(at, id).State }
	return words
}

// bodyOf returns the body of a message in the type of its sender. In a rolling upgrade, the network
// can have it in the newer type, with fields that the sender does not know.
func (w Words) bodyOf(m model.Message[any]) any {
	body := m.Body
	if w.senderState != nil && w.sys.Has(m.From) == nil {
		if sender, hasVersions := w.sys.Node(m.From).Versions().(version.Agent); hasVersions {
			body = sender.AsSent(w.senderState(m.From), body)
		}
	}
	return version.Own(body)
}

func kindOf(body any) string {
	defer func() { _ = recover() }() // Kind is user code
	return model.MessageKind(version.Own(body))
}

// textOf returns the kind and detail of a message. If it has no Detail method, its fields are added
// with commas, except one that repeats the kind; names do not repeat it either. A body without
// fields, such as a string, is shown with its content.
func (w Words) textOf(m model.Message[any]) (text string) {
	body := version.Own(m.Body)
	defer func() { // Kind and Detail are user code, and can panic
		if recover() != nil {
			text = canonical.Format(body)
		}
	}()
	body = w.bodyOf(m)
	text = model.MessageLabel(body)
	kind := model.MessageKind(body)
	if _, detailed := body.(model.Detailer); detailed || text != kind {
		return text
	}
	fields := w.namer.Brief(body)
	if len(fields) == 1 && fields[0].Name == "" {
		return contentText(kind, body, w.namer)
	}
	separator := " "
	for _, f := range w.usage.shown(body, kind, fields) {
		repeatsKind := f.Text == kind || f.Text == strconv.Quote(kind)
		isEmptyPayload := f.Name == kind && f.Text == "{}"
		if f.Name != "" && !repeatsKind && !isEmptyPayload {
			text += separator + strings.TrimPrefix(f.Name, kind+".") + " " + f.Text
			separator = ", "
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
