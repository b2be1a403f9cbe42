package link

import (
	"cmp"
	"time"
)

// The buffers of sockets and proxies can take a whole request at once. Only its response then shows
// progress. So requests are kept small enough for that to come soon, much as TCP sizes its window.

const (
	stallTime = 5 * time.Second // an attempt without progress ends after it

	smallestPiece = 2 << 10
	firstSize     = 64 << 10 // it takes 2 s at 256 kbit/s
	slowestRate   = 1 << 10  // in bytes per second
)

// pace is what the requests to a peer have shown of its line.
type pace struct {
	size     int           // of the next request, at most
	safeSize int           // above it, the size grows slowly, because a proxy has refused twice as much
	took     time.Duration // the last full request, or the slowest failure since

	roundTrip time.Duration // the fastest of the smallest requests; 0: unknown
}

func newPace() pace { return pace{size: firstSize, safeSize: packetSize} }

// accepted aims at requests that take half of what a round trip leaves of a time limit.
func (p *pace) accepted(bytes int, took, limit time.Duration) {
	const reach = 8 // a line can take a small burst at once, which says little about a large one
	if bytes >= p.size/2 {
		p.took = took
	}
	if bytes <= smallestPiece {
		p.roundTrip = min(cmp.Or(p.roundTrip, took), took)
	}
	took = max(0, took-p.roundTrip)
	if p.roundTrip < limit { // otherwise no size meets the limit, and a small one only slows the link
		limit -= p.roundTrip
	}
	grown := min(reach*bytes, max(min(2*p.size, p.safeSize), p.size+p.size/16))
	inTime := float64(bytes) * float64(limit/2) / float64(took+1)
	p.size = max(p.size, int(min(inTime, float64(grown), packetSize)))
	if took > limit*3/4 {
		p.size = min(p.size, max(int(inTime), smallestPiece))
	}
}

// rejected follows the status 413.
func (p *pace) rejected(bytes int) {
	p.size = min(p.size, bytes/2)
	p.safeSize = p.size
}

// failed follows a timeout, or any other failure that the size can have caused.
func (p *pace) failed(bytes int, took time.Duration) {
	if bytes > smallestPiece {
		p.took = max(p.took, took)
		p.size = min(p.size, bytes/2, firstSize)
	}
}

// patienceFor returns how long a request may seem to stall. It doubles with each timeout, because a
// packet for a peer without pieces cannot shrink.
func (p *pace) patienceFor(bytes int) time.Duration {
	return max(stallTime, min(2*p.took, time.Duration(bytes/slowestRate)*time.Second))
}
