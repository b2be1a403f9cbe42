package story

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"net/http"
	"slices"
	"strings"
)

// A segment of HTTP says little by itself: an answer does not name its request, and HTTP/2 compresses each header with the
// earlier ones. So all segments of a connection are read in their order.

// reading is what a message means in its protocol. The zero value stands for an unknown protocol.
type reading struct {
	subject   string // such as "the answer to GET /a"
	body      []byte
	isControl bool // it only manages its connection
}

type endpoint struct {
	node int
	port uint16
}

// flow is one direction of a connection of HTTP.
type flow struct {
	isAnswer bool
	requests map[uint32]string // by stream, which is 0 in HTTP/1; both directions share them

	// These are used only for HTTP/2.
	decode  func(block []byte) map[string]string
	unread  []byte // the beginning of a frame
	headers []byte // the beginning of a block
}

// headerDecoders is what caulk check adds to package net/http, whose HPACK is not exported. Another one would be a requirement of
// every user's module.
var headerDecoders, _ = any((*http.Transport)(nil)).(interface {
	CaulkHeaderDecoder() func(block []byte) map[string]string
})

const http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

// readProtocols returns a copy of some events in which the messages that have arrived have their reading.
func readProtocols(events []Event) []Event {
	events = slices.Clone(events)
	flows := map[[2]endpoint]*flow{}
	for i, e := range events {
		if e.Kind != Message || e.IsLost {
			continue
		}
		from, to := endpoint{e.From, e.FromPort}, endpoint{e.Node, e.Port}
		forth, back := [2]endpoint{from, to}, [2]endpoint{to, from}
		frames, isHTTP2 := bytes.CutPrefix(e.Data, []byte(http2Preface))
		head := httpHead.FindSubmatch(e.Data)
		requests := map[uint32]string{}
		switch {
		case isHTTP2 && headerDecoders != nil:
			flows[forth] = &flow{requests: requests, decode: headerDecoders.CaulkHeaderDecoder()}
			flows[back] = &flow{requests: requests, decode: headerDecoders.CaulkHeaderDecoder(), isAnswer: true}
		case head != nil && head[2] != nil:
			requests[0] = string(head[2])
			flows[forth], flows[back] = &flow{requests: requests}, &flow{requests: requests, isAnswer: true}
			continue // its preview names it
		}
		if f := flows[forth]; f != nil {
			events[i].reading = f.read(frames)
		}
	}
	return events
}

// The parts of RFC 9113, section 6, that a story needs.
const (
	frameHead = 9

	dataFrame         = 0
	headersFrame      = 1
	resetFrame        = 3
	continuationFrame = 9

	endsHeaders = 0x4
	isPadded    = 0x8
	hasPriority = 0x20
)

func (f *flow) read(segment []byte) (r reading) {
	if f.decode == nil {
		return reading{subject: f.subject(0), body: segment}
	}
	f.unread = append(f.unread, segment...)
	status := ""
	for len(f.unread) >= frameHead {
		end := frameHead + int(binary.BigEndian.Uint32(f.unread)>>8)
		if len(f.unread) < end {
			break
		}
		kind, flags, stream := f.unread[3], f.unread[4], binary.BigEndian.Uint32(f.unread[5:])
		payload := f.unread[frameHead:end]
		f.unread = f.unread[end:]
		switch kind {
		case dataFrame:
			r.body = append(r.body, contentOf(payload, flags)...)
		case headersFrame, continuationFrame:
			status = cmp.Or(f.readHeaders(stream, contentOf(payload, flags), flags), status)
		case resetFrame:
			status = cmp.Or(status, "cancelled")
		default:
			continue
		}
		r.subject = f.subject(stream)
	}
	r.isControl = r.subject == ""
	if status != "" {
		r.subject += " (" + status + ")"
	}
	return r
}

func contentOf(payload []byte, flags byte) []byte {
	if flags&isPadded != 0 && len(payload) > 0 {
		payload = payload[1:max(1, len(payload)-int(payload[0]))]
	}
	if flags&hasPriority != 0 {
		payload = payload[min(5, len(payload)):]
	}
	return payload
}

// readHeaders learns the request of a stream, or returns the status of its answer.
func (f *flow) readHeaders(stream uint32, part []byte, flags byte) (status string) {
	f.headers = append(f.headers, part...)
	if flags&endsHeaders == 0 {
		return ""
	}
	fields := f.decode(f.headers)
	f.headers = nil
	isGRPC := strings.HasPrefix(fields["content-type"], "application/grpc")
	switch {
	case fields[":path"] != "" && isGRPC:
		f.requests[stream] = "gRPC " + strings.TrimPrefix(fields[":path"], "/")
	case fields[":path"] != "":
		f.requests[stream] = fields[":method"] + " " + fields[":path"]
	case fields["grpc-status"] == "0":
		return "OK"
	case fields["grpc-status"] != "":
		return "code " + fields["grpc-status"] + ": " + fields["grpc-message"]
	case !isGRPC:
		return fields[":status"]
	}
	return ""
}

func (f *flow) subject(stream uint32) string {
	request := cmp.Or(f.requests[stream], "a request")
	if f.isAnswer {
		return "the answer to " + request
	}
	return request
}
