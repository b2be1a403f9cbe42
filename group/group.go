// Package group explores a system with several processes, usually one on each machine. Each stores a
// part of the states, so together they can explore systems that need more memory than one machine has.
//
// One process is the host: it calls Listen and Host.Explore. The others call Join. They exchange
// states through a NATS server, which you start.
//
// If a process is lost, the search waits for another one, and continues from the last checkpoint.
package group

import (
	"crypto/rand"

	"github.com/caulk-go/caulk/explorer"
	"github.com/caulk-go/caulk/trace"
)

// Options are the options for the connections between the processes of a search.
type Options struct {
	// Server is the URL of a NATS server, or several URLs of one cluster, separated by commas. It is required.
	//
	// If a URL starts with tls:// or wss://, or if CA is set, all connections use TLS. Otherwise, all URLs
	// must name localhost or a loopback address, unless PrivateNetwork is set.
	Server string

	// CA is the name of a PEM file with the authorities that can sign the certificate of Server; "": those
	// of the operating system.
	CA string

	// PrivateNetwork allows connections without TLS outside loopback. Whoever can read that network
	// can then read the states, and a password or token in Server.
	PrivateNetwork bool

	// Credentials is the name of a NATS credentials file for Server; "": none.
	Credentials string

	// Secret must be the same in all processes. Processes with another one cannot join. It is never sent: it
	// signs all messages, but does not encrypt them. Whoever reads a message can test guesses, so use NewSecret.
	// Searches with the same secret on one server share the processes that join: each process works for
	// one search at a time.
	Secret string

	// Log, unless it is nil, is called with messages for the user, such as the loss of a process. It can be called from several
	// goroutines.
	Log func(text string)
}

func (o Options) log(text string) {
	if o.Log != nil {
		o.Log(text)
	}
}

// NewSecret returns a random secret.
func NewSecret() string { return rand.Text() }

// hello is a message to all hosts from a process that is ready for a search, or that leaves.
//
// Only processes of the same program work together. But a host of any release must be able to refuse a
// process of any other, so the subjects and the fields ID, Program, Leaves and Refused must stay.
type hello struct {
	ID      string `json:"id"`
	Program string `json:"program"` // see programDigest
	Host    string `json:"host"`    // the host that has reserved the process; "": none
	Leaves  bool   `json:"leaves"`
}

// order is a message from a host to another process. One without Reserves, Members, End and Refused only
// shows that the host is there.
type order struct {
	Host string `json:"host"` // the ID of the sender

	Reserves bool `json:"reserves"` // the host wants the process for its next attempt

	Members []string         `json:"members"` // start a search with these members
	Epoch   uint32           `json:"epoch"`
	Setting trace.Setting    `json:"setting"`
	Options explorer.Options `json:"options"`

	End     bool   `json:"end"`     // the search is complete
	Refused string `json:"refused"` // why the process cannot join
}
