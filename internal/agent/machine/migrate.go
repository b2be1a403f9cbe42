package machine

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/internal/values/canonical"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// Description is what a node stores with a state, so that later versions of the agent can read it.
type Description struct {
	Migrations int               `json:"migrations,omitempty"` // the number that the state has had
	Schema     *canonical.Schema `json:"schema,omitempty"`     // nil in formats that have only a fingerprint
}

// Describe describes all states of an agent that have been encoded so far. The result changes
// only with KnownTypes.
func (m *Machine) Describe(id model.ID) Description {
	return Description{m.Migrations(id), m.States[id-1].Schema()}
}

// KnownTypes returns the number of types in the interfaces of states. It grows if a step yields a
// type that New has not found.
func (m *Machine) KnownTypes() int { return len(m.states.Dynamic()) }

// Migrations returns the number of an agent's migrations.
func (m *Machine) Migrations(id model.ID) int { return len(m.upgrades[id-1].Migrations) }

// Migrate returns the present encoding of a persistent state that any version of the agent has
// stored. It can modify d.Schema. The error is one line, with the cure.
func (m *Machine) Migrate(id model.ID, state []byte, fingerprint string, d Description) (_ []byte, err error) {
	migrations := m.upgrades[id-1].Migrations
	if d.Migrations < 0 || d.Migrations > len(migrations) {
		return nil, fmt.Errorf("it has had migration %d, which this build lacks: use the later version of the agent", d.Migrations)
	}
	e := encoded{d.Schema, state}
	if e.schema == nil {
		e, err = m.identify(id, state, fingerprint)
	} else {
		err = e.schema.Check()
	}
	if err != nil {
		return nil, err
	}
	for i := d.Migrations; i < len(migrations); i++ {
		e, err = m.apply(id, migrations[i], e)
		if err != nil {
			return nil, fmt.Errorf("migration %d: %w", i+1, err)
		}
	}
	v, err := m.States[id-1].Convert(e.schema, e.bytes)
	if err != nil {
		return nil, withCure(err)
	}
	return m.States[id-1].Append([]byte{}, v)
}

// TryRestart returns an error if the agent cannot restart with a migrated state, or would lose a
// part of it. The version that has stored the state can still use it then.
func (m *Machine) TryRestart(at tracelog.Point, migrated []byte) error {
	if !m.Sys.Node(at.Agent).Persists() {
		return errors.New("it has a persistent state, but the agent has no method Persist: add one, or start with an empty folder")
	}
	o, err := m.Execute(&tracelog.Step{Point: at, Move: tracelog.Restart}, migrated)
	if o.Halted {
		return errors.New("the agent halts when it restarts with this state")
	}
	if err != nil {
		return inOneLine(err)
	}
	return m.checkPersisted(at.Agent, migrated, o.After)
}

// UnpersistedError says that the next write would lose a field of a stored state.
type UnpersistedError struct{ Field string }

func (e UnpersistedError) Error() string {
	return fmt.Sprintf(`the field %s has a value, but Persist does not keep it: persist it, or add a model.Migration that renames it to "_"`, e.Field)
}

// checkPersisted returns an error if a field of a migrated state has a value, also after the restart, that the
// next write would lose.
func (m *Machine) checkPersisted(id model.ID, migrated, restarted []byte) error {
	before, errBefore := m.unpersisted(id, migrated)
	after, errAfter := m.unpersisted(id, restarted)
	if err := cmp.Or(errBefore, errAfter); err != nil {
		return inOneLine(err)
	}
	for _, name := range before {
		if slices.Contains(after, name) {
			return UnpersistedError{name}
		}
	}
	return nil
}

// unpersisted returns the paths of the fields that have a value in a state, and are zero after Persist.
func (m *Machine) unpersisted(id model.ID, state []byte) ([]string, error) {
	kept, err := m.Kept(id, state)
	if err != nil {
		return nil, err
	}
	return m.States[id-1].Cleared(state, kept)
}

// encoded is a value of any type.
type encoded struct {
	schema *canonical.Schema
	bytes  []byte
}

// apply applies one migration.
func (m *Machine) apply(id model.ID, migration model.Migration, e encoded) (encoded, error) {
	err := e.schema.Rename(migration.Rename)
	if err != nil || migration.Convert == nil {
		return e, err
	}
	convert := reflect.ValueOf(migration.Convert)
	from, errFrom := m.states.Codec(convert.Type().In(0))
	to, errTo := m.states.Codec(convert.Type().Out(0))
	if err := cmp.Or(errFrom, errTo); err != nil {
		return e, err
	}
	old, err := from.Convert(e.schema, e.bytes)
	if err != nil {
		return e, err
	}
	// Like a handler, the function gets a decoded value, whose maps are not nil.
	text, err := from.Append(nil, old)
	if err != nil {
		return e, err
	}
	argument := reflect.Zero(from.Type())
	if old != nil {
		argument = reflect.ValueOf(from.With(m.ids).MustDecode(string(text)))
	}
	text, err = guard(id, "Convert", func() ([]byte, error) {
		results := convert.Call([]reflect.Value{argument})
		if err, failed := results[1].Interface().(error); failed {
			return nil, err
		}
		return to.Append(nil, results[0].Interface())
	})
	return encoded{to.Schema(), text}, err
}

// withCure adds the migration that is missing to an error.
func withCure(err error) error {
	loss, ok := errors.AsType[*canonical.LossError](err)
	switch {
	case !ok:
		return err
	case loss.Missing:
		return fmt.Errorf("%w: in the agent's method Upgrade, add a model.Migration that renames %q, or converts the state", err, loss.Path)
	}
	return fmt.Errorf("%w: in the agent's method Upgrade, add a model.Migration that converts the state", err)
}

// upgradeOf returns what an agent declares. It finds mistakes before any data needs a migration.
func upgradeOf(sys *model.System, id model.ID) (model.Upgrade, error) {
	u, err := guard(id, "Upgrade", func() (model.Upgrade, error) { return sys.Node(id).Upgrade() })
	if err != nil {
		return u, err
	}
	for i, migration := range u.Migrations {
		if t := reflect.TypeOf(migration.Convert); t != nil && !isConversion(t) {
			return u, fmt.Errorf("migration %d of agent %d: Convert must be a func(Old) (New, error), not %s", i+1, id, t)
		}
	}
	for i, layout := range u.Layouts {
		if len(layout.Fingerprint) < shortFingerprint {
			return u, fmt.Errorf("layout %d of agent %d: its fingerprint needs at least %d digits", i+1, id, shortFingerprint)
		}
	}
	return u, nil
}

func isConversion(t reflect.Type) bool {
	return t.Kind() == reflect.Func && t.NumIn() == 1 && !t.IsVariadic() && t.NumOut() == 2 && t.Out(1) == reflect.TypeFor[error]()
}

// guard calls a function of an Upgrade, and returns a panic as an error of one line. The time limit
// is generous, because a conversion handles all data of a node at once.
func guard[T any](id model.ID, what string, f func() (T, error)) (T, error) {
	result, err := call.Guard(call.Site{Agent: id, What: what}, 60*Limit, f)
	return result, inOneLine(err)
}

func inOneLine(err error) error {
	if panicked, ok := errors.AsType[*call.PanicError](err); ok {
		return errors.New(panicked.Line())
	}
	return err
}
