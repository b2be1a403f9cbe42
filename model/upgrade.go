package model

import (
	"fmt"
	"reflect"
)

// Upgrader is an agent that declares how to read what its earlier versions have stored on a real
// network. Of the searches, only that of scenario.Rolling uses it.
//
// A node stores the names of the fields with the persistent state, and reads it by these names. So
// these changes need no declaration: to rename a type, to reorder fields, to add a field, which is
// then zero, to widen a number, and any change to a field that is not persistent. A node refuses its
// data, and leaves it unchanged, if a stored value other than zero would be lost.
type Upgrader interface {
	Upgrade() Upgrade
}

// Upgrade describes how an agent differs from its earlier versions.
type Upgrade struct {
	// Migrations are the changes of the persistent state, oldest first. Only append to this list:
	// a node stores its length, and at its next start applies those that were added since. It
	// refuses data that has had more migrations.
	Migrations []Migration

	// Compatible reports whether a node can continue with the data of a node that had another
	// identity. If it is nil, no node can.
	Compatible func(stored, now Identity) bool

	// Layouts describe earlier types of which only a fingerprint is stored: in traces, and in the
	// formats of nodes before caulk/record/v2. The error that refuses such data has the fingerprint.
	Layouts []Layout
}

// Migration is one change of the persistent state. If it has both fields, Rename comes first.
type Migration struct {
	// Rename gives fields their new names: {"Store.Done": "Responses"}. The name "_" discards a field.
	//
	// A key is the path to a field, in the names before this migration. It passes through pointers
	// and the elements of slices, arrays and maps; "Votes.[key].N" is a field of a map's keys. The
	// field is renamed in all values of its struct type. "(Put)" is the type Put inside interfaces,
	// whose name is stored, and "(Put).Key" one of its fields. Paths that the data lacks are ignored.
	Rename map[string]string

	// Convert is a pure function of type func(Old) (New, error). Old is a type with the persistent
	// fields before this migration, and New one with those after it. An error refuses the data.
	Convert any
}

// Identity says which node has stored a state.
type Identity struct {
	Algo   string
	Agent  ID
	Agents int // the size of the population
	Params map[string]int
}

// Layout describes an earlier type of states or of message bodies. caulk cannot verify it: if two
// fields of one type are in the wrong order, their values are swapped.
type Layout struct {
	// Fingerprint identifies the earlier type. Its first 16 digits are enough.
	Fingerprint string

	// Value is any value of a type with all fields of the earlier one, in the same order. If it is nil,
	// this is the present type. A stored state is read as this type, and then migrated.
	Value any

	// Types has such a value for each type inside interfaces that has changed, by its earlier name
	// without the package.
	Types map[string]any

	// Body converts a message body that was read with these types to a present one. It can be nil.
	Body func(old any) any
}

func (n *node) Upgrade() (Upgrade, error) { return upgradeOf(n.agent) }

// upgradeOf accepts a method Upgrade with another signature, unlike checkMethods: agents that are
// older than Upgrader can have one.
func upgradeOf(agent any) (Upgrade, error) {
	if u, ok := agent.(Upgrader); ok {
		return u.Upgrade(), nil
	}
	t := reflect.TypeOf(agent)
	if reflect.PointerTo(t).Implements(reflect.TypeFor[Upgrader]()) {
		return Upgrade{}, fmt.Errorf("the method Upgrade is for *%s alone: it would be ignored; declare it for %[1]s", typeName(t))
	}
	return Upgrade{}, nil
}
