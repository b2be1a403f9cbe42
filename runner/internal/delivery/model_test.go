package delivery

import (
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/runner/internal/continuity"
)

// The model is one link, from a payer to a payee. It calls the functions of this package where
// package link does. The result of Send ties the two nodes together, so one agent plays both of
// them and the transport. A payment is a letter, and a queue is a string.

const (
	payer = iota
	payee
)

// setting is the agent. Its numbers bound a run; attempts and copies of packets have no bound.
type setting struct {
	rules
	hasOwnTransport bool
	payments        int
	greetings       int  // packets without messages
	ends            int  // stops, kills and wipes of both nodes
	hasWipes        bool // the payee can lose its disk
	hasPayerWipes   bool // so can the payer, which then begins with incarnation 0
	hasLags         bool // a node can start with a clock that is behind all earlier readings
}

// rules are the functions under test. A mutant replaces one.
type rules struct {
	attempt func(Sender, int, int) Sender
	receive func(Receiver, Packet, Run) (Receiver, Fate, bool)
	review  func(Seal, Commit, Run) (Seal, bool)
}

func realRules() rules { return rules{Sender.Attempt, Receiver.Receive, Seal.Review} }

type world struct {
	Nodes     [2]node
	Transport transport
	KnownRun  int    // of the payee, to the payer
	PaidIn    [3]int // the incarnation that has made each payment

	Payments, Greetings, Ends int // so far

	// Only the properties read these.
	Paid, Credited            string // by steps that a kill can no longer roll back
	Missed                    string // what the payer had finished before a packet that has arrived
	ReportsLoss, ReportsTwice bool
	HasDoubted                bool
	HasLostMemory             bool // a node was wiped, or killed without a seal
}

type node struct {
	IsUp        bool
	Starts      int
	Incarnation int
	Disk        record
	PayerRun    int // the payer's latest incarnation in the payee's roster

	links
	Began      int
	IsLagging  bool
	Seal       Seal
	Sealed     links
	Step       string // the payment of a step that is not committed
	Persists   bool   // that step has changed the persistent state
	Commitment phase
}

// links is what a seal contains.
type links struct {
	In      Receiver
	Out     Sender
	Queue   string
	Pending int // the first payments of the payer's queue, which are in its packet
}

type record struct {
	links
	HasSeal, HasNumbers bool
	PayerRun            int
}

// phase is the progress of a commit. Packets arrive and nodes are killed in each.
type phase int

const (
	idle phase = iota
	writing
	written
)

type none = []model.Message[int]

func (s setting) Fresh(model.ID, []model.ID, int) (w world, _ none) {
	for i := range w.Nodes {
		disk := record{HasNumbers: s.hasOwnTransport, PayerRun: 1}
		w.Nodes[i] = node{IsUp: true, Incarnation: 1, Began: w.now(i), Disk: disk, PayerRun: 1}
	}
	return w, nil
}

func (setting) Receive(w world, _ model.Message[int]) (world, none) { return w, nil }

// now reads a node's clock. Time passes only when a node starts.
func (w *world) now(i int) int {
	if w.Nodes[i].IsLagging {
		return 1
	}
	return 100 * (1 + w.Nodes[payer].Starts + w.Nodes[payee].Starts)
}

func (s setting) run(n *node) Run {
	return Run{ID: 1 + n.Starts, Began: n.Began, HasOwnTransport: s.hasOwnTransport, DeliversOnce: true}
}

// action returns an action for a function that changes the world, and says whether it is possible.
func action(name string, change func(*world) bool) model.Action[world, int] {
	return model.Action[world, int]{Name: name, Kind: model.Input, Do: func(w world) (world, none, bool) {
		isPossible := change(&w)
		return w, nil, isPossible
	}}
}

func (s setting) Actions() []model.Action[world, int] {
	actions := s.transportActions()
	for i, name := range []string{"payer", "payee"} {
		actions = append(actions,
			action(name+" steps and persists", func(w *world) bool { return s.step(w, i, true) }),
			action(name+" steps", func(w *world) bool { return s.step(w, i, false) }),
			action(name+" commits", func(w *world) bool { return s.commit(w, i) }),
			action(name+" stops", func(w *world) bool { return s.stop(w, i) }),
			action(name+" is killed", func(w *world) bool { return s.kill(w, i) }),
			action(name+" starts", func(w *world) bool { return s.start(w, i, false) }),
			action(name+" starts late", func(w *world) bool { return s.hasLags && s.start(w, i, true) }),
		)
	}
	return append(actions,
		action("payer is wiped", func(w *world) bool { return s.hasPayerWipes && s.wipe(w, payer) }),
		action("payee is wiped", func(w *world) bool { return s.hasWipes && s.wipe(w, payee) }),
	)
}

