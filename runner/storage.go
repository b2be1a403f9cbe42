package runner

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/caulk-go/caulk/internal/sys/wholefile"
	"github.com/caulk-go/caulk/runner/internal/wire"
)

// Storage stores one record, which must survive the end of the process. The default is a bbolt file
// in [Config].Data, to which the node writes only the changes of a large record.
//
// Start calls Load once, and Save before it returns. Then the node calls Save from one goroutine.
// It sends no message, answer or status that depends on a record before Save has returned nil.
// Meanwhile, it makes no steps; all events that arrive share the next record.
type Storage interface {
	// Load returns the record, or nil if there was no Save. After Save has returned nil, Load must
	// never return an older record, even after a power failure or from a replica: the agent would
	// break its promises. After a Save that failed or did not return, it can return the old or the
	// new record.
	Load() ([]byte, error)

	// Save replaces the record. It must return nil only when the new record is durable. If it
	// returns an error, the node ends with this error, and does not call Save again. The storage
	// can keep the slice.
	//
	// No other node may use the record at the same time. If several processes can access the
	// storage, it needs a lock, or must return an error if another process has saved meanwhile.
	Save(record []byte) error
}

// DiskName is the file name of the default storage.
const DiskName = "node.db"

// openStorage opens the storage, and reads its record.
func (n *Node) openStorage() (r record, found bool, err error) {
	n.storage = n.c.Storage
	name := "the record in the storage"
	switch {
	case n.storage != nil:
	case n.c.Data != "":
		if err := makeFolder(n.c.Data, syncFolder); err != nil {
			return r, false, fmt.Errorf("cannot use the folder %s: %w", n.c.Data, wholefile.Bare(err))
		}
		name = filepath.Join(n.c.Data, DiskName)
		n.bolt = &boltFile{name: name, open: os.OpenFile, newRoster: n.roster.encode}
		n.storage = n.bolt
	case n.node.Persists():
		return r, false, fmt.Errorf("agent %d has persistent state: set Data to a folder, or set Storage", n.c.Self)
	default:
		return r, false, nil
	}
	text, err := n.storage.Load()
	if err != nil || text == nil {
		return r, false, err
	}
	r, err = n.readRecord(name, text)
	return r, true, err
}

func damaged(name string, why error) error {
	return fmt.Errorf("%s is damaged, or was not written by caulk (%w): it was not changed", name, wholefile.Bare(why))
}

// save replaces the record, if there is a storage.
func (n *Node) save(r record) error {
	if n.storage == nil {
		return nil
	}
	n.refreshHeader()
	if n.bolt != nil {
		return n.storage.Save(r.encode(n.header))
	}
	return n.storage.Save(r.encode(wire.WithField(n.header, rosterFormat, n.roster.encode())))
}

// refreshHeader reports whether the header of records has changed.
func (n *Node) refreshHeader() bool {
	known := n.machine.KnownTypes()
	if n.header != nil && known == n.headerTypes {
		return false
	}
	n.header = wire.LengthAndJSON(header{Identity: n.identity(), Description: n.machine.Describe(n.c.Self)})
	n.headerTypes = known
	return true
}
