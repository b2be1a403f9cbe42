package wire

import (
	"encoding/json"
	"fmt"

	"github.com/caulk-go/caulk/internal/values/canonical"
)

// Dialect says how a node with a version writes its messages. It is in each packet, so nodes
// negotiate nothing. A node without a version has the zero value.
type Dialect struct {
	Version int             `json:"agent_version,omitempty"`
	Schema  json.RawMessage `json:"message_schema,omitempty"`
}

// VersionError says why two nodes of one system take no messages from each other.
type VersionError string

func (e VersionError) Error() string { return string(e) }

const otherTypes = "it comes from a build in which the agents have other types: use the same build"

// Read returns the schema with which a node must convert the messages of another dialect, or nil if
// they need no conversion. The error is a VersionError.
func (d Dialect) Read(other Dialect, hasSameTypes bool) (*canonical.Schema, error) {
	areNumbered := d.Version != 0 && other.Version != 0
	distance := max(d.Version, other.Version) - min(d.Version, other.Version)
	switch {
	case other.Version < 0:
		return nil, VersionError("its version is negative")
	case areNumbered && distance > 1:
		return nil, VersionError(fmt.Sprintf("it is of version %d, and its receiver of version %d: "+
			"only neighbouring versions work together, so finish one upgrade before the next", other.Version, d.Version))
	case hasSameTypes:
		return nil, nil
	case !areNumbered:
		return nil, VersionError(otherTypes + ", or give both builds a Config.Version (--agent-version)")
	case distance == 0:
		return nil, VersionError(fmt.Sprintf("%s, or raise the Config.Version (--agent-version) of the newer one to %d", otherTypes, d.Version+1))
	}
	schema, err := canonical.ParseSchema(other.Schema)
	if err != nil {
		return nil, VersionError(err.Error())
	}
	return schema, nil
}
