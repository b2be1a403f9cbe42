package pgdb

import (
	"errors"
	"net"
	"sync/atomic"
)

// terminate is the message with which a client says that it leaves.
const terminate = "X\x00\x00\x00\x04"

// socket is the client's end of a connection. It takes Terminate as the close that it announces. After a timeout, pgx
// sends this message, and reads on only to discard what comes. Otherwise, the search would follow each late answer.
type socket struct {
	net.Conn
	readers *atomic.Int32
}

func (s socket) Read(b []byte) (int, error) {
	s.readers.Add(1)
	defer s.readers.Add(-1)
	return s.Conn.Read(b)
}

func (s socket) Write(b []byte) (int, error) {
	if string(b) == terminate {
		return len(b), s.Close()
	}
	return s.Conn.Write(b)
}

func (s socket) Close() error {
	err := s.Conn.Close()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
