package delivery

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/internal/longtest"
	"github.com/caulk-go/caulk/model"
	"github.com/caulk-go/caulk/scenario"
)

const (
	atMostOnce   = "a payment counts at most once, or a node reports it"
	inOrder      = "payments count in their order, unless the payer has lost its disk"
	noSilentLoss = "no payment is lost without a report"
	noFalseAlarm = "a node that has its data doubts nothing"
)

func (s setting) system() model.System {
	always := func(name string, check func(w world) error) model.Property {
		return model.Always(name, func(v model.View) error { return check(model.StateOf[world](v, 1)) })
	}
	return model.System{Name: "link", Agents: []model.Node{model.Of(s)}, Properties: []model.Property{
		always(atMostOnce, checkOnce), always(inOrder, checkOrder), always(noSilentLoss, s.checkLoss), always(noFalseAlarm, s.checkAlarms),
		model.Sometimes("all payments count, despite all ends", func(v model.View) bool {
			w := model.StateOf[world](v, 1)
			return len(w.Credited) == s.payments && w.Ends == s.ends
		}),
	}}
}

func checkOnce(w world) error {
	for _, payment := range w.Credited {
		if strings.Count(w.Credited, string(payment)) > 1 && !w.ReportsTwice {
			return fmt.Errorf("the payee has credited %s", w.Credited)
		}
	}
	return nil
}

// checkOrder has an exception, because a late packet from before a wipe has a higher incarnation
// and a lower number, as has a new packet after a restart with a lagging clock.
func checkOrder(w world) error {
	isPayerWiped := w.Nodes[payer].Incarnation <= w.Nodes[payer].Starts
	if !slices.IsSorted([]byte(w.Credited)) && !w.ReportsTwice && !isPayerWiped {
		return fmt.Errorf("the payee has credited %s", w.Credited)
	}
	return nil
}

// checkLoss demands the report once both nodes run. What a user's Transport has lost shows only
// when a later packet arrives.
func (s setting) checkLoss(w world) error {
	from, to, owed := w.Nodes[payer], w.Nodes[payee], w.Paid
	if s.hasOwnTransport {
		owed = w.Missed
	}
	lost := without(owed, from.Step+from.Queue+to.Queue+to.Step+w.Credited)
	if lost != "" && from.IsUp && to.IsUp && !w.ReportsLoss {
		return fmt.Errorf("the payment %s is lost", lost)
	}
	return nil
}

// checkAlarms keeps the rules from meeting the other properties by drops and reports alone.
func (s setting) checkAlarms(w world) error {
	hasStoredNumbers := s.hasOwnTransport && !s.hasWipes
	mayReportTwice := s.hasOwnTransport && s.hasWipes
	switch {
	case w.ReportsTwice && !mayReportTwice:
		return errors.New("the payee reports a duplicate")
	case w.HasDoubted && hasStoredNumbers:
		return errors.New("the payee drops a payment, although it has its numbers")
	case w.ReportsLoss && !w.HasLostMemory && !s.hasOwnTransport:
		return errors.New("a node reports a loss, although each start has found a seal")
	}
	return nil
}

// settings returns those in which the rules hold.
func settings(payments, greetings, ends int) (http, own, wiped setting) {
	http = setting{rules: realRules(), payments: payments, greetings: greetings, ends: ends, hasWipes: true, hasLags: true}
	own, wiped = http, http
	own.hasOwnTransport, own.hasWipes = true, false
	wiped.hasOwnTransport, wiped.hasPayerWipes, wiped.hasLags = true, true, false
	return http, own, wiped
}

func prove(t *testing.T, payments, greetings, ends int) {
	holds := scenario.Want{Verdict: explorer.Holds, Strict: true}
	http, own, wiped := settings(payments, greetings, ends)
	scenario.Run(t, []scenario.Case{
		{Name: "HTTP", System: http.system(), Want: holds},
		{Name: "a Transport and lagging clocks", System: own.system(), Want: holds},
		{Name: "a Transport and wipes", System: wiped.system(), Want: holds},
	})
}

// This is the quick form of the proofs below.
func TestOnePaymentWithATransport(t *testing.T) {
	longtest.Require(t)
	_, own, _ := settings(1, 0, 1)
	scenario.Run(t, []scenario.Case{{Name: "one end", System: own.system(), Want: scenario.Want{Verdict: explorer.Holds, Strict: true}}})
}

