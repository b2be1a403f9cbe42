package pgdb

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"
)

// A message of the protocol has a byte for its kind, and its length in four bytes.
const headerLength = 5

// Kinds of the server's messages.
const (
	commandComplete      = 'C'
	dataRow              = 'D'
	errorResponse        = 'E'
	noData               = 'n'
	noticeResponse       = 'N'
	parameterDescription = 't'
	parameterStatus      = 'S'
	rowDescription       = 'T'
)

// frames yields the complete messages at the start of a text, each with its header.
func frames(wire string) iter.Seq2[byte, string] {
	return func(yield func(byte, string) bool) {
		for len(wire) >= headerLength {
			length := 1 + int(binary.BigEndian.Uint32([]byte(wire[1:headerLength])))
			if length < headerLength || length > len(wire) || !yield(wire[0], wire[:length]) {
				return
			}
			wire = wire[length:]
		}
	}
}

// only returns the messages of some kinds.
func only(wire string, kinds ...byte) (selected string) {
	for kind, frame := range frames(wire) {
		if slices.Contains(kinds, kind) {
			selected += frame
		}
	}
	return selected
}

// decode decodes a message that a client or PostgreSQL has encoded.
func decode[M any, P interface {
	*M
	pgproto3.Message
}](frame string) P {
	m := P(new(M))
	if err := m.Decode([]byte(frame[headerLength:])); err != nil {
		panic("pgdb: " + err.Error())
	}
	return m
}

func write(out *bytes.Buffer, messages ...pgproto3.BackendMessage) {
	for _, m := range messages {
		b, err := m.Encode(out.AvailableBuffer())
		if err != nil {
			panic("pgdb: " + err.Error())
		}
		out.Write(b)
	}
}

// nextRequest consumes the client's messages up to one after which it waits. It returns nil if there is none yet.
func nextRequest(in *bytes.Buffer) []pgproto3.FrontendMessage {
	var messages []pgproto3.FrontendMessage
	length := 0
	for kind, frame := range frames(in.String()) {
		length += len(frame)
		var last pgproto3.FrontendMessage
		switch kind {
		case 'P':
			messages = append(messages, decode[pgproto3.Parse](frame))
		case 'B':
			messages = append(messages, decode[pgproto3.Bind](frame))
		case 'D':
			messages = append(messages, decode[pgproto3.Describe](frame))
		case 'E':
			messages = append(messages, decode[pgproto3.Execute](frame))
		case 'C':
			messages = append(messages, decode[pgproto3.Close](frame))
		case 'd':
			messages = append(messages, decode[pgproto3.CopyData](frame))
		case 'c':
			last = &pgproto3.CopyDone{}
		case 'f':
			last = decode[pgproto3.CopyFail](frame)
		case 'Q':
			last = decode[pgproto3.Query](frame)
		case 'S':
			last = &pgproto3.Sync{}
		case 'H':
			last = &pgproto3.Flush{}
		case 'X':
			last = &pgproto3.Terminate{}
		}
		if last != nil {
			in.Next(length)
			return append(messages, last)
		}
	}
	return nil
}
