package runner

import "github.com/caulk-go/caulk/runner/internal/store"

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
	// returns an error, the node ends with this error, and does not call Save again. For an error
	// during a stop, see Node.Wait. The storage can keep the slice.
	//
	// No other node may use the record at the same time. If several processes can access the
	// storage, it needs a lock, or must return an error if another process has saved meanwhile.
	Save(record []byte) error
}

// DiskName is the file name of the default storage.
const DiskName = "node.db"

// openStorage opens the storage, and reads its record and its roster.
func (n *Node) openStorage() (r store.Record, found bool, err error) {
	c := &n.c
	n.store = &store.Store{
		Machine: n.machine, Members: c.members(), Self: c.Self, Cluster: c.Cluster, FormerCluster: c.FormerCluster, Incarnation: c.Incarnation,
		Storage: c.Storage, EncodeRoster: n.links.Encode, LoadRoster: n.links.Load, Log: n.log,
	}
	return n.store.Open(c.Data, DiskName)
}
