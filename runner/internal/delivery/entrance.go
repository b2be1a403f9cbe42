package delivery

// Over HTTP, an empty 200 comes from a user's server that has called Node.Receive, or from a proxy
// without a route. The sender follows it with a probe, which is an invalid packet. This table says
// when the empty 200 confirms the packet:
//
//	way \ probe   RefusedByCaulk   Refused      Accepted or NotFound   Unclear
//	Port          if repeated      never; ask   never; ask             never; ask
//	Unknown       if repeated      if repeated  never; ask             never
//	Server        if repeated      if repeated  if repeated            never
//
// Once a server has refused a probe, Accepted counts as Unclear.
// The probe before the packet must have had such a result too, because a proxy can gain or lose its
// route at any time.
//
// To ask is to put a number into the next packets. A peer that gets the number through Node.Receive
// sends it back. It would not suffice that the peer says "I have no port": it says that also behind
// a proxy that has never had the route, where all messages to it would be lost.

// Way says how the packets of a node enter a peer.
type Way int

// A way holds for one run of the peer.
const (
	Unknown Way = iota // the peer has shown no port, and has answered no question
	Port               // its packets say that it has a port, or its port has responded
	Server             // it has answered a question
)

// Probe is the result of a probe.
type Probe int

// A proxy without a route can give all results but the last. No port gives the last.
const (
	Unclear        Probe = iota // such as a timeout
	Accepted                    // the status 200
	NotFound                    // the status 404
	Refused                     // another status of an error
	RefusedByCaulk              // the status of an error, with the text of Node.Receive
)

// ProbeOf classifies a response. isError says whether its status can be that of an error of
// Node.Receive, and hasText whether its body has the text of that error.
func ProbeOf(status int, isError, hasText bool) Probe {
	const statusOK, statusNotFound = 200, 404
	switch {
	case isError && hasText:
		return RefusedByCaulk
	case status == statusOK:
		return Accepted
	case status == statusNotFound:
		return NotFound
	case isError:
		return Refused
	}
	return Unclear
}

// Entrance is what a node knows of the address of one peer. It is not stored.
type Entrance struct {
	Way      Way
	Question int // the number that the peer has not sent back yet; 0: none

	RefusesProbe bool  // the last probe was refused, and that counts
	HasRefused   bool  // some probe was refused since a port has last responded
	Tolerance    Probe // the last result that was Accepted or NotFound
}

// Hear takes what a packet of the peer says. An answer is valid only once, so a late or repeated
// packet cannot undo what a later run has said.
func (e Entrance) Hear(hasPort bool, answer int, isNewRun bool) Entrance {
	switch {
	case answer != 0 && answer == e.Question:
		e.Way, e.Question = Server, 0
	case isNewRun:
		e.Way, e.Question = Unknown, 0
	}
	if hasPort && e.Way == Unknown { // a node can have a port, and still get its packets from a server
		e.Way = Port
	}
	return e
}

// Probed decides on an empty 200, by the result of the probe after it. The time now must be
// positive, because it becomes the question.
func (e Entrance) Probed(result Probe, now int) (next Entrance, confirms bool) {
	isRefused := result == RefusedByCaulk || (result == Refused && e.Way != Port)
	if isRefused {
		next = Entrance{RefusesProbe: true, HasRefused: true}
		if e.Way == Server {
			next.Way = Server
		}
		return next, e.RefusesProbe
	}
	e.RefusesProbe = false
	mayTolerateAll := result == NotFound || (result == Accepted && !e.HasRefused)
	if mayTolerateAll && e.Way == Server {
		if result == e.Tolerance {
			return e, true
		}
		e.Way = Unknown // someone else responds now
	}
	if mayTolerateAll {
		e.Tolerance = result
	}
	needsAnswer := mayTolerateAll || e.Way == Port
	if needsAnswer && e.Question == 0 {
		e.Question = now
	}
	return e, false
}
