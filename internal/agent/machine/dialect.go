package machine

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// BodySchema returns the description of the messages that a node with a version sends to its peers,
// as text and as they read it. Call it before the first step, which can add types. It returns an
// error if the peers would refuse the description.
func (m *Machine) BodySchema() (text []byte, parsed *canonical.Schema, err error) {
	text, err = json.Marshal(m.Body.MessageSchema())
	if err == nil {
		parsed, err = canonical.ParseSchema(text)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("no other version can read the messages of this system, because %w: simplify their types", err)
	}
	return text, parsed, nil
}

// Converted is a message body of another version, in the type of this one.
type Converted struct {
	Text    []byte   // its encoding
	Value   any      // as a handler gets it
	Skipped []string // the optional fields that had a value, and that this version lacks
}

// ConvertBody converts a message body of another version. It matches the fields by name. It skips
// optional fields that have no counterpart, and returns an error rather than lose or change any other
// value than zero. Nodes and the search of a rolling upgrade both call it.
func (m *Machine) ConvertBody(from *canonical.Schema, body []byte) (Converted, error) {
	value, skipped, err := m.Body.ConvertMessage(from, body)
	if loss, ok := errors.AsType[*canonical.LossError](err); ok && loss.IsOfUnknownType() {
		loss.Reason = "is unknown to it; if it has that type, list a value in System.Bodies or, if it is in a field, in System.Values"
	}
	if err != nil {
		return Converted{}, err
	}
	text, err := m.Body.Append([]byte{}, value)
	if err != nil {
		return Converted{}, err
	}
	value, err = m.Body.Decode(text)
	return Converted{Text: text, Value: value, Skipped: skipped}, err
}