// admits reports whether the payee's roster lets in a packet from an incarnation of the payer.
func (s setting) admits(n *node, incarnation int) bool {
	if s.hasPayerWipes { // the roster can let in any packet of such an agent
		return true
	}
	stamp := func(i int) continuity.Stamp { return continuity.Stamp{Folder: 1, Run: 1 + i, Incarnation: i} }
	m := continuity.Meeting{Peer: continuity.Agent{Persists: true}, Known: stamp(n.PayerRun), Theirs: stamp(incarnation)}
	d := m.Decide()
	n.PayerRun = d.Known.Incarnation
	return d.Delivers
}

// step makes a payment or credits one, and begins the commit. A credit that persists nothing still
// counts, because its step can send.
func (s setting) step(w *world, i int, persists bool) bool {
	n := &w.Nodes[i]
	switch {
	case !n.IsUp || n.Commitment != idle:
		return false
	case i == payer && w.Payments < s.payments:
		n.Step = string(rune('a' + w.Payments))
		w.PaidIn[w.Payments] = n.Incarnation
		w.Payments++
	case i == payee && n.Queue != "":
		n.Step, n.Queue = n.Queue[:1], n.Queue[1:]
	default:
		return false
	}
	n.Persists = persists
	return s.commit(w, i)
}

// commit goes to the next phase of a commit. Any moment can be quiet.
func (s setting) commit(w *world, i int) bool {
	n := &w.Nodes[i]
	switch n.Commitment {
	case idle:
		c := Commit{Sends: i == payer && n.Step != "", HasSteps: n.Step != "", HasQueued: n.Queue != "", IsQuiet: true}
		seal, mustWrite := s.review(n.Seal, c, s.run(n))
		switch {
		case !seal.IsSet:
			n.Sealed = links{}
		case !n.Seal.IsSet:
			n.Sealed = n.links
		}
		n.Seal, n.Commitment = seal, written
		if mustWrite || n.Persists || n.PayerRun != n.Disk.PayerRun {
			n.Commitment = writing
			return n.IsUp
		}
		return s.commit(w, i)
	case writing:
		s.write(n)
		n.Commitment = written
		if n.Persists {
			w.count(i)
		}
	case written:
		if !n.Persists {
			w.count(i)
		}
		if i == payer {
			n.Queue += n.Step
		}
		n.Seal, n.Commitment, n.Step, n.Persists = n.Seal.Committed(), idle, "", false
		if i == payee && !n.Seal.MayBeStored && w.Transport.Stage == held {
			w.Transport.Stage = confirmed
		}
	}
	return n.IsUp
}

func (s setting) write(n *node) {
	switch {
	case n.Seal.IsSet:
		n.Disk = record{links: n.Sealed, HasSeal: true}
	case s.run(n).StoresNumbers():
		n.Disk = record{links: links{In: n.In}, HasNumbers: true}
	default:
		n.Disk = record{}
	}
	n.Disk.PayerRun = n.PayerRun
}

func (w *world) count(i int) {
	if i == payer {
		w.Paid += w.Nodes[i].Step
	} else {
		w.Credited += w.Nodes[i].Step
	}
}

func (s setting) stop(w *world, i int) bool {
	n := &w.Nodes[i]
	isSending := i == payer && w.Transport.Stage != unused
	if n.Commitment != idle || isSending {
		return false
	}
	n.Disk = record{links: n.links, HasSeal: true, PayerRun: n.PayerRun}
	return s.kill(w, i)
}

func (s setting) wipe(w *world, i int) bool {
	w.Nodes[i].Disk, w.Nodes[i].Incarnation = record{}, -1
	return s.kill(w, i)
}

func (s setting) kill(w *world, i int) bool {
	n := &w.Nodes[i]
	if !n.IsUp || w.Ends == s.ends {
		return false
	}
	w.Ends++
	w.HasLostMemory = w.HasLostMemory || !n.Disk.HasSeal
	*n = node{Starts: n.Starts, Incarnation: n.Incarnation, Disk: n.Disk}
	s.disconnect(&w.Transport, i)
	return true
}

func (s setting) start(w *world, i int, isLagging bool) bool {
	n := &w.Nodes[i]
	if n.IsUp {
		return false
	}
	n.IsUp, n.IsLagging = true, isLagging
	n.links, n.PayerRun = n.Disk.links, n.Disk.PayerRun
	n.Starts++
	n.Incarnation++
	n.Began = w.now(i)
	if !n.Disk.HasSeal {
		w.ReportsLoss = true
		n.In.IsUncertain = n.In.IsUncertain || !n.Disk.HasNumbers
	}
	s.write(n)
	return true
}
