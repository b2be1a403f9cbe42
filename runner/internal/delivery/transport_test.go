package delivery

import (
	"slices"
	"strings"

	"github.com/caulk-go/caulk/model"
)

// transport has the packet of the present call of Send, and can keep an earlier one.
//
// That of a user delivers both any number of times, to any run, and returns any result. HTTP
// delivers each attempt at most once, and a late one only to the run that had the connection. It
// returns nil only after a confirmation, and the error of a dial only if it has sent nothing.
type transport struct {
	Stage         stage
	Present, Kept packet
}

type packet struct {
	Packet
	Stamp    int // the incarnation of the payer's run
	Payments string
	Finished string // see world.Missed
}

type stage int

const (
	unused stage = iota
	sending

	// Only HTTP has these.
	held
	confirmed
	unanswered
)

func (s setting) transportActions() []model.Action[world, int] {
	return []model.Action[world, int]{
		action("send", s.send),
		action("deliver", s.deliver),
		action("keep", s.keep),
		action("deliver what is kept", s.deliverKept),
		action("return nil", func(w *world) bool {
			n := &w.Nodes[payer]
			isPossible := s.hasOwnTransport || w.Transport.Stage == confirmed
			if n.Pending > 0 {
				n.Out, n.Queue, n.Pending = n.Out.Accepted(), n.Queue[n.Pending:], 0
			}
			return isPossible && w.Transport.finish()
		}),
		action("return a timeout", func(w *world) bool { return w.fail(false) }),
		action("return the error of a dial", func(w *world) bool { return w.Transport.Stage == sending && w.fail(true) }),
		action("payer hears of the payee's run", func(w *world) bool {
			w.KnownRun = s.run(&w.Nodes[payee]).ID
			return w.Nodes[payee].In.IsUncertain // otherwise no rule reads it
		}),
	}
}

func (s setting) send(w *world) bool {
	n := &w.Nodes[payer]
	incarnation := n.Incarnation
	if n.Queue == "" {
		w.Greetings++
	} else {
		incarnation = w.PaidIn[n.Queue[0]-'a']
	}
	if !n.IsUp || w.Transport.Stage != unused || w.Greetings > s.greetings {
		return false
	}
	for !n.Out.HasFailed && n.Pending < len(n.Queue) && w.PaidIn[n.Queue[n.Pending]-'a'] == incarnation {
		n.Pending++
	}
	n.Out = s.attempt(n.Out, w.now(payer), w.KnownRun)
	p := packet{Packet{Sender: n.Out, Incarnation: incarnation}, n.Incarnation, n.Queue[:n.Pending], without(w.Paid, n.Queue+n.Step)}
	p.HasFailed = false
	w.Transport.Stage, w.Transport.Present = sending, p
	return true
}

func (s setting) deliver(w *world) bool {
	t := &w.Transport
	switch {
	case t.Stage != sending:
		return false
	case s.hasOwnTransport:
	case t.Present.Payments != "" && w.Nodes[payee].Seal.MayBeStored:
		t.Stage = held
	default:
		t.Stage = confirmed
	}
	return s.arrive(w, t.Present)
}

func (s setting) keep(w *world) bool {
	t := &w.Transport
	if t.Stage != sending {
		return false
	}
	t.Kept = t.Present
	if s.hasOwnTransport {
		return true
	}
	t.Stage = unanswered
	return w.Nodes[payee].IsUp
}

func (s setting) deliverKept(w *world) bool {
	p := w.Transport.Kept
	if !s.hasOwnTransport {
		w.Transport.Kept = packet{}
	}
	return p != packet{} && s.arrive(w, p)
}

func (s setting) arrive(w *world, p packet) bool {
	n := &w.Nodes[payee]
	isAdmitted := s.admits(n, p.Stamp)
	if !isAdmitted {
		return n.IsUp
	}
	run := s.run(n)
	run.Now = w.now(payee) + 99 // after all packets since the last start
	next, fate, hasGap := s.receive(n.In, p.Packet, run)
	n.In = next
	w.Missed = max(w.Missed, p.Finished)
	w.ReportsLoss = w.ReportsLoss || hasGap
	if p.Payments == "" {
		return n.IsUp
	}
	n.Seal = n.Seal.Arrive()
	switch fate {
	case Taken:
		n.Queue += p.Payments
	case Believed:
		n.Queue += p.Payments
		w.ReportsTwice = true
	case Doubted, Overtaken:
		w.ReportsLoss, w.HasDoubted = true, true
	}
	return n.IsUp
}

func (w *world) fail(claimsUndelivered bool) bool {
	if n := &w.Nodes[payer]; n.Pending > 0 {
		n.Out = n.Out.Failed(claimsUndelivered)
	}
	return w.Transport.finish()
}

// finish ends a call of Send, and reports whether there was one.
func (t *transport) finish() bool {
	wasUsed := t.Stage != unused
	t.Stage, t.Present = unused, packet{}
	return wasUsed
}

// disconnect follows the end of a node.
func (s setting) disconnect(t *transport, i int) {
	switch {
	case i == payer:
		t.finish()
	case !s.hasOwnTransport:
		t.Kept = packet{}
		if t.Stage == held {
			t.Stage = unanswered
		}
	}
}

func without(payments, others string) string {
	isOther := func(payment rune) bool { return strings.ContainsRune(others, payment) }
	return string(slices.DeleteFunc([]rune(payments), isOther))
}
