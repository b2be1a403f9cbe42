package master

import (
	"fmt"

	"github.com/caulk-go/caulk/model"
)

// Message is a message to a node.
type Message = model.Message[Body]

// Body is the content of a message.
type Body interface{ model.Detailer }

// The messages. Leases use only Ask and Grant.
type (
	// Ask requests a vote. With leases, a candidate numbers its campaigns from 1, to
	// recognize late votes. Without leases it waits for all answers, and Campaign is 0.
	Ask struct{ Campaign int }

	// Grant is a vote for the candidate's campaign.
	Grant struct{ Campaign int }

	// Refuse answers an Ask if the node has already voted.
	Refuse struct{}

	// Release returns a vote: the candidate has lost.
	Release struct{}

	// Trust is the N-th leader that the oracle has named.
	Trust struct {
		N      int
		Leader model.ID
	}
)

// Detail is the campaign, if it has a number: n=1.
func (m Ask) Detail() string {
	if m.Campaign == 0 {
		return ""
	}
	return fmt.Sprintf("n=%d", m.Campaign)
}

// Detail is the campaign, if it has a number: n=1.
func (m Grant) Detail() string { return Ask(m).Detail() }

// Detail is empty.
func (Refuse) Detail() string { return "" }

// Detail is empty.
func (Release) Detail() string { return "" }

// Detail is the leader.
func (m Trust) Detail() string { return fmt.Sprint(m.Leader) }
