package network

// Change is the beginning or the end of a connection between two hosts, as one of them sees it.
type Change struct {
	Kind       ChangeKind
	Connection int // counts the dials between hosts, from 1
	Host, Peer int
}

// ChangeKind says what happens to a connection.
type ChangeKind uint8

// The kinds of changes. Each host sees at most one of those after Accepts, which all end the connection.
const (
	Dials ChangeKind = iota
	Accepts
	Closes
	SeesClose // its peer has closed it
	IsReset
	IsRefused
	TimesOut
)

// IsEnd reports whether the change ends a connection.
func (k ChangeKind) IsEnd() bool { return k > Accepts }

// observe reports a change of the socket's connection.
func (s *Socket) observe(kind ChangeKind) {
	observer := s.host.net.ObserveChange
	if observer == nil || s.number == 0 || s.isEndObserved || s.isClosed {
		return
	}
	s.isEndObserved = kind.IsEnd()
	observer(Change{Kind: kind, Connection: s.number, Host: s.host.ID, Peer: s.target.ID})
}
