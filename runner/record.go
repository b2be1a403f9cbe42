package runner

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/call"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/wire"
	"github.com/caulk-go/caulk/trace/tracelog"
)

// A record consists of the SHA-256 of the rest; the header, as JSON after its length; the
// incarnation; the incarnation and seq of the last durable step; and the persistent state.
const (
	namedRecordFormat = "caulk/record/v3" // the header has the name of a cluster
	recordFormat      = "caulk/record/v2"
	secondFormat      = "caulk/record/v1" // the header has no description
	firstFormat       = "caulk/node/v1"   // and is stored apart: see joinFirstRecord
)

// header says whose record it is, and how to read the state.
type header struct {
	wire.Identity
	machine.Description
	Roster []byte `json:"caulk/roster/v1,omitempty"` // see rosterFormat
}

// record is the content of a Storage.
type record struct {
	incarnation int            // of the current or last run
	durable     tracelog.Point // the last step in the record
	kept        []byte         // the persistent state; nil if the agent had none
}

// encode returns the record with an encoded header.
func (r record) encode(header []byte) []byte {
	return wire.WithChecksum(header, wire.AppendNumbers(nil, r.incarnation, r.durable.Incarnation, r.durable.Seq), r.kept)
}

func decodeRecord(text []byte) (h header, r record, err error) {
	rest, err := wire.CutChecksum(text)
	if err != nil {
		return h, r, err
	}
	d := wire.Decoder{Rest: rest}
	if json.Unmarshal(d.Bytes(), &h) != nil {
		return h, r, errors.New("it has no header")
	}
	r = record{incarnation: d.Int(), durable: tracelog.Point{Incarnation: d.Int(), Seq: d.Int()}}
	if d.HasFailed {
		return h, r, errors.New("it is truncated")
	}
	r.kept = append(r.kept, d.Rest...)
	return h, r, nil
}

// joinFirstRecord makes a record of the two values in a file of firstFormat. It returns nil if the node
// ended before its first step was durable.
func joinFirstRecord(owner, text []byte) ([]byte, error) {
	var first struct {
		wire.Identity
		Schema string `json:"schema"`
		States string `json:"states"`
	}
	if json.Unmarshal(owner, &first) != nil || first.Schema != firstFormat {
		return nil, errors.New("it has no header")
	}
	if text == nil {
		return nil, nil
	}
	rest, err := wire.CutChecksum(text)
	if err != nil {
		return nil, err
	}
	first.Format = firstFormat
	first.Types = first.States
	return wire.WithChecksum(wire.LengthAndJSON(first.Identity), rest), nil
}

// readRecord returns a stored record as this version of the agent needs it. It writes nothing: the
// next Save replaces the record as a whole, which makes a migration atomic.
func (n *Node) readRecord(name string, text []byte) (record, error) {
	h, r, err := decodeRecord(text)
	if err != nil {
		return r, damaged(name, err)
	}
	if n.bolt != nil {
		h.Roster = n.bolt.roster
	}
	if h.Roster != nil {
		if err := n.roster.load(h.Roster); err != nil {
			return r, damaged(name, err)
		}
	}
	outdated := h.Format == secondFormat || h.Format == firstFormat
	if !outdated && h.Format != recordFormat && h.Format != namedRecordFormat {
		return r, fmt.Errorf("%s has the format %q, and this caulk reads up to %s: use a later one", name, nodelog.Shorten(h.Format, wire.MaxQuoted), namedRecordFormat)
	}
	if err := checkOwner(n, h.Identity); err != nil {
		return r, fmt.Errorf("%s does not belong to this node: %w", name, err)
	}
	if h.Cluster != n.c.Cluster {
		n.log.Printf("%s was of %s, and becomes that of %s", name, wire.DescribeCluster(h.Cluster), wire.DescribeCluster(n.c.Cluster))
	}
	r.durable.Agent = n.c.Self
	if r.kept == nil {
		if n.node.StateType().Size() == 0 {
			r.kept = []byte{} // the state is empty, and not missing
		}
		return r, nil
	}
	r.kept, err = n.machine.Migrate(n.c.Self, r.kept, h.Types, h.Description)
	now := n.identity()
	changed := h.Types != now.Types || h.Migrations != n.machine.Migrations(n.c.Self) || now.SameNode(h.Identity) != nil
	if err == nil && (changed || !n.node.Persists()) {
		err = tryRestart(n, r)
	}
	if err != nil {
		return r, fmt.Errorf("%s cannot be read by this version of the agent, and was not changed: %w", name, err)
	}
	if changed || outdated {
		n.log.Printf("migrating %s, which another version has written", name)
	}
	return r, nil
}

// checkOwner returns an error unless the node may use the record of a node with an identity.
func checkOwner(n *Node, stored wire.Identity) error {
	if err := checkCluster(&n.c, stored.Cluster); err != nil {
		return err
	}
	now := n.identity()
	difference := now.SameNode(stored)
	if difference == nil {
		return nil
	}
	compatible, err := n.machine.Compatible(stored.Public(), now.Public())
	if err != nil || compatible {
		return err
	}
	return fmt.Errorf("%w: use the node's own data, or declare this Compatible in the agent's method Upgrade", difference)
}

// tryRestart returns an error if the agent cannot restart with a migrated state, or would lose a part of it.
// The earlier version can still use the record then.
func tryRestart(n *Node, r record) error {
	if !n.node.Persists() {
		return errors.New("it has a persistent state, but the agent has no method Persist: add one, or start with an empty folder")
	}
	at := tracelog.Point{Agent: n.c.Self, Incarnation: max(n.c.Incarnation, r.incarnation+1)}
	o, err := n.machine.Execute(&tracelog.Step{Point: at, Move: tracelog.Restart}, r.kept)
	if panicked, ok := errors.AsType[*call.PanicError](err); ok {
		return errors.New(panicked.Line())
	}
	if o.Halted {
		return errors.New("the agent halts when it restarts with this state")
	}
	if err != nil {
		return err
	}
	return n.machine.CheckPersisted(n.c.Self, r.kept, o.After)
}

// identity returns the identity in the records of this node.
func (n *Node) identity() wire.Identity {
	i := wire.PacketIdentity(n.machine, n.c.Cluster, n.c.Self)
	i.Format, i.Types = recordFormat, n.machine.StateTypes[n.c.Self-1]
	if n.c.Cluster != "" {
		i.Format = namedRecordFormat
	}
	return i
}
