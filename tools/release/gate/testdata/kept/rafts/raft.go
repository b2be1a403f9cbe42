// Package rafts has two Rafts of examples/clusters, as they were released. A plan counts the operations of its test, so never edit them.
package rafts

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// Bug is a mistake. The empty one is none.
type Bug string

// The mistakes.
const (
	OldVote     Bug = "old vote"     // a candidate counts a vote from an earlier term
	UnsavedVote Bug = "unsaved vote" // a vote is not written to disk
	Unlocked    Bug = "unlocked"     // Start releases the mutex between its check and its append
	WrongMatch  Bug = "wrong match"  // a leader takes an answer to mean that the follower has its present log
	Figure8     Bug = "figure 8"     // a leader commits an entry of an earlier term by counting its copies
	Truncation  Bug = "truncation"   // a follower cuts its log after the entries of a request, even of an old one
	UnsavedLog  Bug = "unsaved log"  // a follower answers before it has written the entries to disk
	NoSync      Bug = "no sync"      // the file is never synced
)

// Config is the setting of a node.
type Config struct {
	ID    int      // its index in Peers
	Peers []string // the addresses of all nodes
	File  string
	Bug   Bug

	// These are called with the node's mutex.
	Apply   func(index int, e Entry) // for each committed entry, in order; after a restart, from the first one
	Elected func(term int)
	Saved   func(State)
}

// Entry is a command in the log.
type Entry struct{ Term, Command int }

// State is what a node keeps on disk.
type State struct {
	Term int
	Vote int     // the ID for which it has voted in Term, or nobody
	Log  []Entry // the first is a placeholder
}

const (
	nobody          = -1
	heartbeat       = 100 * time.Millisecond
	electionTimeout = 300 * time.Millisecond // up to twice as long
)

// Node is a running node.
type Node struct {
	config Config
	peers  []*peer
	file   *journal

	mu          sync.Mutex
	state       State
	role        role
	commit      int
	deadline    time.Time // of the next election or heartbeat
	votes       int
	next, match []int
}

type role int

const (
	follower role = iota
	candidate
	leader
)

// Run starts a node.
func Run(c Config) (*Node, error) {
	n := &Node{config: c}
	var err error
	n.file, n.state, err = openJournal(c.File, c.Bug != NoSync)
	if err != nil {
		return nil, err
	}
	for _, address := range c.Peers {
		n.peers = append(n.peers, &peer{address: address})
	}
	n.postpone()
	go n.keepTime()
	return n, serve(c.Peers[c.ID], n)
}

// Start appends a command to the log, if the node leads. It returns at once; the command may never be committed.
func (n *Node) Start(command int) (isLeader bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != leader {
		return false
	}
	if n.config.Bug == Unlocked {
		n.mu.Unlock()
		time.Sleep(time.Microsecond) // it encodes the command
		n.mu.Lock()
	}
	n.state.Log = append(n.state.Log, Entry{n.state.Term, command})
	n.save()
	n.replicate()
	return true
}

func (n *Node) keepTime() {
	for {
		n.mu.Lock()
		switch {
		case time.Now().Before(n.deadline):
		case n.role == leader:
			n.replicate()
		default:
			n.campaign()
		}
		wait := min(time.Until(n.deadline), heartbeat)
		n.mu.Unlock()
		time.Sleep(wait)
	}
}

func (n *Node) postpone() { n.deadline = time.Now().Add(electionTimeout + rand.N(electionTimeout)) }

func (n *Node) save() {
	n.file.write(n.state)
	n.config.Saved(n.state)
}

// see makes the node a follower if it learns of a newer term.
func (n *Node) see(term int) {
	if term <= n.state.Term {
		return
	}
	if n.role == leader {
		n.postpone()
	}
	n.role, n.state.Term, n.state.Vote = follower, term, nobody
	n.save()
}

func (n *Node) last() (index, term int) {
	index = len(n.state.Log) - 1
	return index, n.state.Log[index].Term
}

