package network

import (
	"cmp"
	"syscall"
	"time"
)

// A connection gives up as tcp(7) describes it, with the defaults of Linux.
const (
	connectTimeout = 127 * time.Second // tcp_syn_retries
	sendTimeout    = 924 * time.Second // tcp_retries2
)

// KeepAlive is the setting with which an idle socket notices that its peer is gone: after Idle without a packet, it sends up to
// Count probes, one in each Interval.
type KeepAlive struct {
	IsOn           bool
	Idle, Interval time.Duration
	Count          int
}

var defaultKeepAlive = KeepAlive{Idle: 2 * time.Hour, Interval: 75 * time.Second, Count: 9}

// timers is what a connection needs to give up.
type timers struct {
	heardAt   time.Duration // the last sign of its peer
	stuckAt   time.Duration // the first loss of the segment that it sends again
	probeAt   time.Duration // the next call of probe, or 0
	probes    int           // that are unanswered
	consumed  int           // the bytes that its peer has read
	owesReset bool          // it has given up, and its peer does not know
}

func (s *Socket) hear() { s.heardAt, s.probes = s.host.net.clock.Now(), 0 }

// giveUp breaks the connection at this end, and tells nobody.
func (s *Socket) giveUp() {
	s.observe(TimesOut)
	s.dropUnsent()
	s.state, s.errno = broken, syscall.ETIMEDOUT
	s.outbox = nil
	s.owesReset = true
	s.changed()
}

// giveUpIf gives up after a span, if a condition is then true.
func (s *Socket) giveUpIf(span time.Duration, isStuck func() bool) {
	if s.host.net.Legacy.NoTCPTimeouts {
		return
	}
	s.host.net.clock.After(span, func() {
		if !s.isClosed && isStuck() {
			s.giveUp()
		}
	})
}

// watchWindow applies UserTimeout to bytes that cannot be sent because the peer reads nothing.
func (s *Socket) watchWindow() {
	if s.UserTimeout > 0 && s.unsent() > 0 {
		before := s.consumed
		s.giveUpIf(s.UserTimeout, func() bool { return s.state == established && s.consumed == before })
	}
}

// retry is called when the first segment of the outbox is lost.
func (s *Socket) retry() {
	net := s.host.net
	if s.retries == 0 {
		s.stuckAt = net.clock.Now()
	}
	switch {
	case net.Legacy.NoTCPTimeouts:
	case net.clock.Now()-s.stuckAt >= cmp.Or(s.UserTimeout, sendTimeout):
		s.retries = 0
		s.giveUp()
		return
	case s.state == broken: // it has forgotten all but its reset
		s.outbox = s.outbox[len(s.outbox)-1:]
	}
	net.clock.After(min(firstRetry<<min(s.retries, 8), maxRetry), s.transmit)
	s.retries++
}

// SetKeepAlive sets s.KeepAlive.
func (s *Socket) SetKeepAlive(k KeepAlive) {
	s.KeepAlive = k
	switch net := s.host.net; {
	case !k.IsOn || s.peer == nil || s.isLocal:
	case !net.Legacy.NoTCPTimeouts:
		s.probeAfter(s.heardAt + k.Idle - net.clock.Now())
	case s.peer.hasVanished: // one probe, which is sent until it arrives
		net.clock.After(k.Idle, func() {
			if s.KeepAlive == k && s.state == established && !s.isClosed {
				s.send(data, nil)
			}
		})
	}
}

// probeAfter makes sure that probe is called within a span.
func (s *Socket) probeAfter(span time.Duration) {
	clock := s.host.net.clock
	at := clock.Now() + max(span, 1)
	if s.probeAt != 0 && (s.probeAt <= at || s.probes > 0) {
		return
	}
	s.probeAt = at
	clock.After(at-clock.Now(), func() {
		if s.probeAt == at {
			s.probeAt = 0
			s.probe()
		}
	})
}

// probe sends a probe of keep-alive if one is due. No program sees a probe or its answer, so they take no time.
func (s *Socket) probe() {
	net, k := s.host.net, s.KeepAlive
	silence := net.clock.Now() - s.heardAt
	switch {
	case !k.IsOn || s.isClosed || s.state != established:
	case silence < k.Idle:
		s.probeAfter(k.Idle - silence)
	case len(s.outbox) > 0: // the connection is not idle, so only retry can give up
		s.probeAfter(k.Idle)
	case s.UserTimeout == 0 && s.probes >= k.Count, s.UserTimeout > 0 && s.probes > 0 && silence >= s.UserTimeout:
		s.giveUp()
	case !net.passes(s.host, s.target, Message{}) || !net.passes(s.target, s.host, Message{}):
		s.probes++
		s.probeAfter(k.Interval)
	default:
		if s.peer.hasVanished || s.peer.owesReset {
			s.send(data, nil) // which it answers with a reset
		}
		s.hear()
		s.probeAfter(k.Idle)
	}
}
