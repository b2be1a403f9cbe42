package hraft

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

// monotonicStore says that it allows no gaps, as hashicorp/raft-wal does.
type monotonicStore struct{ *raft.InmemStore }

func (monotonicStore) IsMonotonic() bool { return true }

// A follower with such a store deletes its whole log when it installs a snapshot, but still remembers its last index. The test
// takes the part of a leader that has missed the answer to its first request, and has then compacted its log.
func TestClearedLogWithoutSimulation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		members := raft.Configuration{Servers: []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}}}
		_, leader := raft.NewInmemTransport("a")
		_, transport := raft.NewInmemTransport("b")
		leader.Connect("b", transport)
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput = "b", io.Discard
		store := monotonicStore{raft.NewInmemStore()}
		follower := must(raft.NewRaft(config, new(machine), store, store, raft.NewInmemSnapshotStore(), transport))
		defer func() { follower.Shutdown().Error() }()

		header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("a"), Addr: []byte("a")}
		accepts := func(first, last uint64) bool {
			request := raft.AppendEntriesRequest{RPCHeader: header, Term: 1, PrevLogEntry: first - 1, PrevLogTerm: 1}
			for i := first; i <= last; i++ {
				request.Entries = append(request.Entries, &raft.Log{Index: i, Term: 1, Type: raft.LogNoop})
			}
			var response raft.AppendEntriesResponse
			if err := leader.AppendEntries("b", "b", &request, &response); err != nil {
				t.Fatal(err)
			}
			return response.Success
		}
		if !accepts(1, 8) {
			t.Fatal("the follower rejects the first entries")
		}
		var installed raft.InstallSnapshotResponse
		err := leader.InstallSnapshot("b", "b", &raft.InstallSnapshotRequest{
			RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: 1, LastLogIndex: 5, LastLogTerm: 1,
			Configuration: raft.EncodeConfiguration(members), ConfigurationIndex: 1,
		}, &installed, strings.NewReader(""))
		if err != nil || !installed.Success {
			t.Fatalf("the follower rejects the snapshot: %v", err)
		}

		if accepts(6, 8) {
			t.Error("the follower accepts the entries after its snapshot, so this release has no such bug")
		}
		if !accepts(9, 9) { // it would panic if the request also committed the entry
			t.Error("the follower rejects entry 9, so this release has no such bug")
		}
		if err := store.GetLog(6, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
			t.Errorf("reading entry 6 returns %v, so this release has no such bug", err)
		}
	})
}
