// Package first is the shortest way to check a node of etcd's raft.
package first

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/caulk-go/caulk/live"
	"github.com/caulk-go/caulk/model"
)

type node struct {
	disk *raft.MemoryStorage
	*raft.RawNode
	applied []*pb.Entry
}

func start(id model.ID, disk *raft.MemoryStorage) *node {
	rn, err := raft.NewRawNode(&raft.Config{ID: uint64(id), Storage: disk, ElectionTick: 2, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 8})
	if err != nil {
		panic(err)
	}
	return &node{disk: disk, RawNode: rn}
}

func (n *node) leads() bool { return n.BasicStatus().RaftState == raft.StateLeader }

func (n *node) handleReady(send live.Send[*pb.Message]) {
	rd := n.Ready()
	if !raft.IsEmptyHardState(rd.HardState) {
		n.disk.SetHardState(rd.HardState)
	}
	n.disk.Append(rd.Entries)
	for _, m := range rd.Messages {
		send(model.ID(m.GetTo()), m)
	}
	n.applied = append(n.applied, rd.CommittedEntries...)
	n.Advance(rd)
}

var adapter = live.Adapter[node, *pb.Message]{
	New: func(id model.ID, all []model.ID) *node {
		disk := raft.NewMemoryStorage()
		disk.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: &pb.ConfState{Voters: []uint64{1, 2, 3}}}})
		return start(id, disk)
	},
	Restart: func(id model.ID, _ []model.ID, old *node) *node { return start(id, old.disk) },
	Receive: func(n *node, m model.Message[*pb.Message], _ live.Send[*pb.Message]) { n.Step(m.Body) },
	Actions: []live.Action[node, *pb.Message]{
		{Name: "campaign", Kind: model.Timer, Do: func(n *node, _ live.Send[*pb.Message]) { n.Campaign() }},
	},
	Loop:   live.Loop[node, *pb.Message]{When: func(n *node) bool { return n.HasReady() }, Steps: []live.Step[node, *pb.Message]{{Name: "ready", Do: (*node).handleReady}}},
	Ignore: []string{"inMemStorageCallStats"}, // MemoryStorage counts its calls, which would multiply the states
	Show:   func(n *node) any { return n.BasicStatus() },
}
