package capfs

import (
	"fmt"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// synced returns the records that have been synced, and not truncated since.
func (c cluster) synced(v model.View) (records []record) {
	generations := model.StateOf[serverState](v, serverID).Generations
	for _, id := range c.clients {
		for _, r := range model.StateOf[clientState](v, id).Application.Synced {
			if r.Generation == generations[r.File] {
				records = append(records, r)
			}
		}
	}
	return records
}

func (c cluster) syncedAreStored(v model.View) error {
	for _, r := range c.synced(v) {
		stored := model.StateOf[storeState](v, storeOf(r.File)).Object.at(r.Generation)
		if !slices.Contains(stored.Records, r) {
			return fmt.Errorf("file %d has lost the record of call %d of client %d", r.File, r.Call, r.Client)
		}
	}
	return nil
}

// cachesAreCoherent checks what a read would return from the cache of each client that has not been evicted.
func (c cluster) cachesAreCoherent(v model.View) error {
	metadata := model.StateOf[serverState](v, serverID)
	synced := c.synced(v)
	for _, id := range c.clients {
		s := model.StateOf[clientState](v, id)
		if metadata.find(s.Session) < 0 {
			continue
		}
		for _, r := range synced {
			if p := s.Inodes[r.File].Page; p.IsCached && !slices.Contains(p.Records, r) {
				return fmt.Errorf("client %d caches file %d without the record of call %d of client %d", id, r.File, r.Call, r.Client)
			}
		}
		for file, n := range s.Inodes {
			if slices.ContainsFunc(n.Page.Records, func(r record) bool { return r.Generation < metadata.Generations[file] }) {
				return fmt.Errorf("client %d caches a truncated record of file %d", id, file)
			}
		}
	}
	return nil
}

func (c cluster) sharesRecord(v model.View) bool {
	for _, id := range c.clients {
		for _, n := range model.StateOf[clientState](v, id).Inodes {
			if slices.ContainsFunc(n.Page.Records, func(r record) bool { return r.Client != id }) {
				return true
			}
		}
	}
	return false
}
