package machine

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Traces, and the earlier formats of nodes, identify a type only by its fingerprint. That is known
// if it belongs to the present type, in this release or the first, or if a model.Layout declares it.

// shortFingerprint is the number of digits that users see and declare.
const shortFingerprint = 16

// Translation relates the encodings in a trace to the present ones.
type Translation struct {
	// State and Body return the present encoding of a recorded one.
	State, Body Recode

	recorded    Recode // the inverse of State
	fingerprint string
}

// Recode changes the encoding of a value.
type Recode func([]byte) ([]byte, error)

func unchanged(b []byte) ([]byte, error) { return b, nil }

func recode(from, to *canonical.Codec) Recode {
	return func(b []byte) ([]byte, error) {
		v, err := from.Decode(b)
		if err != nil {
			return nil, err
		}
		return to.Append([]byte{}, v)
	}
}

// Matches reports whether a digest in the trace is that of a state in the present encoding.
func (t *Translation) Matches(digest string, state []byte) bool {
	recorded, err := t.recorded(state)
	return err == nil && tracelog.Digest(t.fingerprint, recorded) == digest
}

// Translate returns the translation for the trace with a head. A trace has only digests of states,
// so it returns a one-line error if these have changed in more than their names.
func (m *Machine) Translate(h *tracelog.Head) (*Translation, error) {
	const refusal = "its %s have other types than in this build (fingerprint %.*q): use the build that wrote it"
	id := h.Agent
	migrations := m.upgrades[id-1].Migrations
	converts := func(migration model.Migration) bool { return migration.Convert != nil }
	if h.Migrations < 0 || h.Migrations > len(migrations) || slices.ContainsFunc(migrations[h.Migrations:], converts) {
		return nil, fmt.Errorf("it is of another version of agent %d: use the build that wrote it", id)
	}
	t := &Translation{State: unchanged, Body: unchanged, recorded: unchanged, fingerprint: h.States}
	if h.States != m.StateTypes[id-1] {
		present := m.States[id-1]
		first := firstCodec(m.states, present, h.States)
		declared, err := m.declared(m.states, present, h.States)
		switch {
		case err != nil:
			return nil, err
		case first != nil:
			t.State, t.recorded = recode(first, present), recode(present, first)
		case declared == nil || !declared.schema.SameEncoding(present.Schema()):
			return nil, fmt.Errorf(refusal, "states", shortFingerprint, h.States)
		}
	}
	if h.Messages != m.Messages {
		first := firstCodec(m.bodies, m.Body, h.Messages)
		declared, err := m.declared(m.bodies, m.Body, h.Messages)
		switch {
		case err != nil:
			return nil, err
		case first != nil:
			t.Body = recode(first, m.Body)
		case declared == nil:
			return nil, fmt.Errorf(refusal, "messages", shortFingerprint, h.Messages)
		default:
			t.Body = func(b []byte) ([]byte, error) { return m.presentBody(id, declared, b) }
		}
	}
	return t, nil
}

// presentBody returns the present encoding of a message body with an earlier layout.
func (m *Machine) presentBody(id model.ID, l *layout, b []byte) ([]byte, error) {
	v, err := l.codec.Convert(l.schema, b)
	if err != nil {
		return nil, err
	}
	return guard(id, "Layout.Body", func() ([]byte, error) {
		if l.body != nil {
			v = l.body(v)
		}
		return m.Body.Append(nil, v)
	})
}

// identify finds the schema of a state that was stored without one.
func (m *Machine) identify(id model.ID, state []byte, fingerprint string) (encoded, error) {
	present := m.States[id-1]
	if fingerprint == m.StateTypes[id-1] {
		_, err := present.Decode(state) // unlike Convert, it takes no unknown type for one of another package
		return encoded{present.Schema(), state}, err
	}
	if first := firstCodec(m.states, present, fingerprint); first != nil {
		state, err := recode(first, present)(state)
		return encoded{present.Schema(), state}, err
	}
	declared, err := m.declared(m.states, present, fingerprint)
	if err != nil {
		return encoded{}, err
	}
	if declared == nil {
		return encoded{}, fmt.Errorf("the agent's types have changed, and an earlier caulk has stored the state without the names of its fields: "+
			"start the unchanged agent once with this caulk, or declare a model.Layout for the fingerprint %.*q", shortFingerprint, fingerprint)
	}
	return encoded{declared.schema, state}, nil
}

// firstCodec returns the codec that the first release had for a present type, if it has this
// fingerprint; otherwise nil.
func firstCodec(known *canonical.Types, present *canonical.Codec, want string) *canonical.Codec {
	ts := canonical.NewFirstTypes()
	codec, err := codecWith(ts, present.Type(), known.Dynamic())
	if err != nil {
		return nil
	}
	got, err := fingerprint(ts, present.Type())
	if err != nil || got != want {
		return nil
	}
	return codec
}

func codecWith(ts *canonical.Types, t reflect.Type, dynamic []reflect.Type) (*canonical.Codec, error) {
	for _, d := range dynamic {
		if err := ts.Register(d); err != nil {
			return nil, err
		}
	}
	return ts.Codec(t)
}

// layout is a compiled model.Layout.
type layout struct {
	codec  *canonical.Codec
	schema *canonical.Schema
	body   func(any) any
}

// declared returns the layout that any agent declares for a fingerprint, or nil.
func (m *Machine) declared(known *canonical.Types, present *canonical.Codec, fingerprint string) (*layout, error) {
	for _, u := range m.upgrades {
		for _, l := range u.Layouts {
			if strings.HasPrefix(fingerprint, l.Fingerprint) {
				return compile(l, present.Type(), known.Dynamic())
			}
		}
	}
	return nil, nil
}

func compile(l model.Layout, root reflect.Type, dynamic []reflect.Type) (*layout, error) {
	switch {
	case l.Value != nil:
		root = reflect.TypeOf(l.Value)
	case root.Kind() == reflect.Interface:
		root = reflect.TypeFor[any]() // earlier types need not have the methods
	}
	names := slices.Sorted(maps.Keys(l.Types))
	for _, name := range names {
		dynamic = append(dynamic, reflect.TypeOf(l.Types[name]))
	}
	codec, err := codecWith(canonical.NewTypes(), root, dynamic)
	if err != nil {
		return nil, fmt.Errorf("the layout for the fingerprint %s: %w", l.Fingerprint, err)
	}
	schema := codec.Schema()
	for _, name := range names {
		schema.Alias(name, reflect.TypeOf(l.Types[name]))
	}
	return &layout{codec, schema, l.Body}, nil
}