// Request is a request for a vote, or to append entries.
type Request struct {
	Term, From     int
	Index, LogTerm int // of the candidate's last entry, or of the one before Entries
	Entries        []Entry
	Commit         int
}

// Reply is the answer to a Request.
type Reply struct {
	Term int
	OK   bool
}

// ask sends a request to a peer, and handles the reply with the mutex, if there is one.
func (n *Node) ask(to int, method string, request Request, handle func(Reply)) {
	reply, err := n.peers[to].call(method, request)
	if err != nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.see(reply.Term)
	handle(reply)
}

func (n *Node) campaign() {
	n.role, n.votes = candidate, 1
	n.state.Term++
	n.state.Vote = n.config.ID
	n.save()
	n.postpone()
	request := Request{Term: n.state.Term, From: n.config.ID}
	request.Index, request.LogTerm = n.last()
	for to := range n.peers {
		if to != n.config.ID {
			go n.ask(to, "Vote", request, func(r Reply) { n.countVote(request, r) })
		}
	}
}

func (n *Node) vote(r Request) bool {
	index, term := n.last()
	isCurrent := r.LogTerm > term || r.LogTerm == term && r.Index >= index
	if !isCurrent || n.state.Vote != nobody && n.state.Vote != r.From {
		return false
	}
	n.state.Vote = r.From
	if n.config.Bug != UnsavedVote {
		n.save()
	}
	n.postpone()
	return true
}

func (n *Node) countVote(request Request, r Reply) {
	if !r.OK || n.role != candidate || request.Term != n.state.Term && n.config.Bug != OldVote {
		return
	}
	n.votes++
	if 2*n.votes <= len(n.peers) {
		return
	}
	n.role = leader
	n.next = slices.Repeat([]int{len(n.state.Log)}, len(n.peers))
	n.match = make([]int, len(n.peers))
	n.config.Elected(n.state.Term)
	n.replicate()
}

func (n *Node) replicate() {
	n.deadline = time.Now().Add(heartbeat)
	for to := range n.peers {
		if to != n.config.ID {
			n.sendEntries(to)
		}
	}
}

func (n *Node) sendEntries(to int) {
	before, log := n.next[to]-1, n.state.Log
	request := Request{n.state.Term, n.config.ID, before, log[before].Term, slices.Clone(log[before+1:]), n.commit}
	go n.ask(to, "Append", request, func(r Reply) { n.countCopy(to, request, r) })
}

func (n *Node) appendEntries(r Request) bool {
	n.role = follower
	n.postpone()
	log := n.state.Log
	if r.Index >= len(log) || log[r.Index].Term != r.LogTerm {
		return false
	}
	end := r.Index + 1 + len(r.Entries)
	hasAll := end <= len(log) && slices.Equal(log[r.Index+1:end], r.Entries)
	if !hasAll || n.config.Bug == Truncation && end < len(log) {
		n.state.Log = slices.Concat(log[:r.Index+1], r.Entries)
		if n.config.Bug != UnsavedLog {
			n.save()
		}
	}
	n.commitUpTo(min(r.Commit, end-1))
	return true
}

func (n *Node) countCopy(from int, request Request, r Reply) {
	if n.role != leader || request.Term != n.state.Term {
		return
	}
	if !r.OK {
		if n.next[from] == request.Index+1 {
			n.next[from] = max(1, n.next[from]/2)
			n.sendEntries(from)
		}
		return
	}
	n.match[n.config.ID], _ = n.last()
	n.match[from] = max(n.match[from], request.Index+len(request.Entries))
	if n.config.Bug == WrongMatch {
		n.match[from], _ = n.last()
	}
	n.next[from] = n.match[from] + 1
	onMajority := slices.Sorted(slices.Values(n.match))[(len(n.match)-1)/2]
	if n.state.Log[onMajority].Term == n.state.Term || n.config.Bug == Figure8 {
		n.commitUpTo(onMajority)
	}
}

func (n *Node) commitUpTo(index int) {
	for n.commit < index {
		n.commit++
		n.config.Apply(n.commit, n.state.Log[n.commit])
	}
}
