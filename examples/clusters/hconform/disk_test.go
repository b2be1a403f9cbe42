package hconform

import (
	hc "github.com/hashicorp/raft"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/model"
)

// crashing is a server that can crash between two writes.
type crashing struct{ *server }

// Interrupt makes the whole step, and then takes its later writes back. It drops the messages of
// that step, because a candidate sends its requests while it still saves its own vote.
func (s crashing) Interrupt(m model.Move, writes int) ([]raft.Message, bool) {
	kept := len(s.disk.writes) + writes
	s.Do(m)
	if len(s.disk.writes) <= kept {
		return nil, false
	}
	s.stop()
	s.disk.rewind(kept)
	return s.Do(model.Move{Kind: model.Restart}), true
}

// disk remembers its writes.
type disk struct {
	*hc.InmemStore
	writes []func() error
}

func (d *disk) write(w func() error) error {
	d.writes = append(d.writes, w)
	return w()
}

func (d *disk) rewind(writes int) {
	d.InmemStore = hc.NewInmemStore()
	d.writes = d.writes[:writes]
	for _, w := range d.writes {
		check(w())
	}
}

func (d *disk) Set(key, value []byte) error {
	return d.write(func() error { return d.InmemStore.Set(key, value) })
}

func (d *disk) SetUint64(key []byte, value uint64) error {
	return d.write(func() error { return d.InmemStore.SetUint64(key, value) })
}

func (d *disk) StoreLog(entry *hc.Log) error { return d.StoreLogs([]*hc.Log{entry}) }

func (d *disk) StoreLogs(entries []*hc.Log) error {
	return d.write(func() error { return d.InmemStore.StoreLogs(entries) })
}

func (d *disk) DeleteRange(first, last uint64) error {
	return d.write(func() error { return d.InmemStore.DeleteRange(first, last) })
}

func (d *disk) voteIn(term uint64) model.ID {
	if must(d.GetUint64([]byte("LastVoteTerm"))) != term {
		return 0
	}
	candidate, _ := d.Get([]byte("LastVoteCand")) // a crash can precede its first write
	return idOf(string(candidate))
}

func (d *disk) entries(last uint64) (log []raft.Entry) {
	for i := up(1); i <= last; i++ {
		var e hc.Log
		check(d.GetLog(i, &e))
		log = append(log, raft.Entry{Term: down(e.Term)})
	}
	return log
}
