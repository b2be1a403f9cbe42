package continuity

import (
	"maps"
	"slices"

	"github.com/caulk-go/caulk/model"
)

// This file is the model of a cluster. operator_test.go has the actions of its operator, properties_test.go says what
// must hold, and twin_test.go has the broken twin.
//
// Each agent but the last is a machine with a node, which can send a packet to a peer at any time. Only one thing happens
// at a time: the next begins when the packet and its response have arrived. A setting can add packets that are late.
// A node that waits is not kept from anything, because its accuser can fall silent at any time.
//
// The searches with three actions let each packet and its response arrive before anything else happens. Further ones, with two
// actions, cover a new cluster that writes at any time, and a packet between two nodes that arrives at any later time. The model has
// no agents without Persist or with a start value, no runner.Storage of a user, and no system that changes between two starts.
// Ordinary tests cover these. All clusters have the same name. A stranger has met all its peers, except in the searches with
// hasHalfMetStrangers, which show what is left of the properties without that assumption.

// protocol is the code under test.
type protocol struct {
	begin      func(before Stamp, start Start) Stamp
	decide     func(m Meeting) Decision
	renumbered func(own, earlier Stamp) Start
}

func runnersProtocol() protocol { return protocol{Stamp.Begin, Meeting.Decide, Stamp.Renumbered} }

// setting describes a system.
type setting struct {
	protocol
	agent        Agent
	nodes        int
	actions      int  // of the operator
	writes       int  // of all nodes
	hasEarlyNews bool // an accusation can also arrive before any step of a run has left the node
	hasData      bool // each node has also written before anything else happens
	delays       int  // packets that arrive at any later time, and get no response, as with a runner.Transport

	hasHalfMetStrangers bool // a stranger can have met only one of its peers, and otherwise has met all
}

// history is a set of the runs of one machine, and of their writes. The protocol does not see it: it is the truth
// against which the properties judge the protocol.
type history uint64

const (
	allWrites      history = 0xaaaaaaaaaaaaaaaa
	earlierCluster history = 1 << 62
)

func startOf(run int) history { return 1 << (2 * run) }
func writeOf(run int) history { return 2 << (2 * run) }

func (h history) includes(other history) bool { return h&other == other }

// witnessed is a stamp, with the history that it stands for.
type witnessed struct {
	Stamp   Stamp
	History history
	IsLate  bool // it has come with a delayed packet
}

// folder is the storage of a node. The zero value is an empty folder.
type folder struct {
	Own     witnessed // the history includes the losses that are excused
	Data    history   // the writes that the agent's state contains
	Roster  map[model.ID]witnessed
	Refusal Stamp
}

// node is a process with its folder.
type node struct {
	folder
	IsUp bool
	Runs int // so far, on its machine; it takes the place of random numbers

	Ever      history // all that has happened on its machine
	Highest   int     // the highest override so far on its machine
	Discarded history // the writes that the node has discarded for good
}

type machine struct {
	Peers    []model.ID `caulk:"sorted"`
	Node     node
	Spare    folder
	Stranger node                // it claims the same ID
	Delayed  map[model.ID]packet // by receiver

	Flag      int     // --incarnation, which stays in the config
	Excused   history // all that had happened when the operator set the flag
	IsPutBack bool    // the operator has swapped the folders
}

type packet struct {
	Theirs, Ours  witnessed
	ResponseToRun int // 0 in a request
	IsLate        bool
}

type message = model.Message[any]

// site is the behaviour of a machine.
type site struct {
	setting
	chooser model.Chooser
}

func (s site) Fresh(self model.ID, all []model.ID, _ int) (machine, []message) {
	m := machine{Peers: slices.DeleteFunc(slices.Clone(all[:s.nodes]), func(id model.ID) bool { return id == self })}
	m = s.restart(m)
	m.Spare = m.Node.folder
	if s.hasData {
		m.Node = m.Node.write()
	}
	return m, nil
}

func (s site) Receive(m machine, in message) (machine, []message) {
	if c, isCommand := in.Body.(command); isCommand {
		return s.obey(m, c), nil
	}
	p := in.Body.(packet)
	isRequest := p.ResponseToRun == 0
	n := &m.Node
	switch {
	case isRequest:
		n = s.chooseProcess(&m)
	case p.ResponseToRun > strangersRun:
		n = &m.Stranger
	}
	if !n.IsUp {
		return m, nil
	}
	heard, d := s.hear(*n, in.From, p)
	*n = s.remedy(heard, d.Remedy, p.Ours)
	hasNews := !d.IsAgreed || p.Ours.Stamp != heard.Own.Stamp
	if !isRequest || p.IsLate || !hasNews {
		return m, nil
	}
	response := heard.packetTo(in.From) // it does not wait for the remedy
	response.ResponseToRun = p.Theirs.Stamp.Run
	return m, []message{{To: in.From, Body: response}}
}

