package raft

import (
	"github.com/caulk-go/caulk/algos/internal/former"
	"github.com/caulk-go/caulk/model"
)

// Role is the former name of State.
//
// Deprecated: Use [State].
type Role = State

// Vote is the former name of VoteGranted.
//
// Deprecated: Use [VoteGranted].
type Vote = VoteGranted

// Algorithm returns raft.
//
// Deprecated: Use [Algorithms] and [model.FindAlgorithm].
func Algorithm() model.Algorithm { return former.Algorithm(Algorithms(), "raft") }

// OldTerm returns raft-oldterm.
//
// Deprecated: Use [Algorithms] and [model.FindAlgorithm].
func OldTerm() model.Algorithm { return former.Algorithm(Algorithms(), "raft-oldterm") }

// ForgetsVote returns raft-forgetsvote.
//
// Deprecated: Use [Algorithms] and [model.FindAlgorithm].
func ForgetsVote() model.Algorithm { return former.Algorithm(Algorithms(), "raft-forgetsvote") }

// Membership returns raftmembership.
//
// Deprecated: Use [Algorithms] and [model.FindAlgorithm].
func Membership() model.Algorithm { return former.Algorithm(Algorithms(), "raftmembership") }

// Reconfig returns raft-reconfig.
//
// Deprecated: Use [Algorithms] and [model.FindAlgorithm].
func Reconfig() model.Algorithm { return former.Algorithm(Algorithms(), "raft-reconfig") }
