// Package store keeps the persistent state of a node, in a bbolt file or in a Storage of the user,
// and migrates what other versions have stored.
package store

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/caulk-go/caulk/internal/agent/machine"
	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/nodelog"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Store contains the record of one node. Set its fields, and then call Open. It is not safe for
// concurrent use.
type Store struct {
	Machine *machine.Machine
	Members int // see wire.PacketIdentity
	Log     *nodelog.Log

	// These are as in runner.Config. After Open, Storage is nil only if nothing is stored.
	Self                   model.ID
	Cluster, FormerCluster string
	Incarnation            int
	Storage                interface {
		Load() ([]byte, error)
		Save(record []byte) error
	}

	// Each write also stores the roster, atomically.
	EncodeRoster func() []byte
	LoadRoster   func([]byte) error

	node        model.Node
	bolt        *boltFile // nil if there is another storage
	header      []byte    // of the records, encoded
	headerTypes int       // the machine's KnownTypes that the header describes
}

// rosterFormat names a stored roster: it is a key in the file of the default storage, and otherwise
// a field in the header of a record.
const rosterFormat = "caulk/roster/v1"

// Open reads the record. Without a Storage, it uses a file in a folder, unless that is "".
func (s *Store) Open(folder, file string) (r Record, found bool, err error) {
	s.node = s.Machine.Sys.Node(s.Self)
	name := "the record in the storage"
	switch {
	case s.Storage != nil:
	case folder != "":
		if err := makeFolder(folder, syncFolder); err != nil {
			return r, false, fmt.Errorf("cannot use the folder %s: %w", folder, wholefile.Bare(err))
		}
		name = filepath.Join(folder, file)
		s.bolt = &boltFile{name: name, newRoster: s.EncodeRoster}
		s.Storage = s.bolt
	case s.node.Persists():
		return r, false, fmt.Errorf("agent %d has persistent state: set Data to a folder, or set Storage", s.Self)
	default:
		return r, false, nil
	}
	text, err := s.Storage.Load()
	if err != nil || text == nil {
		return r, false, err
	}
	r, err = s.readRecord(name, text)
	return r, true, err
}

// File returns the open file of the default storage, or nil.
func (s *Store) File() *os.File {
	if s.bolt == nil {
		return nil
	}
	return s.bolt.file
}

func damaged(name string, why error) error {
	return fmt.Errorf("%s is damaged, or was not written by caulk (%w): it was not changed", name, wholefile.Bare(why))
}

// Save replaces the record, if there is a storage.
func (s *Store) Save(r Record) error {
	if s.Storage == nil {
		return nil
	}
	s.refreshHeader()
	if s.bolt != nil {
		return s.Storage.Save(r.Encode(s.header))
	}
	return s.Storage.Save(r.Encode(wire.WithField(s.header, rosterFormat, s.EncodeRoster())))
}

// refreshHeader reports whether the header of records has changed.
func (s *Store) refreshHeader() bool {
	known := s.Machine.KnownTypes()
	if s.header != nil && known == s.headerTypes {
		return false
	}
	s.header = wire.LengthAndJSON(Header{Identity: s.identity(), Description: s.Machine.Describe(s.Self)})
	s.headerTypes = known
	return true
}