func (s site) Actions() []model.Action[machine, any] {
	actions := []model.Action[machine, any]{
		{Name: "send", Kind: model.Timer, Do: func(m machine) (machine, []message, bool) {
			n, to := s.chooseProcess(&m), model.Choose(s.chooser, m.Peers...)
			return m, []message{{To: to, Body: n.packetTo(to)}}, n.IsUp
		}},
		{Name: "release", Kind: model.Timer, Do: func(m machine) (machine, []message, bool) {
			to := model.Choose(s.chooser, m.Peers...)
			p, isDelayed := m.Delayed[to]
			m.Delayed = maps.Clone(m.Delayed)
			delete(m.Delayed, to)
			return m, []message{{To: to, Body: p}}, isDelayed
		}},
	}
	if s.delays == 0 {
		return actions[:1]
	}
	return actions
}

// delay keeps a packet until the action "release".
func (s site) delay(m machine) machine {
	n, to := s.chooseProcess(&m), model.Choose(s.chooser, m.Peers...)
	if n.IsUp {
		p := n.packetTo(to)
		p.IsLate = true
		m.Delayed = maps.Clone(m.Delayed)
		m.Delayed[to] = p
	}
	return m
}

func (s site) chooseProcess(m *machine) *node {
	if m.Stranger.IsUp && model.Choose(s.chooser, "node", "stranger") == "stranger" {
		return &m.Stranger
	}
	return &m.Node
}

func (n node) write() node {
	if !n.IsUp {
		return n
	}
	write := writeOf(n.Own.Stamp.Run)
	n.Own.Stamp.Durable = Position{n.Own.Stamp.Incarnation, 2}
	n.Own.History |= write
	n.Data |= write
	n.Ever |= write
	return n
}

func (n node) packetTo(peer model.ID) packet {
	return packet{Theirs: n.Own, Ours: n.Roster[peer]}
}

func (s setting) meeting(n node, from model.ID, p packet) Meeting {
	return Meeting{
		Self: s.agent, Peer: s.agent, Own: n.Own.Stamp, Known: n.Roster[from].Stamp,
		Theirs: p.Theirs.Stamp, Ours: p.Ours.Stamp, IsAlone: len(n.Roster) == 0,
	}
}

// hear is the runner's roster.hear.
func (s site) hear(n node, from model.ID, p packet) (node, Decision) {
	m := s.meeting(n, from, p)
	d := s.decide(m)
	if s.hasEarlyNews && d.Remedy == CarryOn && model.Choose(s.chooser, "seen", "unseen") == "unseen" {
		m.IsUnseen = true
		d = s.decide(m)
	}
	d.Known.Wipes = 0 // no decision depends on it
	if d.Known != m.Known {
		n.Roster = maps.Clone(n.Roster)
		n.Roster[from] = witnessed{d.Known, p.Theirs.History, p.IsLate}
	}
	return n, d
}

// remedy is the runner's remedyLoss.
func (s setting) remedy(n node, remedy Remedy, accusation witnessed) node {
	excuse := n.Own.Stamp.Excuse(accusation.Stamp)
	switch remedy {
	case None, Wait:
		return n
	case Refuse:
		n.Refusal = accusation.Stamp
		n.IsUp = false
		return n
	case End:
		n.IsUp = false
		return n
	case CarryOn:
		n.Own.Stamp.Override = excuse
		n = n.noteRun()
	case Renumber:
		n = s.start(n, s.renumbered(n.Own.Stamp, accusation.Stamp))
	case Wipe:
		n.Discarded |= n.Data
		fallthrough
	case SetAside:
		n.Data = 0
		n = s.start(n, Start{Override: excuse})
	}
	n.Own.History |= accusation.History &^ earlierCluster
	return n
}

// start is the runner's agent.begin.
func (s setting) start(n node, start Start) node {
	start.Folder, start.Run = n.Runs+1, n.Runs+1
	own := s.begin(n.Own.Stamp, start)
	n.IsUp = s.agent.RemedyAtStart(own, n.Refusal) == None
	if n.IsUp {
		n.Refusal = Stamp{}
		n.Own.Stamp = own
		n = n.noteRun()
	}
	return n
}

// noteRun adds a new run or override to the histories.
func (n node) noteRun() node {
	n.Runs++
	n.Own.History |= startOf(n.Runs)
	n.Ever |= startOf(n.Runs)
	n.Highest = max(n.Highest, n.Own.Stamp.Override)
	return n
}

func (s setting) system() model.System {
	machines := model.Choosing(func(c model.Chooser) model.Node { return model.Of(site{s, c}) })
	last := model.Choosing(func(c model.Chooser) model.Node { return model.Of(operator{s, c}) })
	return model.System{
		Agents:     append(slices.Repeat([]model.Node{machines}, s.nodes), last),
		Network:    model.Fifo,
		TimersLast: true,
		Symmetric:  [][]model.ID{model.IDs(s.nodes)},
		Properties: s.properties(),
	}
}
