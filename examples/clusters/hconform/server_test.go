package hconform

import (
	"io"
	"slices"
	"strconv"
	"testing"
	"time"

	hc "github.com/hashicorp/raft"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/model"
)

// server is the adapter of one server.
type server struct {
	config  *hc.Config
	disk    *disk
	network *network
	raft    *hc.Raft
}

// The library's terms and indexes are one higher, because its first entry lists the servers.
func up(n int) uint64   { return uint64(n + 1) }
func down(n uint64) int { return max(0, int(n)-1) }

func nameOf(id model.ID) string { return strconv.Itoa(int(id)) }

func idOf(name string) model.ID {
	id, _ := strconv.Atoi(name) // no name is nobody
	return model.ID(id)
}

func newServer(t *testing.T, id model.ID) *server {
	s := &server{config: hc.DefaultConfig(), disk: &disk{InmemStore: hc.NewInmemStore()}}
	s.config.LocalID = hc.ServerID(nameOf(id))
	s.config.LogOutput, s.config.LogLevel = io.Discard, "off"
	s.config.PreVoteDisabled = true
	var all hc.Configuration
	for _, id := range model.IDs(servers) {
		all.Servers = append(all.Servers, hc.Server{ID: hc.ServerID(nameOf(id)), Address: hc.ServerAddress(nameOf(id))})
	}
	check(hc.BootstrapCluster(s.config, s.disk, s.disk, hc.NewDiscardSnapshotStore(), nil, all))
	t.Cleanup(s.stop)
	return s
}

func (s *server) start() {
	s.network = newNetwork(hc.ServerAddress(s.config.LocalID), s.disk)
	s.raft = must(hc.NewRaft(s.config, &hc.MockFSM{}, s.disk, s.disk, hc.NewDiscardSnapshotStore(), s.network))
}

func (s *server) stop() {
	if s.raft == nil {
		return
	}
	done := s.raft.Shutdown()
	close(s.network.closed)
	check(done.Error())
	s.raft = nil
}

func (s *server) Do(m model.Move) []raft.Message {
	if m.Kind == model.Beginning || m.Kind == model.Restart {
		s.stop()
		s.start()
	}
	committed := down(s.raft.CommitIndex())
	var sent []raft.Message
	switch {
	case m.Kind == model.Deliver:
		s.deliver(m.From, m.Body.(raft.Body))
	case m.Action == "request":
		s.raft.Apply(nil, 0)
	case m.Action == "timeout":
		for i := 0; i < 6 && sent == nil; i++ {
			<-time.After(s.config.ElectionTimeout * 9 / 10) // too short for two elections
			sent = s.network.take()
		}
	}
	sent = append(sent, s.network.take()...)
	for i := range sent { // a race decides whether a request has the commit of this very step
		if b, isAppend := sent[i].Body.(raft.AppendEntries); isAppend && b.LeaderCommit == committed {
			b.LeaderCommit = down(s.raft.CommitIndex())
			sent[i].Body = b
		}
	}
	return sent
}

// deliver drops refusals, which the model does not have.
func (s *server) deliver(from model.ID, body raft.Body) {
	header := hc.RPCHeader{ProtocolVersion: hc.ProtocolVersionMax, ID: []byte(nameOf(from)), Addr: []byte(nameOf(from))}
	switch b := body.(type) {
	case raft.RequestVote:
		request := &hc.RequestVoteRequest{RPCHeader: header, Term: up(b.Term), LastLogIndex: up(b.LastLogIndex), LastLogTerm: up(b.LastLogTerm)}
		answer := s.network.ask(request).(*hc.RequestVoteResponse)
		if answer.Granted {
			s.network.send(from, raft.VoteGranted{Term: down(answer.Term)})
		}
	case raft.AppendEntries: // like a leader, it begins with the last entry, and goes back
		log := []*hc.Log{{Index: 1, Term: 1}}
		for i, e := range b.Entries {
			log = append(log, &hc.Log{Index: up(i + 1), Term: up(e.Term)})
		}
		for i, previous := range slices.Backward(log[:len(log)-1]) {
			answer := s.network.ask(&hc.AppendEntriesRequest{
				RPCHeader: header, Term: up(b.Term), LeaderCommitIndex: up(b.LeaderCommit),
				PrevLogEntry: previous.Index, PrevLogTerm: previous.Term, Entries: log[i+1:],
			}).(*hc.AppendEntriesResponse)
			if answer.Success {
				s.network.send(from, raft.Appended{Term: down(answer.Term), MatchIndex: len(b.Entries)})
				return
			}
		}
	default:
		s.network.answer(raft.Message{From: from, Body: body})
	}
}

func (s *server) Read(state *raft.Server) {
	state.State = raft.State(s.raft.State())
	state.CurrentTerm = down(s.raft.CurrentTerm())
	state.VotedFor = s.disk.voteIn(s.raft.CurrentTerm())
	state.Log = s.disk.entries(s.raft.LastIndex())
	state.CommitIndex = down(s.raft.CommitIndex())
}