func TestOnePayment(t *testing.T) {
	longtest.Require(t)
	prove(t, 1, 0, 1)
}

func TestLinksWithTwoPayments(t *testing.T) {
	longtest.Require(t)
	prove(t, 2, 0, 1)
}

func TestLinksWithTwoEnds(t *testing.T) {
	longtest.Require(t)
	prove(t, 1, 0, 2)
}

func TestLinksWithAGreeting(t *testing.T) {
	longtest.Require(t)
	prove(t, 1, 1, 1)
}

func violates(name string, s setting, property string) scenario.Case {
	return scenario.Case{
		Name: name, System: s.system(), Options: explorer.Options{Properties: []string{property}},
		Want: scenario.Want{Verdict: explorer.Violated, Strict: true, Property: property},
	}
}

// A payee without its numbers tells a kept packet from a new one only by the clocks.
func TestAWipeWithALaggingClockCanCountTwice(t *testing.T) {
	longtest.Require(t)
	_, _, s := settings(1, 0, 1)
	s.hasLags, s.hasPayerWipes = true, false
	scenario.Run(t, []scenario.Case{violates("a kept packet", s, atMostOnce)})
}

func TestMistakesOfTheNumbering(t *testing.T) {
	longtest.Require(t)
	http, own, wiped := settings(2, 0, 1)
	renumbers := own
	renumbers.attempt = func(s Sender, now, run int) Sender {
		s.HasFailed = s.IsRepeat
		return s.Attempt(now, run)
	}
	with := func(s setting, mistake func(*Receiver, *Packet)) setting {
		s.receive = func(r Receiver, p Packet, run Run) (Receiver, Fate, bool) {
			mistake(&r, &p)
			return r.Receive(p, run)
		}
		return s
	}
	scenario.Run(t, []scenario.Case{
		violates("the error of a dial gives a new number, as in v0.1.6", renumbers, atMostOnce),
		violates("only the last packet is remembered, as in v0.1.6", with(wiped, func(r *Receiver, _ *Packet) { r.TopIncarnation = 0 }), atMostOnce),
		violates("a late packet lowers the number for good", with(wiped, func(r *Receiver, _ *Packet) { r.TopNumber = 0 }), atMostOnce),
		violates("only the last number counts as a repetition", with(own, func(r *Receiver, p *Packet) {
			if p.Number < r.Number {
				*r = Receiver{}
			}
		}), inOrder),
		violates("a repetition is not marked", with(http, func(_ *Receiver, p *Packet) { p.IsRepeat = false }), atMostOnce),
		violates("a retry is not marked", with(wiped, func(_ *Receiver, p *Packet) { p.RetriedAt = 0 }), atMostOnce),
		violates("a gap does not show", with(own, func(_ *Receiver, p *Packet) { p.Previous = 0 }), noSilentLoss),
		violates("stored numbers are not trusted", with(own, func(r *Receiver, _ *Packet) { r.IsUncertain = true }), noFalseAlarm),
	})
}

func TestMistakesOfTheSeal(t *testing.T) {
	longtest.Require(t)
	http, own, _ := settings(1, 0, 1)
	confirms := http
	confirms.review = func(s Seal, c Commit, run Run) (Seal, bool) {
		next, mustWrite := s.Review(c, run)
		return next.Committed(), mustWrite
	}
	with := func(s setting, mistake func(*Seal, *Commit)) setting {
		s.review = func(seal Seal, c Commit, run Run) (Seal, bool) {
			mistake(&seal, &c)
			return seal.Review(c, run)
		}
		return s
	}
	scenario.Run(t, []scenario.Case{
		violates("numbers are stored only with a state", with(own, func(s *Seal, _ *Commit) { s.HasArrival = false }), atMostOnce),
		violates("a message leaves under a seal", with(http, func(_ *Seal, c *Commit) { c.Sends = false }), noSilentLoss),
		violates("a step is sealed before its commit", with(http, func(_ *Seal, c *Commit) { c.HasSteps = false }), noSilentLoss),
		violates("a running node seals messages", with(http, func(_ *Seal, c *Commit) { c.HasQueued = false }), atMostOnce),
		violates("a packet is confirmed before the seal is gone", confirms, noSilentLoss),
	})
}
