package hconform

import (
	"io"
	"sync"
	"testing/synctest"

	hc "github.com/hashicorp/raft"

	"github.com/caulk-go/caulk/algos/raft"
	"github.com/caulk-go/caulk/model"
)

// network is the transport of one process. It turns each call into a message, and lets the call
// return when the model delivers the answer.
type network struct {
	hc.Transport // only for addresses
	disk         *disk
	inbox        chan hc.RPC
	closed       chan struct{}

	mu    sync.Mutex
	sent  []raft.Message
	calls map[raft.Message]chan struct{} // by the answer that they await
}

func newNetwork(address hc.ServerAddress, d *disk) *network {
	_, addresses := hc.NewInmemTransport(address)
	return &network{Transport: addresses, disk: d, inbox: make(chan hc.RPC), closed: make(chan struct{}), calls: map[raft.Message]chan struct{}{}}
}

func (n *network) send(to model.ID, body raft.Body) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sent = append(n.sent, raft.Message{To: to, Body: body})
}

// take waits until the server is idle, and returns its new messages.
func (n *network) take() []raft.Message {
	synctest.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	sent := n.sent
	n.sent = nil
	return sent
}

func (n *network) ask(request any) any {
	answer := make(chan hc.RPCResponse, 1)
	n.inbox <- hc.RPC{Command: request, RespChan: answer}
	return (<-answer).Response
}

func (n *network) call(peer hc.ServerID, request, answer raft.Body) error {
	answered := make(chan struct{})
	n.send(idOf(string(peer)), request)
	n.mu.Lock()
	n.calls[raft.Message{From: idOf(string(peer)), Body: answer}] = answered
	n.mu.Unlock()
	select {
	case <-answered:
		return nil
	case <-n.closed:
		return io.EOF
	}
}

// answer ignores a duplicate, because a call cannot return twice.
func (n *network) answer(m raft.Message) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.calls[m] != nil {
		close(n.calls[m])
		delete(n.calls, m)
	}
}

func (n *network) Consumer() <-chan hc.RPC { return n.inbox }

func (n *network) AppendEntriesPipeline(hc.ServerID, hc.ServerAddress) (hc.AppendPipeline, error) {
	return nil, hc.ErrPipelineReplicationNotSupported
}

func (n *network) RequestVote(peer hc.ServerID, _ hc.ServerAddress, q *hc.RequestVoteRequest, a *hc.RequestVoteResponse) error {
	a.Term, a.Granted = q.Term, true
	request := raft.RequestVote{Term: down(q.Term), LastLogIndex: down(q.LastLogIndex), LastLogTerm: down(q.LastLogTerm)}
	return n.call(peer, request, raft.VoteGranted{Term: request.Term})
}

// AppendEntries sends the whole log, as the model does.
func (n *network) AppendEntries(peer hc.ServerID, _ hc.ServerAddress, q *hc.AppendEntriesRequest, a *hc.AppendEntriesResponse) error {
	a.Term, a.Success = q.Term, true
	if len(q.Entries) == 0 { // a race decides whether there is such a call
		return nil
	}
	log := n.disk.entries(q.PrevLogEntry)
	if len(log) > 0 {
		log[len(log)-1].Term = down(q.PrevLogTerm)
	}
	for _, e := range q.Entries {
		log = append(log, raft.Entry{Term: down(e.Term)})
	}
	request := raft.AppendEntries{Term: down(q.Term), Entries: log, LeaderCommit: down(q.LeaderCommitIndex)}
	return n.call(peer, request, raft.Appended{Term: request.Term, MatchIndex: len(log)})
}
